package io.lograft.client;

import io.lograft.model.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Keeps a consumer from committing the records of its last poll that the application has not seen. A poll moves the
 * positions past all its records, so this class moves them back where the application has stopped early. Owned by: the
 * consumer's thread.
 */
final class ConsumerLastPoll {
    private static final PolledRecords<ConsumerRecord> NONE = new PolledRecords<>(List.of(), Function.identity());

    private final AssignedPartitions assigned;
    /** The partitions whose positions were set since the poll, so that its records do not decide them any more. */
    private final Set<TopicPartition> sought = new HashSet<>();

    /** The offsets that the application has committed itself since the poll. No position moves back below them. */
    private final Map<TopicPartition, Long> committed = new HashMap<>();

    private PolledRecords<?> records = NONE;

    ConsumerLastPoll(AssignedPartitions assigned) {
        this.assigned = assigned;
    }

    /** Returns the list for the application. An empty one does not replace a list whose loop may still run. */
    <T> List<T> track(List<T> items, Function<? super T, ConsumerRecord> recordOf) {
        if (items.isEmpty()) {
            return items;
        }
        PolledRecords<T> tracked = new PolledRecords<>(items, recordOf);
        records = tracked;
        sought.clear();
        committed.clear();
        return tracked;
    }

    void committed(Map<TopicPartition, OffsetAndMetadata> offsets) {
        offsets.forEach((partition, offset) -> committed.put(partition, offset.offset()));
    }

    void sought(TopicPartition partition) {
        sought.add(partition);
    }

    /**
     * The application asks for more. The records that its loop has not reached are read again, except those of paused
     * partitions. A slow loop may pause its partitions and poll in between, only to stay in its group.
     */
    void beforePoll() {
        Map<TopicPartition, OffsetAndMetadata> firsts = positionsBefore(records.restOfLoop());
        if (!firsts.keySet().removeIf(partition -> assigned.of(partition).isPaused())) {
            records = NONE;
        }
        rewind(firsts);
    }

    /** The application stops reading. The records that may be unhandled are left for the next reader. */
    void beforeLeaving() {
        rewind(positionsBefore(records.unhandled()));
        records = NONE;
    }

    /** Returns the positions, without the records that the application's loop has not reached. */
    Map<TopicPartition, OffsetAndMetadata> seenPositions() {
        Map<TopicPartition, OffsetAndMetadata> positions = assigned.positions();
        positions.putAll(positionsBefore(records.restOfLoop()));
        return positions;
    }

    private void rewind(Map<TopicPartition, OffsetAndMetadata> firsts) {
        firsts.forEach((partition, first) -> assigned.of(partition).seek(first.offset()));
        sought.addAll(firsts.keySet());
    }

    private Map<TopicPartition, OffsetAndMetadata> positionsBefore(Collection<ConsumerRecord> unread) {
        Map<TopicPartition, OffsetAndMetadata> firsts = new HashMap<>();
        for (ConsumerRecord record : unread) {
            boolean isCommitted = record.offset() < committed.getOrDefault(record.topicPartition(), 0L);
            if (!isCommitted && !sought.contains(record.topicPartition()) && assigned.isPast(record)) {
                firsts.putIfAbsent(record.topicPartition(), OffsetAndMetadata.of(record.offset()));
            }
        }
        return firsts;
    }
}
