package io.lograft.broker.gateway;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a Subscribe stream with {@code until_end} below the ends that its partitions had at the start, and tells when
 * they are reached. A group member also waits until the group has committed the ends of the other members' partitions.
 * Otherwise all members could end while a partition moves between them. Owned by: the stream's thread.
 */
final class SubscribeEndTracker {
    private static final long CHECK_EVERY_NS = 500_000_000;

    private final Consumer consumer;
    private final boolean hasGroup;
    private final Map<TopicPartition, Long> ends;
    /** The offset after the last record that was polled from each partition. */
    private final Map<TopicPartition, Long> polledEnds = new HashMap<>();

    private boolean isGroupAtEnd;
    private long checkDueNs = System.nanoTime();

    /** Looks up the ends, and waits for the leaders. */
    SubscribeEndTracker(Consumer consumer, boolean hasGroup, Collection<TopicPartition> partitions) {
        this.consumer = consumer;
        this.hasGroup = hasGroup;
        this.ends = consumer.endOffsets(partitions);
    }

    /** Returns the records below the ends, and pauses the partitions of the others. */
    List<ConsumerRecord> limit(List<ConsumerRecord> polled) {
        List<ConsumerRecord> wanted = new ArrayList<>();
        Map<TopicPartition, Long> beyond = new HashMap<>();
        for (ConsumerRecord record : polled) {
            if (record.offset() < ends.getOrDefault(record.topicPartition(), 0L)) {
                wanted.add(record);
                polledEnds.put(record.topicPartition(), record.offset() + 1);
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
        Set<TopicPartition> elsewhere = new HashSet<>();
        for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
            if (!assigned.contains(end.getKey())) {
                elsewhere.add(end.getKey());
            } else if (offsetIn(positions, end.getKey()) < end.getValue()) {
                return false;
            }
        }
        if (hasGroup && !elsewhere.isEmpty() && System.nanoTime() - checkDueNs >= 0) {
            checkDueNs = System.nanoTime() + CHECK_EVERY_NS;
            Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(ends.keySet());
            commitEnds(assigned, committed);
            isGroupAtEnd = elsewhere.stream().allMatch(each -> offsetIn(committed, each) >= ends.get(each));
        }
        return elsewhere.isEmpty() || isGroupAtEnd;
    }

    /**
     * Commits the ends of partitions whose records the client has all committed. Markers of transactions or deleted
     * records may lie in between, and the other members would wait for those for ever. A failed commit is repeated at
     * the next check.
     */
    private void commitEnds(Set<TopicPartition> assigned, Map<TopicPartition, OffsetAndMetadata> committed) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (TopicPartition partition : assigned) {
            long offset = offsetIn(committed, partition);
            long end = ends.getOrDefault(partition, 0L);
            if (offset >= polledEnds.getOrDefault(partition, 0L) && offset < end) {
                offsets.put(partition, OffsetAndMetadata.of(end));
            }
        }
        if (!offsets.isEmpty()) {
            var unused = consumer.commitAsync(offsets);
        }
    }

    private static long offsetIn(Map<TopicPartition, OffsetAndMetadata> offsets, TopicPartition partition) {
        return offsets.containsKey(partition) ? offsets.get(partition).offset() : 0;
    }
}
