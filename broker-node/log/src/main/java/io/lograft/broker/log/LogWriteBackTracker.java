package io.lograft.broker.log;

import io.lograft.broker.log.buffer.BufferedLogFile;
import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import java.util.Optional;

/** Applies the {@link WriteBackPolicy} to a log's segments. Owned by the partition loop. */
final class LogWriteBackTracker {
    private final PartitionLogState contents;
    private final WriteBackPolicy policy;
    /** The active segment and the number of truncations, as the policy knows them. */
    private Segment active;

    private long truncations;
    /** The file that may have a buffer, or null. */
    private BufferedLogFile buffered;

    LogWriteBackTracker(PartitionId id, PartitionLogState contents) {
        this.contents = contents;
        this.active = contents.active();
        this.policy = new WriteBackPolicy(id.hashCode(), active.sizeBytes());
    }

    void appended(int bytes) {
        policy.appended(bytes);
    }

    void tick() {
        policy.tick();
    }

    boolean needsTicks() {
        return policy.needsTicks();
    }

    /** Takes a flush round that has counted. */
    void flushed(PartitionFlushRound round) {
        followActiveSegment();
        if (round.work().active() != active) {
            return;
        }
        if (round.hasRun()) {
            policy.forced(round.work().activeBytes());
        } else {
            policy.journaled(round.work().activeBytes());
        }
    }

    private void followActiveSegment() {
        if (active != contents.active() || truncations != contents.truncations()) {
            active = contents.active();
            truncations = contents.truncations();
            policy.restartedAt(active.sizeBytes());
        }
    }

    Optional<SegmentWriteBack> begin(WriteBufferPool pool) {
        followActiveSegment();
        boolean mayBuffer = contents.view().flushMode() != FlushMode.OS;
        WriteBackPolicy.Log log = new WriteBackPolicy.Log(active.sizeBytes(), contents.rollBytes(), mayBuffer);
        return policy.next(log, pool.config()).map(step -> new SegmentWriteBack(fileOf(step), step, pool));
    }

    private BufferedLogFile fileOf(WriteBackPolicy.Step step) {
        if (step instanceof WriteBackPolicy.Step.Reserve) {
            buffered = active.log();
        }
        return step instanceof WriteBackPolicy.Step.StopBuffering ? buffered : active.log();
    }

    void complete(SegmentWriteBack writeBack) {
        policy.completed(writeBack.step(), writeBack.isDone());
        if (!policy.isBuffering()) {
            buffered = null;
        }
    }
}
