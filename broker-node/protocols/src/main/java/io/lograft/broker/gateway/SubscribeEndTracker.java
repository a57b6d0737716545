package io.lograft.broker.gateway;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.group.GroupDescription;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Keeps a Subscribe stream with {@code until_end} below the ends that its partitions had at the start, and tells when
 * they are reached. A group member that does not read all partitions also waits until its group is stable. Otherwise
 * all members could end while a partition moves between them. Owned by: the stream's thread.
 */
final class SubscribeEndTracker {
    private static final long CHECK_EVERY_NS = 500_000_000;

    private final Consumer consumer;
    private final Supplier<GroupDescription> group;
    private final Map<TopicPartition, Long> ends;

    private long checkDueNs = System.nanoTime();

    /** Looks up the ends, and waits for the leaders. {@code group} is asked only if other members have partitions. */
    SubscribeEndTracker(Consumer consumer, Supplier<GroupDescription> group, Collection<TopicPartition> partitions) {
        this.consumer = consumer;
        this.group = group;
        this.ends = consumer.endOffsets(partitions);
    }

    /** Returns the records below the ends, and pauses the partitions of the others. */
    List<ConsumerRecord> limit(List<ConsumerRecord> polled) {
        List<ConsumerRecord> wanted = new ArrayList<>();
        Map<TopicPartition, Long> beyond = new HashMap<>();
        for (ConsumerRecord record : polled) {
            if (record.offset() < ends.getOrDefault(record.topicPartition(), 0L)) {
                wanted.add(record);
            } else {
                beyond.putIfAbsent(record.topicPartition(), record.offset());
            }
        }
        consumer.pause(beyond.keySet());
        beyond.forEach(consumer::seek);
        return wanted;
    }

    boolean isAtEnd() {
        Set<TopicPartition> assigned = consumer.assignment();
        Map<TopicPartition, OffsetAndMetadata> positions = consumer.positions();
        for (TopicPartition partition : assigned) {
            long position =
                    positions.containsKey(partition) ? positions.get(partition).offset() : 0;
            if (position < ends.getOrDefault(partition, 0L)) {
                return false;
            }
        }
        return assigned.containsAll(ends.keySet()) || othersReadTheRest(assigned);
    }

    private boolean othersReadTheRest(Set<TopicPartition> assigned) {
        if (System.nanoTime() - checkDueNs < 0) {
            return false;
        }
        checkDueNs = System.nanoTime() + CHECK_EVERY_NS;
        try {
            String ownId = consumer.groupGeneration(Set.of()).memberId();
            GroupDescription described = group.get();
            Set<TopicPartition> covered = new HashSet<>(assigned);
            described.members().stream()
                    .filter(member -> !member.memberId().equals(ownId))
                    .forEach(member -> covered.addAll(member.partitions()));
            return described.state().equals("Stable") && covered.containsAll(ends.keySet());
        } catch (LograftException e) {
            if (e.code() != ErrorCode.UNKNOWN_MEMBER && !e.code().isRetriable()) {
                throw e;
            }
            return false; // The member has not joined yet, or the coordinator moves.
        }
    }
}
