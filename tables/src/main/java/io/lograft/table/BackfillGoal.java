package io.lograft.table;

import io.lograft.table.commit.ReadMark;
import io.lograft.table.commit.TopicFacts;
import java.util.HashMap;
import java.util.Map;

/** The ends that the partitions had when a worker first saw them. Pure. */
final class BackfillGoal {
    private final Map<Integer, Long> ends = new HashMap<>();
    private TopicFacts topic;

    /** An end only falls, which it does if records are lost. */
    void see(TopicFacts now) {
        topic = now;
        now.logs().forEach((partition, log) -> ends.merge(partition, log.end(), Math::min));
    }

    /** The offsets from these marks to the ends. */
    long left(Map<Integer, ReadMark> marks) {
        return topic.logs().entrySet().stream()
                .mapToLong(log -> log.getValue()
                        .gaps()
                        .countBetween(marks.get(log.getKey()).offset(), ends.get(log.getKey())))
                .sum();
    }

    /** True if a partition may have lost the record before its mark. Only the answer to a fetch tells whether it has. */
    boolean isInDoubt(Map<Integer, ReadMark> marks) {
        return topic.logs().entrySet().stream().anyMatch(log -> {
            ReadMark mark = marks.get(log.getKey());
            return mark.hasEpoch() && mark.epoch() < log.getValue().lastUncleanEpoch();
        });
    }
}
