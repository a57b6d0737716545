package io.lograft.cli.diagnostics;

import io.lograft.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Estimates each consumer group's read rate for {@code cluster top}, by sampling its committed offsets. Not
 * thread-safe.
 */
final class GroupConsumeRateTracker {
    /** Consumers commit every five seconds by default, so a shorter window would show only that rhythm. */
    static final long WINDOW_MS_MIN = 5_000;

    private static final long WINDOW_MS = 15_000;

    private record Sample(long timeMs, Map<TopicPartition, Long> committed) {}

    private final Map<String, Deque<Sample>> samples = new HashMap<>();

    /** Returns records per second for the groups that were watched for long enough. Forgets all groups but these. */
    Map<String, Double> add(Map<String, Map<TopicPartition, Long>> committed, long nowMs) {
        samples.keySet().retainAll(committed.keySet());
        Map<String, Double> rates = new HashMap<>();
        committed.forEach((group, offsets) -> {
            Deque<Sample> known = samples.computeIfAbsent(group, first -> new ArrayDeque<>());
            while (known.size() > 1 && nowMs - known.getFirst().timeMs() > WINDOW_MS) {
                known.removeFirst();
            }
            known.addLast(new Sample(nowMs, offsets));
            long passedMs = nowMs - known.getFirst().timeMs();
            if (passedMs >= WINDOW_MS_MIN) {
                rates.put(group, advance(known.getFirst().committed(), offsets) * 1_000.0 / passedMs);
            }
        });
        return rates;
    }

    /** Sums how far the offsets advanced. A first commit, or a reset to an earlier offset, counts as zero. */
    private static long advance(Map<TopicPartition, Long> before, Map<TopicPartition, Long> now) {
        return now.entrySet().stream()
                .mapToLong(offset ->
                        Math.max(0, offset.getValue() - before.getOrDefault(offset.getKey(), offset.getValue())))
                .sum();
    }
}
