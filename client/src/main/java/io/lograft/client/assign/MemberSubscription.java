package io.lograft.client.assign;

import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The subscription that a member sends when it joins a group.
 *
 * <pre>{@code
 * MemberSubscription subscription = MemberSubscription.of("orders", "payments")
 *         .withOwned(List.of(new TopicPartition("orders", 2)), 7);
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param topics the topic names; topics that do not exist are ignored
 * @param owned the partitions that the member has from an earlier generation, and wants to keep
 * @param generation the generation in which the member owned those partitions; empty if the member did not send it
 * @param instanceId the instance id of a static member
 */
public record MemberSubscription(
        Set<String> topics, List<TopicPartition> owned, Optional<Integer> generation, Optional<String> instanceId) {

    public MemberSubscription {
        topics = Set.copyOf(topics);
        owned = List.copyOf(owned);
    }

    /** Returns the subscription of a new dynamic member. */
    public static MemberSubscription of(String... topics) {
        return new MemberSubscription(Set.of(topics), List.of(), Optional.empty(), Optional.empty());
    }

    /** Returns a copy that owns these partitions from an earlier generation. */
    public MemberSubscription withOwned(List<TopicPartition> partitions, int ofGeneration) {
        return new MemberSubscription(topics, partitions, Optional.of(ofGeneration), instanceId);
    }

    /** Returns a copy for a static member with this instance id. */
    public MemberSubscription withInstanceId(String id) {
        return new MemberSubscription(topics, owned, generation, Optional.of(id));
    }
}
