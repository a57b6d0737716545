package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatchPolicy;
import io.lograft.broker.log.damage.RepairBatches;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Finds and repairs a log's damage in the steps that a broker takes. */
final class Repairs {
    private Repairs() {}

    /** Verifies the whole log, and returns its damaged ranges. */
    static List<DamagedRange> scrub(PartitionLog log) throws IOException {
        for (long offset = 0; offset < log.logEndOffset(); ) {
            SegmentVerificationResult result = log.damage().verify(offset, 300);
            log.damage().record(result);
            if (result.needsRebuild(log.logStartOffset())) {
                replace(log, log.damage().beginRebuild(offset));
            }
            offset = result.nextOffset();
        }
        return log.damage().ranges();
    }

    /** A copy of the log. */
    interface Source {
        RepairBatches at(long offset) throws IOException;
    }

    static void fillFrom(PartitionLog log, PartitionLog peer) throws IOException {
        fill(log, offset -> {
            RepairBatches read = peer.damage().readIntact(offset, 200);
            return new RepairBatches(read.batches(), read.nextOffset(), Optional.of(peer.compactionCheckpoint()));
        });
    }

    static void fill(PartitionLog log, Source source) throws IOException {
        for (DamagedRange range : log.damage().known().ranges()) {
            SegmentRebuild rebuild = log.damage().beginRebuild(range.startOffset());
            for (long offset = Math.max(range.startOffset(), log.logStartOffset()); offset < range.endOffset(); ) {
                offset = switch (rebuild.fill(offset, source.at(offset))) {
                    case RepairBatchPolicy.Usable usable -> usable.nextOffset();
                    case RepairBatchPolicy.Missing missing -> missing.nextOffset();
                    case RepairBatchPolicy.CompactedDifferently other -> other.nextOffset();
                };
            }
            if (!rebuild.filled().isEmpty()) {
                replace(log, rebuild);
            }
        }
        while (log.damage().known().firstFilledGap().isPresent()) {
            log.damage().replayProducers(log.logEndOffset(), 1_000);
        }
    }

    private static void replace(PartitionLog log, SegmentRebuild rebuild) throws IOException {
        rebuild.finish();
        PartitionFlushRound round = log.beginFlush();
        round.run();
        log.completeFlush(round);
        assertThat(log.damage().replace(rebuild)).isEqualTo(LogDamage.Replacement.DONE);
    }
}
