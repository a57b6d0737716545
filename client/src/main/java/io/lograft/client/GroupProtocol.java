package io.lograft.client;

/**
 * Whether the coordinator or a member assigns the partitions of a group. While a group has members of both protocols, the coordinator assigns.
 *
 * <pre>{@code
 * ConsumerOptions options = ConsumerOptions.builder()
 *         .groupProtocol(GroupProtocol.CLASSIC)
 *         .assignors(List.of(new CooperativeStickyAssignor()))
 *         .build();
 * }</pre>
 */
public enum GroupProtocol {
    /** The coordinator, which moves single partitions while all others are read on. */
    CONSUMER,
    /** One of the members, by {@link ConsumerOptions#assignors}: Kafka's protocol of old. */
    CLASSIC
}
