package io.lograft.broker.group.assign;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The input of a server-side assignor: the members with their subscriptions, and the topics' partition counts.
 *
 * @param members by member id
 * @param partitionCounts for every subscribed topic
 */
public record AssignorInput(SortedMap<String, Member> members, SortedMap<TopicId, Integer> partitionCounts) {

    /**
     * A member.
     *
     * @param instanceId empty for a dynamic member
     * @param topics those that it reads and that exist
     * @param held partitions that it holds now, also such that it reads no more; no two members hold the same
     */
    public record Member(String instanceId, SortedSet<TopicId> topics, SortedSet<PartitionId> held) {}
}
