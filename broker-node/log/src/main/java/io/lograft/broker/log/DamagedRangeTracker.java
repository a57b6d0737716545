package io.lograft.broker.log;

import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.model.ErrorCode;
import io.lograft.record.BatchHeader;
import io.lograft.record.SentSequences;
import java.io.IOException;
import java.util.List;

/** Keeps a log's {@link KnownDamage} in step with its segments and with the file {@code damaged-ranges}. Owned by the partition loop. */
final class DamagedRangeTracker {
    private final KnownDamageFile file;
    private KnownDamage known;
    private List<String> storedLines;
    /** The end of the newest gap for which writes were resumed; 0 for none. It outlasts the gap, which may be given up. */
    private long sequencesMissingBelow;

    DamagedRangeTracker(PartitionFiles files, KnownDamage stored) {
        this.file = new KnownDamageFile(files);
        this.storedLines = stored.lines();
        change(stored);
    }

    static List<DamagedRange> rangesOf(List<Segment> segments) {
        return segments.stream()
                .flatMap(segment -> segment.damage().stream())
                .map(SegmentDamage::range)
                .toList();
    }

    KnownDamage known() {
        return known;
    }

    /** Changes the state in memory. A new gap must be {@linkplain #store stored} before the next producer snapshot. */
    void change(KnownDamage next) {
        known = next;
        next.gaps().stream()
                .filter(gap -> !gap.holdsWrites())
                .forEach(gap -> sequencesMissingBelow =
                        Math.max(sequencesMissingBelow, gap.range().endOffset()));
    }

    void store() throws IOException {
        List<String> lines = known.lines();
        if (!lines.equals(storedLines)) {
            file.write(known);
            storedLines = lines;
        }
    }

    /** Checks a batch against producer states that may lack the batches of damaged ranges. */
    SequenceCheckResult checkSequence(
            ProducerStates producers, BatchHeader batch, SentSequences sent, long fromOffset) {
        if (batch.hasProducer() && known.holdsWrites()) {
            return new SequenceCheckResult.Refused(
                    ErrorCode.BUSY, "damaged records are being repaired, and retries cannot be recognized until then");
        }
        SequenceCheckResult result = producers.check(batch, sent, fromOffset);
        boolean mayFollowLostBatch = sequencesMissingBelow > fromOffset
                && result instanceof SequenceCheckResult.Refused refused
                && refused.code() == ErrorCode.OUT_OF_ORDER_SEQUENCE;
        // Such a producer continues like one whose state has expired.
        return mayFollowLostBatch ? producers.check(batch, sent, sequencesMissingBelow) : result;
    }
}
