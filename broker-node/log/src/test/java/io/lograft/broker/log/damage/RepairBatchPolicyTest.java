package io.lograft.broker.log.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchRewriter;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which batches of another copy may fill the offsets 10 to 19, of leader epoch 2. */
final class RepairBatchPolicyTest {
    private static final DamagedRange RANGE = new DamagedRange(10, 20);
    private static final CompactionCheckpoint UNCOMPACTED = CompactionCheckpoint.NOTHING;

    @Test
    void batchesOfAnotherEpochOrOffsetAreNotUsed() {
        assertThat(choose(UNCOMPACTED, batch(10, 3), UNCOMPACTED)).isEqualTo(new RepairBatchPolicy.Missing(11));
        assertThat(choose(UNCOMPACTED, batch(14, 2), UNCOMPACTED)).isEqualTo(new RepairBatchPolicy.Missing(14));
    }

    @Test
    void aFillerIsCutToTheRange() {
        assertThat(choose(UNCOMPACTED, BatchRewriter.filler(5, 30, 2), new CompactionCheckpoint(50, 0)))
                .isEqualTo(new RepairBatchPolicy.Usable(List.of(BatchRewriter.filler(10, 19, 2)), 20));
    }

    @Test
    void aBatchInWhichTheFilesBeginIsCutThere() {
        BatchBuilder builder = new BatchBuilder(1_000);
        builder.append(1_000, new byte[5], new byte[5]);
        builder.append(1_000, new byte[1], new byte[1]);
        ByteBuffer both = ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE)));
        RecordBatch.at(both, 0).assign(9, 2);
        assertThat(choose(UNCOMPACTED, both, UNCOMPACTED))
                .isEqualTo(new RepairBatchPolicy.Usable(List.of(batch(10, 2)), 11));
    }

    @Test
    void aValueDoesNotReturnAfterItsTombstoneWasRemovedHere() {
        CompactionCheckpoint own = new CompactionCheckpoint(50, 40);
        assertThat(choose(own, batch(10, 2), new CompactionCheckpoint(39, 0)))
                .isInstanceOf(RepairBatchPolicy.CompactedDifferently.class);
        assertThat(choose(own, batch(10, 2), new CompactionCheckpoint(40, 0)))
                .isInstanceOf(RepairBatchPolicy.Usable.class);
    }

    @Test
    void aTombstoneIsNotMissedBeforeItWasAppliedHere() {
        CompactionCheckpoint other = new CompactionCheckpoint(50, 40);
        assertThat(choose(new CompactionCheckpoint(19, 0), BatchRewriter.filler(10, 19, 2), other))
                .isInstanceOf(RepairBatchPolicy.CompactedDifferently.class);
        assertThat(choose(new CompactionCheckpoint(20, 0), BatchRewriter.filler(10, 19, 2), other))
                .isInstanceOf(RepairBatchPolicy.Usable.class);
        assertThat(choose(UNCOMPACTED, batch(10, 2), other)).isInstanceOf(RepairBatchPolicy.Usable.class);
    }

    @Test
    void aLogThatHasLostItsCheckpointDoesNotCountAsCompacted() {
        CompactionCheckpoint assumed = CompactionCheckpoint.NOTHING.withTombstonesGoneBelow(100);
        CompactionCheckpoint known = new CompactionCheckpoint(50, 40);
        assertThat(choose(known, batch(10, 2), assumed)).isInstanceOf(RepairBatchPolicy.CompactedDifferently.class);
        assertThat(choose(assumed, BatchRewriter.filler(10, 19, 2), known))
                .isInstanceOf(RepairBatchPolicy.CompactedDifferently.class);
    }

    @Test
    void theBatchesOfALessCompactedCopyAreCompactedAgain() {
        RepairBatches copy = new RepairBatches(batch(10, 2), 11, Optional.of(new CompactionCheckpoint(30, 0)));
        assertThat(RepairBatchPolicy.afterTaking(
                        new CompactionCheckpoint(50, 5), BatchHeader.read(copy.batches(), 0), copy))
                .isEqualTo(new CompactionCheckpoint(30, 5));
    }

    private static RepairBatchPolicy.Choice choose(
            CompactionCheckpoint own, ByteBuffer batch, CompactionCheckpoint other) {
        return new RepairBatchPolicy(EpochHistory.EMPTY.appended(2, 0), Optional.of(own))
                .choose(
                        RANGE,
                        10,
                        new RepairBatches(batch, BatchHeader.read(batch, 0).nextOffset(), Optional.of(other)));
    }

    private static ByteBuffer batch(long offset, int epoch) {
        BatchBuilder builder = new BatchBuilder(1_000);
        builder.append(1_000, new byte[1], new byte[1]);
        ByteBuffer batch = ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE)));
        RecordBatch.at(batch, 0).assign(offset, epoch);
        return batch;
    }
}
