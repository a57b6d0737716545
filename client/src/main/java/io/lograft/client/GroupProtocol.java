package io.lograft.client;

/**
 * The rebalance protocol of a consumer, like Kafka's {@code group.protocol}. It decides whether the coordinator or a
 * member assigns partitions. While a group has members of both protocols, the coordinator assigns.
 *
 * <pre>{@code
 * ConsumerOptions options = ConsumerOptions.builder()
 *         .groupProtocol(GroupProtocol.CLASSIC)
 *         .assignors(List.of(new CooperativeStickyAssignor()))
 *         .build();
 * }</pre>
 */
public enum GroupProtocol {
    /** The coordinator assigns, as in KIP-848. It moves single partitions while all others continue to be read. */
    CONSUMER,
    /** A member assigns, using {@link ConsumerOptions#assignors}. This is Kafka's classic protocol. */
    CLASSIC
}
