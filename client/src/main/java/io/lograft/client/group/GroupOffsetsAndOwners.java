package io.lograft.client.group;

import io.lograft.client.LograftException;
import io.lograft.client.assign.ConsumerProtocol;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.transport.ListOffsetsClient;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.GroupDescription;
import io.lograft.proto.v1.MemberDescription;
import io.lograft.proto.v1.OwnedPartition;
import io.lograft.wire.WireBytes;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A consumer group's committed offsets, and the member that owns each partition. The SDK's admin API computes the
 * group's description and lag from this record. Does no I/O.
 *
 * @param owners sorted by partition
 */
record GroupOffsetsAndOwners(
        Map<TopicPartition, Long> committed, Map<TopicPartition, Owner> owners, ClientMetadataSnapshot view) {
    private static final String CONSUMERS = "consumer";

    /**
     * The owner of a partition.
     *
     * @param sinceMs -1 where it is not known
     */
    record Owner(String memberId, long sinceMs) {}

    /** The progress of a group with these offsets; owned partitions of topics that were deleted are left out. */
    static GroupOffsetsAndOwners of(
            GroupDescription group, Map<TopicPartition, Long> committed, ClientMetadataSnapshot view) {
        Map<TopicPartition, Owner> owners = new TreeMap<>();
        for (MemberDescription member : group.getMembersList()) {
            for (OwnedPartition owned : member.getOwnedList()) {
                view.topic(WireBytes.topicId(owned.getTopicId()))
                        .ifPresent(topic -> owners.put(
                                new TopicPartition(topic.name(), owned.getPartition()),
                                new Owner(member.getMemberId(), owned.getOwnedSinceMs())));
            }
            if (isAssignedByMembers(group)) {
                assigned(member).forEach(partition -> owners.put(partition, new Owner(member.getMemberId(), -1)));
            }
        }
        return new GroupOffsetsAndOwners(committed, owners, view);
    }

    /**
     * Returns true for a classic group of consumers. Other users of the classic protocol have their own assignment
     * format.
     */
    private static boolean isAssignedByMembers(GroupDescription group) {
        return group.getKind().equals("classic") && group.getProtocolType().equals(CONSUMERS);
    }

    private static Iterable<TopicPartition> assigned(MemberDescription member) {
        try {
            return ConsumerProtocol.assignment(member.getAssignment().toByteArray());
        } catch (IllegalArgumentException e) {
            throw new LograftException(
                    ErrorCode.INTERNAL, "the assignment of member " + member.getMemberId() + ": " + e.getMessage(), e);
        }
    }

    /** Returns all partitions that have a committed offset or an owner, sorted. */
    TreeSet<TopicPartition> partitions() {
        TreeSet<TopicPartition> all = new TreeSet<>(committed.keySet());
        all.addAll(owners.keySet());
        return all;
    }

    /** The committed offsets that are below the ends. */
    Map<TopicPartition, Long> behind(Map<TopicPartition, ListOffsetsClient.Result> ends) {
        Map<TopicPartition, Long> behind = new HashMap<>();
        committed.forEach((partition, offset) -> {
            ListOffsetsClient.Result end = ends.get(partition);
            if (end != null && end.offset() > offset) {
                behind.put(partition, offset);
            }
        });
        return behind;
    }

    /**
     * Returns the number of retained records between the committed offsets and the ends, or empty if any offset is
     * unknown.
     */
    static OptionalLong lag(
            ClientMetadataSnapshot view,
            Map<TopicPartition, Long> committed,
            Map<TopicPartition, ListOffsetsClient.Result> starts,
            Map<TopicPartition, ListOffsetsClient.Result> ends) {
        if (committed == null
                || !starts.keySet().containsAll(committed.keySet())
                || !ends.keySet().containsAll(committed.keySet())) {
            return OptionalLong.empty();
        }
        long lag = 0;
        for (Map.Entry<TopicPartition, Long> offset : committed.entrySet()) {
            long next = Math.max(offset.getValue(), starts.get(offset.getKey()).offset());
            lag += view.gapsOf(offset.getKey())
                    .countBetween(next, ends.get(offset.getKey()).offset());
        }
        return OptionalLong.of(lag);
    }

    /** The topic of a partition that exists; throws with UNKNOWN_TOPIC or UNKNOWN_PARTITION for another. */
    static ClientMetadataSnapshot.Topic topic(ClientMetadataSnapshot view, TopicPartition partition) {
        ClientMetadataSnapshot.Topic topic = view.topic(partition.topic())
                .orElseThrow(
                        () -> new LograftException(ErrorCode.UNKNOWN_TOPIC, "no topic '" + partition.topic() + "'"));
        if (partition.partition() >= topic.partitions().size()) {
            throw new LograftException(
                    ErrorCode.UNKNOWN_PARTITION,
                    "topic '" + partition.topic() + "' has "
                            + Amount.of(topic.partitions().size(), "partition") + ", no " + partition.partition());
        }
        return topic;
    }
}
