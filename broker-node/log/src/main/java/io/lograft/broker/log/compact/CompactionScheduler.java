package io.lograft.broker.log.compact;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Chooses the log that a cleaner compacts next, one run at a time. Pure, and not thread-safe. The order is:
 *
 * <ol>
 *   <li>An erasure, because it has a deadline.
 *   <li>A coordinator's log, because a failover reads all of it. It goes first only once between two runs of other logs.
 *   <li>The log that has waited for the most runs. Among equals, the one with the highest dirty ratio.
 * </ol>
 *
 * <p>A log with more keys than the cleaner's map needs several runs. It stays due until it has reached the end of its
 * first plan, and waits for its turn after each run.
 *
 * @param <K> identifies a log
 */
public final class CompactionScheduler<K> {
    /**
     * The state of all logs, for metrics.
     *
     * @param dueBytes the dirty bytes of the logs that are due
     * @param dueSinceMs when the log that has been due for longest became due
     */
    public record Backlog(double dirtyRatioMax, long lagMsMax, long dueBytes, OptionalLong dueSinceMs) {}

    private static final class Entry {
        private CompactionPolicy.Plan plan;
        private boolean isOfCoordinator;
        private boolean isDue;
        private long dueSinceMs;
        /** The count of all runs when this log began to wait. */
        private long waitsSinceRun;

        private long lastRun = -1;
        /** The offset that a series of runs is to reach, or 0 if none has begun. */
        private long goal;
    }

    private final Map<K, Entry> logs = new LinkedHashMap<>();
    private long runs;
    private long lastOrdinaryRun;

    /** Takes a log's current plan. */
    public void update(K log, CompactionPolicy.Plan plan, boolean isOfCoordinator, long nowMs) {
        Entry entry = logs.computeIfAbsent(log, key -> new Entry());
        boolean isUnfinished = plan.dirtyFrom() < Math.min(entry.goal, plan.end());
        if (!entry.isDue) {
            entry.dueSinceMs = nowMs;
            entry.waitsSinceRun = runs;
        }
        entry.plan = plan;
        entry.isOfCoordinator = isOfCoordinator;
        entry.isDue = plan.isDue() || isUnfinished;
        entry.goal = isUnfinished ? entry.goal : 0;
    }

    /** Forgets a log that has nothing to compact any more. */
    public void remove(K log) {
        logs.remove(log);
    }

    /** Forgets all logs but those that still exist. */
    public void retain(Predicate<K> exists) {
        logs.keySet().removeIf(exists.negate());
    }

    /** Returns the due log whose turn it is, among those that can run now. */
    public Optional<K> next(Predicate<K> canRun) {
        Comparator<Entry> order = Comparator.comparingInt(this::rank)
                .thenComparingLong(entry -> entry.waitsSinceRun)
                .thenComparingDouble(entry -> -entry.plan.dirtyRatio());
        return logs.entrySet().stream()
                .filter(log -> log.getValue().isDue && canRun.test(log.getKey()))
                .min(Map.Entry.comparingByValue(order))
                .map(Map.Entry::getKey);
    }

    private int rank(Entry entry) {
        if (entry.plan.isErasure()) {
            return 0;
        }
        return entry.isOfCoordinator && entry.lastRun < lastOrdinaryRun ? 1 : 2;
    }

    /**
     * Records a run of a log that {@link #next} has chosen. {@link #update} or {@link #remove} has to follow.
     *
     * @param cleanedTo the offset that the run has reached, or -1 if it failed
     */
    public void ran(K log, long cleanedTo) {
        Entry entry = logs.get(log);
        runs++;
        entry.lastRun = runs;
        entry.waitsSinceRun = runs;
        lastOrdinaryRun = entry.isOfCoordinator ? lastOrdinaryRun : runs;
        if (cleanedTo >= 0) {
            long goal = entry.goal > 0 ? entry.goal : entry.plan.end();
            entry.isDue = cleanedTo < goal;
            entry.goal = entry.isDue ? goal : 0;
        }
    }

    public Backlog backlog() {
        double dirtyRatioMax = 0;
        long lagMsMax = 0;
        long dueBytes = 0;
        long dueSinceMs = Long.MAX_VALUE;
        for (Entry entry : logs.values()) {
            dirtyRatioMax = Math.max(dirtyRatioMax, entry.plan.dirtyRatio());
            lagMsMax = Math.max(lagMsMax, entry.plan.lagMs());
            if (entry.isDue) {
                dueBytes += entry.plan.dirtyBytes();
                dueSinceMs = Math.min(dueSinceMs, entry.dueSinceMs);
            }
        }
        return new Backlog(
                dirtyRatioMax,
                lagMsMax,
                dueBytes,
                dueSinceMs == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(dueSinceMs));
    }
}
