package io.lograft.broker.group;

/**
 * Distinguishes group coordinator errors that share a code in Lograft's gRPC API, but have different codes in Kafka's
 * protocol.
 */
public enum GroupErrorReason {
    /** The group has {@code group.max.size} members. */
    GROUP_FULL,
    /** A member wants to join with the instance id of a live member. */
    INSTANCE_ID_IN_USE,
    /** The coordinator has no assignor of the name that a member asks for. */
    UNKNOWN_ASSIGNOR,
    /** A topic pattern is no regular expression, or is too costly. */
    INVALID_PATTERN,
    /** The text that comes with an offset is longer than {@code offset.metadata.max.bytes}. */
    METADATA_TOO_LARGE,
    /** A member of the consumer protocol commits with an epoch in which it did not hold the partition. */
    STALE_MEMBER_EPOCH,
    /** An offset cannot be deleted while members subscribe to its topic. */
    TOPIC_SUBSCRIBED,
    /** Offsets arrive for a transaction that has ended already. */
    TRANSACTION_ENDED
}
