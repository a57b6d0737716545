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
    /** The partitions in which the application has chosen the position itself since the poll. */
    private final Set<TopicPartition> sought = new HashSet<>();

    private PolledRecords<?> records = NONE;

    ConsumerLastPoll(AssignedPartitions assigned) {
        this.assigned = assigned;
    }

    /** Returns the list for the application. */
    <T> PolledRecords<T> track(List<T> items, Function<? super T, ConsumerRecord> recordOf) {
        PolledRecords<T> tracked = new PolledRecords<>(items, recordOf);
        records = tracked;
        sought.clear();
        return tracked;
    }

    void sought(TopicPartition partition) {
        sought.add(partition);
    }

    /** The application asks for more. The records that its loop has not reached are read again. */
    void beforePoll() {
        rewind(records.restOfLoop());
    }

    /** The application stops reading. The records that may be unhandled are left for the next reader. */
    void beforeLeaving() {
        rewind(records.unhandled());
    }

    /** Returns the positions, without the records that the application's loop has not reached. */
    Map<TopicPartition, OffsetAndMetadata> seenPositions() {
        Map<TopicPartition, OffsetAndMetadata> positions = assigned.positions();
        positions.putAll(positionsBefore(records.restOfLoop()));
        return positions;
    }

    private void rewind(List<ConsumerRecord> unread) {
        positionsBefore(unread)
                .forEach((partition, first) -> assigned.of(partition).seek(first.offset()));
        records = NONE;
    }

    private Map<TopicPartition, OffsetAndMetadata> positionsBefore(Collection<ConsumerRecord> unread) {
        Map<TopicPartition, OffsetAndMetadata> firsts = new HashMap<>();
        for (ConsumerRecord record : unread) {
            if (!sought.contains(record.topicPartition()) && assigned.isPast(record)) {
                firsts.putIfAbsent(record.topicPartition(), OffsetAndMetadata.of(record.offset()));
            }
        }
        return firsts;
    }
}
