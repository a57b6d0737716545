package io.lograft.table;

import io.lograft.table.commit.TableSourceOffset;
import io.lograft.table.commit.TableSourceTopicState;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the offsets that the initial copy (backfill) of a topic into an Iceberg table must reach: each partition's end
 * offset when the table's writer first saw that partition. Does no I/O.
 */
final class TableBackfillTarget {
    private final Map<Integer, Long> ends = new HashMap<>();
    private TableSourceTopicState topic;

    /** Updates the target offsets. They only decrease, which happens if records are lost. */
    void update(TableSourceTopicState now) {
        topic = now;
        now.logs().forEach((partition, log) -> ends.merge(partition, log.end(), Math::min));
    }

    /** Returns how many offsets remain between these positions and the targets. */
    long left(Map<Integer, TableSourceOffset> marks) {
        return topic.logs().entrySet().stream()
                .mapToLong(log -> log.getValue()
                        .gaps()
                        .countBetween(marks.get(log.getKey()).offset(), ends.get(log.getKey())))
                .sum();
    }

    /**
     * Returns true if an unclean election may have lost the record before a position. Only a fetch can confirm that.
     */
    boolean mayBeTruncated(Map<Integer, TableSourceOffset> marks) {
        return topic.logs().entrySet().stream().anyMatch(log -> {
            TableSourceOffset mark = marks.get(log.getKey());
            return mark.hasEpoch() && mark.epoch() < log.getValue().lastUncleanEpoch();
        });
    }
}
