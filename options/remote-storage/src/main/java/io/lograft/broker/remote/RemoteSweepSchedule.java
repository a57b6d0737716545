package io.lograft.broker.remote;

import io.lograft.broker.remote.format.RemoteObjectKeys;
import java.util.Optional;

/**
 * Decides which of a partition's keys are swept when. A requested range is swept after the delay for deletions, so that
 * running downloads can end. All keys are swept once in each interval.
 *
 * <pre>
 * requested ──no other ranges wait──▶ waiting ──the delay has passed──▶ due ──▶ partial sweep
 * </pre>
 *
 * <p>A new leader requests the keys up to the start, those after the last page, and the last 128 generations of the
 * manifest. A commit that drops whole pages requests their offsets. All keys are requested for a compacted log, and
 * when all objects are dropped, the manifest is rebuilt, or the pointer is set from outside.
 */
final class RemoteSweepSchedule {
    private final RemoteObjectKeys keys;
    private final RemoteLogLimits limits;

    private KeyNumberRanges requested = new KeyNumberRanges();
    private KeyNumberRanges waiting = new KeyNumberRanges();
    private KeyNumberRanges due = new KeyNumberRanges();
    private long waitingUntilMs;
    private long wholeSweepAtMs;

    private Optional<RemoteSweepCursor> partialSweep = Optional.empty();
    private Optional<RemoteSweepCursor> wholeSweep = Optional.empty();

    /**
     * The first whole sweep begins at a random time of the interval. That spreads a broker's partitions, and gives each
     * one sweep in an interval on average, however often its leader changes.
     */
    RemoteSweepSchedule(RemoteObjectKeys keys, RemoteLogLimits limits, long random, long nowMs) {
        this.keys = keys;
        this.limits = limits;
        this.wholeSweepAtMs = nowMs + limits.deleteDelayMs() + Math.floorMod(random, limits.sweepIntervalMs());
    }

    /** Requests a sweep of the keys whose numbers are from {@code first} up to and including {@code last}. */
    void request(long first, long last) {
        requested.add(first, last);
    }

    void requestAll() {
        request(0, Long.MAX_VALUE);
    }

    /** Returns true if keys with this number may still be downloaded. A later sweep covers them. */
    boolean isDelayed(long number) {
        return requested.contains(number) || waiting.contains(number);
    }

    /** Returns the sweep to continue. A partial sweep comes first, because it is known to have something to delete. */
    Optional<RemoteSweepCursor> next(long nowMs) {
        if (nowMs >= waitingUntilMs) {
            due.addAll(waiting);
            waiting = new KeyNumberRanges();
        }
        if (waiting.isEmpty() && !requested.isEmpty()) {
            waiting = requested;
            waitingUntilMs = nowMs + limits.deleteDelayMs();
            requested = new KeyNumberRanges();
        }
        partialSweep = partialSweep.filter(sweep -> !sweep.isFinished());
        if (partialSweep.isEmpty() && !due.isEmpty()) {
            partialSweep = Optional.of(new RemoteSweepCursor(keys, due));
            due = new KeyNumberRanges();
        }
        wholeSweep = wholeSweep.filter(sweep -> !sweep.isFinished());
        if (wholeSweep.isEmpty() && nowMs >= wholeSweepAtMs) {
            KeyNumberRanges all = new KeyNumberRanges();
            all.add(0, Long.MAX_VALUE);
            wholeSweep = Optional.of(new RemoteSweepCursor(keys, all));
            wholeSweepAtMs = nowMs + limits.sweepIntervalMs();
        }
        return partialSweep.or(() -> wholeSweep);
    }
}
