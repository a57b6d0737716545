package io.lograft.client.assign;

import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * Decides which member of a group reads which partitions. The leader of a classic group calls it, with the
 * subscriptions of all members, and sends the result to the coordinator.
 *
 * <pre>{@code
 * Map<String, List<TopicPartition>> assignment = new RangeAssignor()
 *         .assign(Map.of("orders", 6), Map.of(
 *                 "member-a", MemberSubscription.of("orders"),
 *                 "member-b", MemberSubscription.of("orders")));
 * }</pre>
 *
 * <p>Stateless; may be used by many threads at once. A custom implementation must give the same result for the same
 * input, as another member may be the leader the next time.
 */
public interface Assignor {

    /** Returns the assignor's protocol name. All members of a group must support an assignor with the same name. */
    String name();

    /**
     * Returns true if members keep reading during a rebalance, and false if they revoke all partitions before they
     * rejoin.
     *
     * <p>Cooperative members report their partitions in a {@link ConsumerProtocol#subscription} of version 1 or later.
     * A partition that moves is first left unassigned. Its former owner then rejoins, and that rebalance assigns it.
     */
    boolean isCooperative();

    /**
     * Assigns every partition of the subscribed topics.
     *
     * @param partitionCounts of the topics that exist; others may be in it, and are ignored
     * @param members the subscriptions, by member id
     * @return the partitions of each member, in order of topic and number; empty lists included
     */
    Map<String, List<TopicPartition>> assign(
            Map<String, Integer> partitionCounts, Map<String, MemberSubscription> members);
}
