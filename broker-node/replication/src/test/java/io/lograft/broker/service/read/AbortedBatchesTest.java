package io.lograft.broker.service.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.TransactionMarker;
import io.lograft.record.TransactionMarker.Outcome;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a reader is told to ignore does not depend on the source of a list of aborted transactions, or on the reads. */
class AbortedBatchesTest {
    private static final long PRODUCER = 7;

    @Test
    void aLaterListThatBeginsInsideATransactionHidesNoEarlierBatch() {
        ReadCommittedResult older = read(List.of(data(10), data(11)), aborted(10, 13));
        ReadCommittedResult ofRefilledReplica = read(List.of(data(12), marker(13, Outcome.ABORT)), aborted(12, 13));

        assertThat(ignoredOffsets(older, ofRefilledReplica)).containsExactly(10L, 11L, 12L);
        assertThat(ignoredOffsets(ofRefilledReplica, older)).containsExactly(12L, 10L, 11L);
    }

    @Test
    void anEarlierListWhoseMarkerWasLostHidesNoLaterBatch() {
        ReadCommittedResult uploaded = read(List.of(data(10), data(11)), aborted(10, 20));
        ReadCommittedResult ofUncleanLeader = read(List.of(data(12), marker(13, Outcome.COMMIT)));

        assertThat(ignoredOffsets(uploaded, ofUncleanLeader)).containsExactly(10L, 11L);
    }

    @Test
    void aKafkaResponseEndsBeforeACommittedBatchThatNoAbortMarkerPrecedes() {
        List<ByteBuffer> slices = List.of(data(10), data(11), data(12), marker(13, Outcome.COMMIT));
        AbortedBatches aborted = AbortedBatches.of(read(slices.subList(0, 2), aborted(10, 20)));

        AbortedBatches.Listing listing = aborted.listIn(slices);

        assertThat(listing.slices()).isEqualTo(slices.subList(0, 2));
        assertThat(listing.firstBatches()).extracting(BatchHeader::baseOffset).containsExactly(10L);
    }

    private static List<Long> ignoredOffsets(ReadCommittedResult first, ReadCommittedResult second) {
        AbortedBatches aborted = AbortedBatches.of(first).and(AbortedBatches.of(second));
        return Stream.of(first, second)
                .flatMap(each -> ((LogReadResult.Batches) each.read()).slices().stream())
                .map(batch -> BatchHeader.read(batch, 0))
                .filter(aborted::covers)
                .map(BatchHeader::baseOffset)
                .toList();
    }

    private static ReadCommittedResult read(List<ByteBuffer> batches, AbortedTransaction... aborted) {
        return new ReadCommittedResult(
                new LogReadResult.Batches(
                        batches,
                        BatchHeader.read(batches.getLast(), 0).nextOffset(),
                        batches.stream().mapToInt(ByteBuffer::remaining).sum()),
                List.of(aborted));
    }

    private static AbortedTransaction aborted(long firstOffset, long markerOffset) {
        return new AbortedTransaction(PRODUCER, firstOffset, markerOffset, markerOffset + 1);
    }

    private static ByteBuffer data(long offset) {
        BatchBuilder builder = new BatchBuilder(1 << 10);
        builder.append(0, null, new byte[1]);
        BatchOptions options = BatchOptions.idempotent(Compression.NONE, PRODUCER, (short) 0, 0)
                .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE);
        return ByteBuffer.wrap(builder.build(options)).putLong(0, offset);
    }

    private static ByteBuffer marker(long offset, Outcome outcome) {
        return new TransactionMarker(PRODUCER, (short) 0, outcome, 1).toBatch(0).putLong(0, offset);
    }
}
