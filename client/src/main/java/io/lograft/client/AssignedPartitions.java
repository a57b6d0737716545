package io.lograft.client;

import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.fetch.SeekTarget;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.client.transport.ConsumerRuntime;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The partitions that a consumer reads, each with its position. Owned by: the consumer's thread. */
final class AssignedPartitions {
    private final ConsumerRuntime runtime;
    /** Where a partition without a position starts; null if the application has to seek. */
    private final LogStartOrEnd reset;

    private final Map<TopicPartition, ConsumerPartitionState> assigned = new LinkedHashMap<>();
    /** Counts started partitions, so that each has its own range of generations. */
    private long startedCount;

    /**
     * The value of {@code startedCount} when all partitions last had a position. A partition never loses its position.
     */
    private long positionedCount;

    AssignedPartitions(ConsumerRuntime runtime, LogStartOrEnd reset) {
        this.runtime = runtime;
        this.reset = reset;
    }

    /** Returns a live view of the partitions, in the order in which they were started. */
    Map<TopicPartition, ConsumerPartitionState> byName() {
        return Collections.unmodifiableMap(assigned);
    }

    /** Returns a copy of the set of assigned partitions. */
    Set<TopicPartition> names() {
        return Set.copyOf(assigned.keySet());
    }

    boolean contains(TopicPartition partition) {
        return assigned.containsKey(partition);
    }

    /** Returns true if the record's partition is assigned, and its position is after the record. */
    boolean isPast(ConsumerRecord record) {
        ConsumerPartitionState partition = assigned.get(record.topicPartition());
        return partition != null && partition.position() > record.offset();
    }

    Map<TopicPartition, OffsetAndMetadata> positions() {
        return ConsumerPartitionState.positions(assigned);
    }

    ConsumerPartitionState of(TopicPartition partition) {
        ConsumerPartitionState found = assigned.get(partition);
        if (found == null) {
            throw new IllegalArgumentException("partition " + partition + " is not assigned");
        }
        return found;
    }

    /** Returns true if the application wants only records written from now on. */
    private boolean isFromNowOn() {
        return reset == LogStartOrEnd.LATEST;
    }

    /**
     * Starts reading a partition at the committed offset, or by the offset reset policy if that is null.
     *
     * @param fromNowOn where to start if only new records are wanted
     * @param lookup called in that case; the callback that it returns receives the resolved offset, or
     *     {@link ConsumerPartitionState#UNKNOWN} if the application seeks first
     */
    void begin(
            TopicPartition partition,
            ClientTopicIncarnation incarnation,
            OffsetCommitEntry committed,
            SeekTarget fromNowOn,
            Supplier<LongConsumer> lookup) {
        ConsumerPartitionState added =
                new ConsumerPartitionState(partition, incarnation, runtime, ++startedCount << 32);
        assigned.put(partition, added);
        if (committed != null) {
            added.resumeAt(committed.offset(), committed.leaderEpoch());
            if (committed.isFirstRecord() && isFromNowOn()) {
                // The coordinator answers so only for a while, and the next consumer would then start at the end.
                lookup.get().accept(committed.offset());
            }
        } else if (isFromNowOn()) {
            added.beginAt(fromNowOn, lookup.get());
        } else if (reset != null) {
            added.seek(reset);
        }
    }

    /** Continues in the topics that are back since the last call. */
    void followTopics() {
        if (runtime.takeNewTopic()) {
            assigned.values().forEach(ConsumerPartitionState::followTopic);
        }
    }

    /** Returns the id of the topic to which the partition's position belongs, or empty if it is not assigned. */
    Optional<TopicId> topicId(TopicPartition partition) {
        return Optional.ofNullable(assigned.get(partition)).map(ConsumerPartitionState::topicId);
    }

    void end(TopicPartition partition) {
        assigned.remove(partition);
        runtime.remove(partition);
    }

    /** Throws if a partition cannot be read before the application seeks. */
    void requirePositions() {
        if (positionedCount == startedCount) {
            return;
        }
        assigned.forEach((partition, read) -> {
            if (read.isUnpositioned()) {
                throw noPosition(partition);
            }
        });
        positionedCount = startedCount;
    }

    static LograftException noPosition(TopicPartition partition) {
        return new LograftException(
                ErrorCode.OFFSET_OUT_OF_RANGE, "partition " + partition + " has no position: seek first");
    }
}
