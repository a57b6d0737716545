package io.lograft.table;

import io.lograft.table.commit.ReadMark;
import io.lograft.table.commit.TopicFacts;
import java.util.HashMap;
import java.util.Map;

/** The offsets that an Iceberg table's backfill must reach: each partition's end when the worker first saw it. Pure. */
final class BackfillGoal {
    private final Map<Integer, Long> ends = new HashMap<>();
    private TopicFacts topic;

    /** Updates the target offsets. They only decrease, which happens if records are lost. */
    void see(TopicFacts now) {
        topic = now;
        now.logs().forEach((partition, log) -> ends.merge(partition, log.end(), Math::min));
    }

    /** Returns how many offsets remain between these positions and the targets. */
    long left(Map<Integer, ReadMark> marks) {
        return topic.logs().entrySet().stream()
                .mapToLong(log -> log.getValue()
                        .gaps()
                        .countBetween(marks.get(log.getKey()).offset(), ends.get(log.getKey())))
                .sum();
    }

    /**
     * Returns true if an unclean election may have lost the record before a position. Only a fetch can confirm that.
     */
    boolean isInDoubt(Map<Integer, ReadMark> marks) {
        return topic.logs().entrySet().stream().anyMatch(log -> {
            ReadMark mark = marks.get(log.getKey());
            return mark.hasEpoch() && mark.epoch() < log.getValue().lastUncleanEpoch();
        });
    }
}
