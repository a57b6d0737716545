package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchRewriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Finding damage in a segment, and overwriting it with another replica's batches. */
final class SegmentRepairPatchTest {
    private static final String SEGMENT = "orders-0/00000000000000000000.log";

    private final FaultyFileStore store = new FaultyFileStore();

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void everyFlippedBitIsFoundAndUndone(int stepBytes) throws IOException {
        PartitionLog log = log(store, 2, "value");
        PartitionLog peer = log(new FaultyFileStore(), 2, "value");
        byte[] sound = AtomicFileIo.read(store, SEGMENT);

        for (int bit = 0; bit < 8 * sound.length; bit++) {
            store.flipBit(SEGMENT, bit / 8, bit % 8);
            SegmentVerificationResult run = log.verify(0, stepBytes);
            while (run.damage().isEmpty() && run.sizeBytes() > 0) {
                run = log.verify(run.nextOffset(), stepBytes);
            }
            Optional<SegmentRepairPatch> patch = log.planPatch(run.nextOffset(), batches(peer, run.nextOffset()));
            assertThat(patch).as("bit %d: %s", bit, run).isPresent();
            log.patch(patch.get());
            assertThat(AtomicFileIo.read(store, SEGMENT)).isEqualTo(sound);
        }
    }

    @Test
    void batchesOfAnotherEpochSizeOrOffsetDoNotFit() throws IOException {
        PartitionLog log = log(store, 2, "value");
        store.flipBit(SEGMENT, 30, 0);

        assertThat(log.planPatch(0, batches(log(new FaultyFileStore(), 3, "other"), 0)))
                .isEmpty();
        assertThat(log.planPatch(0, batches(log(new FaultyFileStore(), 2, "longer"), 0)))
                .isEmpty();
        assertThat(log.planPatch(0, batches(log(new FaultyFileStore(), 2, "value"), 1)))
                .isEmpty();
        assertThat(log.planPatch(0, BatchRewriter.filler(0, 0, 2))).isEmpty();
    }

    @Test
    void aTruncationVoidsAPlannedPatch() throws IOException {
        PartitionLog log = log(store, 2, "value");
        store.flipBit(SEGMENT, 65, 0);
        SegmentRepairPatch patch = log.planPatch(0, batches(log(new FaultyFileStore(), 2, "value"), 0))
                .orElseThrow();
        log.truncateTo(0, 1_000);

        assertThat(log.patch(patch)).isFalse();
        assertThat(store.sizeBytes(SEGMENT)).isZero();
    }

    private static PartitionLog log(FaultyFileStore disk, int epoch, String value) throws IOException {
        PartitionLog log = LogDirectory.open(disk, "")
                .createPartition(
                        new TopicPartition("orders", 0),
                        LogHarness.ID,
                        FlushMode.COMMIT,
                        LogConfig.DEFAULTS.withIndexIntervalBytes(100));
        for (int i = 0; i < 5; i++) {
            log.appendAsLeader(Batches.of(1_000, value), epoch, 1_000);
        }
        return log;
    }

    private static ByteBuffer batches(PartitionLog log, long offset) throws IOException {
        LogReadResult.Batches read = (LogReadResult.Batches) log.read(offset, 1 << 20, Long.MAX_VALUE);
        ByteBuffer all = ByteBuffer.allocate(read.sizeBytes());
        read.slices().forEach(slice -> all.put(slice.duplicate()));
        return all.flip();
    }
}
