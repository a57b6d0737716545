package io.lograft.broker.host.scrub;

import io.lograft.broker.invariant.Check;
import io.lograft.model.PartitionId;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Schedules the scrub of one log directory, which periodically verifies all stored batches, replica by replica in the order of
 * their ids. Does no I/O. The caller verifies some batches at {@link #next}, and reports the result before it asks again.
 *
 * <pre>
 * phase      when                                                       then
 * RESTING    a pass is due, and there is a replica                      VERIFYING
 * VERIFYING  the caller reports the result, or skips the replica        PAUSED
 * VERIFYING  the caller asks again, after a read that it must retry     VERIFYING
 * PAUSED     the caller asks, and this replica or a later one is left   VERIFYING
 * PAUSED     the caller asks, and the last replica is verified          RESTING
 * </pre>
 *
 * <p>Every pass starts at the first replica, and at its first offset. A different start on each broker could find
 * damage sooner. But the checkpoint stores only where a pass continues, not where it started. A start derived from the
 * broker's id would skip replicas of a pass that an older version has begun.
 */
public final class ScrubCore {
    private enum Phase {
        /** No pass is running. */
        RESTING,
        /** A pass is running, and the caller has a step whose result is not reported yet. */
        VERIFYING,
        /** A pass is between two steps. A pass that was stored before a restart continues from here. */
        PAUSED
    }

    private final Supplier<Stream<PartitionId>> replicas;
    private final long intervalMs;
    private final long firstPassAtMs;

    private Phase phase;

    /** Invariants: it has a pass unless the phase is RESTING, and the replica ids of a pass only rise. */
    private ScrubProgress progress;

    /** The first log end seen of the current replica. The pass stops there, as a log may grow faster than it is read. */
    private long endOffset = Long.MAX_VALUE;

    /** Continues from the stored progress, but not before {@code firstPassAtMs}. */
    public ScrubCore(
            Supplier<Stream<PartitionId>> replicas, long intervalMs, long firstPassAtMs, ScrubProgress stored) {
        this.replicas = replicas;
        this.intervalMs = intervalMs;
        this.firstPassAtMs = firstPassAtMs;
        this.progress = stored;
        this.phase = stored.pass().isPresent() ? Phase.PAUSED : Phase.RESTING;
    }

    /** Returns where to verify next, or empty if there is nothing to do now. */
    public Optional<ScrubProgress.Point> next(long nowMs, long wallMs) {
        if (nowMs < firstPassAtMs) {
            return Optional.empty();
        }
        switch (phase) {
            case RESTING -> beginPassIfDue(wallMs);
            case PAUSED -> leaveReplicaIfVerified(wallMs);
            case VERIFYING -> Check.that(point().offset() < endOffset, "the scrub repeats a step behind its end");
        }
        phase = progress.pass().isPresent() ? Phase.VERIFYING : Phase.RESTING;
        return progress.pass();
    }

    private void beginPassIfDue(long wallMs) {
        Check.that(progress.pass().isEmpty(), "the scrub begins a pass during another");
        // A clock that was far ahead must not put off the next pass.
        if (progress.beganMs() == 0 || Math.abs(wallMs - progress.beganMs()) >= intervalMs) {
            continueWith(replicas.get(), wallMs, wallMs);
        }
    }

    private void leaveReplicaIfVerified(long wallMs) {
        ScrubProgress.Point point = point();
        if (point.offset() >= endOffset) {
            continueWith(replicas.get().filter(id -> id.compareTo(point.id()) > 0), progress.beganMs(), wallMs);
        }
    }

    /** Continues with the first of these replicas, or ends the pass if there is none. */
    private void continueWith(Stream<PartitionId> remaining, long beganMs, long wallMs) {
        Optional<ScrubProgress.Point> next =
                remaining.min(Comparator.naturalOrder()).map(id -> new ScrubProgress.Point(id, 0));
        progress = new ScrubProgress(beganMs, next.isEmpty() ? wallMs : progress.endedMs(), next);
        endOffset = Long.MAX_VALUE;
    }

    /** Reports that the replica is verified below {@code nextOffset}, whether it is damaged or not. */
    public void verified(long nextOffset, long logEndOffset) {
        Check.transition(phase == Phase.VERIFYING, phase, Phase.PAUSED, "the scrub");
        phase = Phase.PAUSED;
        progress = new ScrubProgress(
                progress.beganMs(), progress.endedMs(), Optional.of(new ScrubProgress.Point(point().id(), nextOffset)));
        endOffset = Math.min(endOffset, logEndOffset);
    }

    /** Reports that the replica does not run, so that this pass leaves out the rest of it. */
    public void skip() {
        verified(0, 0);
    }

    private ScrubProgress.Point point() {
        Check.that(progress.pass().isPresent(), "the scrub takes a step outside a pass");
        return progress.pass().orElseThrow();
    }

    public ScrubProgress progress() {
        return progress;
    }
}
