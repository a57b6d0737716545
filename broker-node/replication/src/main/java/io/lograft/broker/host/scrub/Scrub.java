package io.lograft.broker.host.scrub;

import io.lograft.model.PartitionId;
import java.util.NavigableSet;
import java.util.Optional;

/**
 * The scrub of one log directory, which periodically verifies all stored batches, replica by replica in the order of
 * their ids. It acts and waits only through its {@link Directory}. Owned by: its task.
 *
 * <p>Every pass starts at the first replica, and at its first offset. A different start on each broker could find
 * damage sooner. But the checkpoint stores only where a pass continues, not where it started. A start derived from the
 * broker's id would skip replicas of a pass that an older version has begun.
 */
public final class Scrub {
    /** What the scrub does with its log directory. Each method waits until it is done. */
    public interface Directory {
        /** Returns the ids of the replicas that run now, without copying them. */
        NavigableSet<PartitionId> replicas();

        /** Returns false while nothing may be verified. */
        boolean isReady();

        /** Verifies some batches, whether they are damaged or not. */
        Step verify(ScrubProgress.Point point);

        /** Takes the progress before each step and each rest. It decides itself how often it stores that. */
        void record(ScrubProgress progress);

        /** Pauses for as long as the rate demands after a step of this size. */
        void pauseAfter(int sizeBytes);

        /** Pauses while there is nothing to do. */
        void rest();

        long wallMs();
    }

    /** The replica is verified below {@code nextOffset}, and its log ends at {@code logEndOffset}. */
    public record Step(long nextOffset, long logEndOffset, int sizeBytes) {
        /** The replica does not run, so this pass leaves out the rest of it. */
        public static Step skipped(ScrubProgress.Point point) {
            return new Step(point.offset(), 0, 0);
        }

        /** The read has failed, and is repeated. */
        public static Step repeated(ScrubProgress.Point point) {
            return new Step(point.offset(), Long.MAX_VALUE, 0);
        }
    }

    private final Directory directory;
    private final long intervalMs;
    private ScrubProgress progress;

    public Scrub(Directory directory, long intervalMs, ScrubProgress stored) {
        this.directory = directory;
        this.intervalMs = intervalMs;
        this.progress = stored;
    }

    /** Rests once, and then continues the stored pass or makes one that is due. The caller repeats this for ever. */
    public void restAndScrub() {
        restUntilReady();
        if (progress.pass().isEmpty() && isPassDue()) {
            continueWith(directory.replicas().stream().findFirst(), directory.wallMs());
        }
        while (progress.pass().isPresent()) {
            PartitionId id = progress.pass().get().id();
            verifyReplica();
            continueWith(Optional.ofNullable(directory.replicas().higher(id)), progress.beganMs());
        }
    }

    private void restUntilReady() {
        do {
            directory.record(progress);
            directory.rest();
        } while (!directory.isReady());
    }

    /** A clock that was far ahead must not put off the next pass. */
    private boolean isPassDue() {
        return progress.beganMs() == 0 || Math.abs(directory.wallMs() - progress.beganMs()) >= intervalMs;
    }

    /** Stops at the first log end that it sees, as a log may grow faster than it is read. */
    private void verifyReplica() {
        ScrubProgress.Point point = progress.pass().orElseThrow();
        long endOffset = Long.MAX_VALUE;
        while (point.offset() < endOffset) {
            if (!directory.isReady()) {
                restUntilReady();
            }
            directory.record(progress);
            Step step = directory.verify(point);
            endOffset = Math.min(endOffset, step.logEndOffset());
            point = new ScrubProgress.Point(point.id(), step.nextOffset());
            progress = new ScrubProgress(progress.beganMs(), progress.endedMs(), Optional.of(point));
            directory.pauseAfter(step.sizeBytes());
        }
    }

    /** Continues with this replica, or ends the pass if there is none. */
    private void continueWith(Optional<PartitionId> replica, long beganMs) {
        Optional<ScrubProgress.Point> next = replica.map(id -> new ScrubProgress.Point(id, 0));
        progress = new ScrubProgress(beganMs, next.isEmpty() ? directory.wallMs() : progress.endedMs(), next);
    }
}
