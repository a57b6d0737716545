package io.lograft.broker.log;

import io.lograft.broker.log.damage.ProducerStateGap;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.EpochHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Replays a running log from a filled {@link ProducerStateGap} to its end, and replaces the aborted transactions, the producer
 * snapshots and finally the producer states. It works in short steps, between which the log takes appends. The gap stays
 * recorded until the last step, so an interrupted replay simply begins again. Owned by the partition loop.
 */
final class ProducerStateRepair {
    private static final long STEP_BYTES = 8 << 20;

    private final PartitionLogState contents;
    private final ProducerStateRebuilder replay;
    private final long truncations;
    private final long fromOffset;
    /** The aborts that the replay has found in its current segment. */
    private final List<AbortedTransaction> aborts = new ArrayList<>();
    /** The snapshots up to this offset are correct. */
    private long correctedTo;

    private long lastLogEnd;

    ProducerStateRepair(PartitionLogState contents, ProducerStateGap gap, long nowMs) throws IOException {
        this.contents = contents;
        this.truncations = contents.truncations();
        // The replay dates producers by this file.
        contents.appendTimes().save();
        this.replay = ProducerStateRebuilder.before(
                contents.files(),
                contents.segments(),
                contents.config().producerBudget(),
                gap.range().startOffset(),
                nowMs);
        this.fromOffset = replay.offset();
        this.correctedTo = fromOffset;
        this.lastLogEnd = contents.active().nextOffset();
    }

    /** Returns false if a truncation or retention has removed batches that this replay depends on. */
    boolean isCurrent() {
        return truncations == contents.truncations()
                && replay.offset() >= contents.segments().getFirst().baseOffset();
    }

    /** Replays the next batches. Returns true once the log has its new states. */
    boolean step(long highWatermark) throws IOException {
        Segment segment = SegmentList.segmentOf(contents.segments(), replay.offset());
        aborts.addAll(replay.advanceTo(endOfStep(segment)));
        // This keeps the list of ended transactions short.
        replay.producers().lastStableOffset(highWatermark);
        contents.damageChanged(contents.damage().known().withGaps(replay.gaps()));
        if (replay.offset() < segment.nextOffset()) {
            return false;
        }
        segment.forgetAbortsFrom(fromOffset);
        aborts.forEach(segment::aborted);
        aborts.clear();
        segment.writeAborts();
        if (segment == contents.active()) {
            finish();
            return true;
        }
        if (correctedTo >= segment.baseOffset() && contents.flushTracker().isSettled(segment)) {
            contents.flushTracker().merged(correctedTo, segment.nextOffset());
            contents.writeSnapshotAtEnd(segment, replay.producers().entries());
            correctedTo = segment.nextOffset();
        }
        return false;
    }

    /** Returns the end of a batch some megabytes ahead, plus what was appended since the last step, so that the replay ends. */
    private long endOfStep(Segment segment) throws IOException {
        long appended = contents.active().nextOffset() - lastLogEnd;
        lastLogEnd += appended;
        long offset = replay.offset()
                + appended
                + (segment.nextOffset() - segment.baseOffset()) / Math.max(1, segment.sizeBytes() / STEP_BYTES);
        return offset >= segment.nextOffset()
                ? segment.nextOffset()
                : segment.view().walk(offset, EpochHistory.EMPTY).seek(offset).nextOffset();
    }

    private void finish() throws IOException {
        contents.flushTracker().deleteSnapshotsAbove(correctedTo);
        contents.files().store().syncDirectory(contents.files().directory());
        replay.producers().addEndedBelow(contents.producers(), fromOffset);
        contents.replaceHistory(contents.epochs(), replay.producers());
        contents.damageChanged(contents.damage().known().withGapsReplaced(fromOffset, replay.gaps()));
    }
}
