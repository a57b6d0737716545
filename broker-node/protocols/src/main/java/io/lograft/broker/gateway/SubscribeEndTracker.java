package io.lograft.broker.gateway;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.group.GroupDescription;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.SubscribeRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a Subscribe stream with {@code until_end} below the ends that its partitions had at the start, and tells when
 * they are reached. Owned by: the stream's thread.
 */
final class SubscribeEndTracker {
    private static final Logger LOG = LoggerFactory.getLogger(SubscribeEndTracker.class);
    private static final long CHECK_EVERY_MS = 250;

    private final Consumer consumer;
    private final boolean hasGroup;
    private final Supplier<GroupDescription> group;
    private final SubscribeGroupEnd groupEnd;
    private final Map<TopicPartition, Long> ends;
    /** What the client has to commit in each partition: the offset after its last record, or that of a seek beyond it. */
    private final Map<TopicPartition, Long> sentEnds = new HashMap<>();

    private long checkDueMs = Long.MIN_VALUE;

    /** Looks up the ends, and waits for the leaders. */
    SubscribeEndTracker(
            Consumer consumer,
            SubscribeRequest.Start start,
            Supplier<GroupDescription> group,
            Collection<TopicPartition> partitions) {
        this.consumer = consumer;
        this.hasGroup = !start.getGroup().isEmpty();
        this.group = group;
        this.groupEnd = new SubscribeGroupEnd(start.getSessionTimeoutMs());
        this.ends = consumer.endOffsets(partitions);
    }

    /** Returns the records below the ends, and pauses the partitions of the others. */
    List<ConsumerRecord> limit(List<ConsumerRecord> polled) {
        List<ConsumerRecord> wanted = new ArrayList<>();
        Map<TopicPartition, Long> beyond = new HashMap<>();
        for (ConsumerRecord record : polled) {
            if (record.offset() < ends.getOrDefault(record.topicPartition(), 0L)) {
                wanted.add(record);
                sentEnds.put(record.topicPartition(), record.offset() + 1);
            } else {
                beyond.putIfAbsent(record.topicPartition(), record.offset());
            }
        }
        consumer.pause(beyond.keySet());
        beyond.forEach(consumer::seek);
        return wanted;
    }

    void sought(Map<TopicPartition, Long> offsets) {
        offsets.forEach((partition, offset) -> sentEnds.merge(partition, offset, Math::max));
    }

    /** Throws if a topic is deleted, because its end can never be reached. */
    boolean isAtEnd() {
        Set<TopicPartition> assigned = consumer.assignment();
        Map<TopicPartition, Long> positions = offsetsOf(consumer.positions());
        long nowMs = System.nanoTime() / 1_000_000;
        if (nowMs < checkDueMs || !assigned.stream().allMatch(each -> isAtEnd(each, positions))) {
            return false;
        }
        checkDueMs = nowMs + CHECK_EVERY_MS;
        try {
            // A position beyond the log is about to be reset.
            Map<TopicPartition, Long> logEnds = consumer.endOffsets(ends.keySet());
            return logEnds.entrySet().stream()
                            .allMatch(end -> positions.getOrDefault(end.getKey(), 0L) <= end.getValue())
                    && (assigned.containsAll(ends.keySet()) || othersAreAtEnd(assigned, nowMs));
        } catch (LograftException e) {
            boolean mayPass = e.code().isRetriable() || e.code() == ErrorCode.UNKNOWN_MEMBER;
            if (!mayPass || e.code() == ErrorCode.UNKNOWN_TOPIC) {
                throw e;
            }
            return false;
        }
    }

    private boolean isAtEnd(TopicPartition partition, Map<TopicPartition, Long> positions) {
        return positions.getOrDefault(partition, 0L) >= ends.getOrDefault(partition, 0L);
    }

    private boolean othersAreAtEnd(Set<TopicPartition> assigned, long nowMs) {
        commitEnds();
        String ownId = consumer.groupGeneration(Set.of()).memberId();
        GroupDescription described = group.get();
        boolean isStable = described.state().equals("Stable")
                && described.members().stream()
                        .anyMatch(
                                member -> member.memberId().equals(ownId) && assigned.containsAll(member.partitions()));
        Map<TopicPartition, Long> elsewhere = new HashMap<>(ends);
        elsewhere.keySet().removeAll(assigned);
        return groupEnd.isReached(
                elsewhere,
                offsetsOf(consumer.committed(elsewhere.keySet())),
                isStable ? described.epoch() : SubscribeGroupEnd.NOT_STABLE,
                nowMs);
    }

    /**
     * Commits the ends of the partitions whose records the client has all committed. Markers of transactions or deleted
     * records may lie in between, which would count as lag, and keep the other members waiting. A failure costs only that.
     */
    void commitEnds() {
        if (!hasGroup) {
            return;
        }
        try {
            Map<TopicPartition, Long> positions = offsetsOf(consumer.positions());
            positions.keySet().removeIf(partition -> !ends.containsKey(partition) || !isAtEnd(partition, positions));
            if (positions.isEmpty()) {
                return;
            }
            Map<TopicPartition, Long> committed = offsetsOf(consumer.committed(positions.keySet()));
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            for (TopicPartition partition : positions.keySet()) {
                long offset = committed.getOrDefault(partition, 0L);
                if (offset >= sentEnds.getOrDefault(partition, 0L) && offset < ends.get(partition)) {
                    offsets.put(partition, OffsetAndMetadata.of(ends.get(partition)));
                }
            }
            if (!offsets.isEmpty()) {
                consumer.commit(offsets);
            }
        } catch (LograftException e) {
            LOG.debug("the ends of {} are not committed: {}", ends.keySet(), e.getMessage());
        }
    }

    private static Map<TopicPartition, Long> offsetsOf(Map<TopicPartition, OffsetAndMetadata> points) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        points.forEach((partition, point) -> offsets.put(partition, point.offset()));
        return offsets;
    }
}
