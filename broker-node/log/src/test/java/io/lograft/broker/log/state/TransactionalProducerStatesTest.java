package io.lograft.broker.log.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.record.BatchHeader;
import io.lograft.record.RecordBatch;
import io.lograft.record.SentSequences;
import io.lograft.record.TransactionMarker;
import io.lograft.record.TransactionMarker.Outcome;
import io.lograft.testing.TestSize;
import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What markers and open transactions change in the producer states. */
final class TransactionalProducerStatesTest {
    private static final long ID = 7;

    private final ProducerStates states = new ProducerStates();
    private long nextOffset;

    private BatchHeader batch(long id, int epoch, int sequence, int attributes) {
        return new BatchHeader(nextOffset, 70, 1, 0, (short) attributes, 0, 5, 5, id, (short) epoch, sequence, 1);
    }

    private BatchHeader batch(int epoch, int sequence) {
        return batch(ID, epoch, sequence, BatchHeader.TRANSACTIONAL_ATTRIBUTE);
    }

    private void append(long id, int epoch, int sequence, long nowMs) {
        states.appended(batch(id, epoch, sequence, BatchHeader.TRANSACTIONAL_ATTRIBUTE), nowMs);
        nextOffset++;
    }

    private void end(long id, int epoch, int number, long nowMs) {
        ByteBuffer marker = new TransactionMarker(id, (short) epoch, Outcome.COMMIT, number).toBatch(nowMs);
        RecordBatch.at(marker, 0).assign(nextOffset++, 1);
        assertThat(states.controlAppended(marker, 0, nowMs)).isEmpty();
    }

    private static ErrorCode error(SequenceCheckResult check) {
        return ((SequenceCheckResult.Refused) check).code();
    }

    @Test
    void aMarkerWithAHigherEpochFencesAndSequencesBeginAgain() {
        append(ID, 0, 0, 10);
        end(ID, 1, 3, 10);
        assertThat(error(states.check(batch(0, 1)))).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(states.check(batch(1, 0), SentSequences.EPOCH_PER_TRANSACTION))
                .isEqualTo(SequenceCheckResult.NEW);
        assertThat(error(states.check(batch(1, 1), SentSequences.EPOCH_PER_TRANSACTION)))
                .isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE);
    }

    @Test
    void inTheOldFlowSequencesContinueAndAProducerWithOnlyAMarkerCountsAsUnknown() {
        end(ID, 2, 0, 10);
        assertThat(states.lastOf(ID)).isEmpty();
        assertThat(error(states.check(batch(2, 9)))).isEqualTo(ErrorCode.UNKNOWN_PRODUCER);
        assertThat(states.check(batch(2, 9), SentSequences.OLDEST_PENDING)).isEqualTo(SequenceCheckResult.NEW);
        append(ID, 2, 9, 10);
        end(ID, 2, 1, 10);
        assertThat(states.check(batch(2, 9))).isEqualTo(new SequenceCheckResult.Duplicate(1, 1));
        assertThat(states.check(batch(2, 10))).isEqualTo(SequenceCheckResult.NEW);
    }

    @Test
    void aPlainBatchIsRefusedWithinATransaction() {
        append(ID, 0, 0, 10);
        assertThat(states.check(batch(ID, 0, 1, 0))).isInstanceOf(SequenceCheckResult.Refused.class);
    }

    @Test
    void aSnapshotKeepsMarkersAndOpenTransactions() {
        end(1, 4, 6, 10);
        append(ID, 0, 0, 20);
        end(ID, 0, 2, 25);
        append(ID, 0, 1, 30);
        append(ID, 0, 2, 40);
        ProducerStates restored =
                ProducerStates.of(ProducerSnapshotCodec.decode(ProducerSnapshotCodec.encode(states.entries()))
                        .orElseThrow());
        assertThat(restored.status(1)).isEqualTo(new PartitionProducerStatus(1, (short) 4, -1, 10, 6, -1, -1));
        assertThat(restored.openTransactions())
                .containsExactly(new PartitionProducerStatus(ID, (short) 0, 2, 40, 2, 3, 30));
    }

    @Test
    void aProducerExpiresOnlyAfterItsTransactionHasEnded() {
        append(ID, 0, 0, 10);
        states.expire(1000);
        assertThat(states.status(ID).isOpen()).isTrue();
        end(ID, 1, 0, 2000);
        states.expire(2000);
        assertThat(states.count()).isOne();
        states.expire(2001);
        assertThat(states.count()).isZero();
    }

    /** A scan of all producers at each call would take hours here. */
    @Test
    void manyProducersOfOneTransactionEachExpireOneByOneAndTakeOneEntryEach() {
        int count = TestSize.of(50_000, 1_000_000);
        for (int id = 0; id < count; id++) {
            append(id, 0, 0, id);
            end(id, 1, 0, id);
            assertThat(states.lastStableOffset(nextOffset)).isEqualTo(nextOffset);
        }
        assertThat(ProducerSnapshotCodec.encode(states.entries())).hasSize(10 + 46 * count);
        for (int expired = 1; expired <= count; expired++) {
            states.expire(expired);
            assertThat(states.count()).isEqualTo(count - expired);
        }
    }

    @Test
    void beyondTheAimTheTransactionalProducersThatAreIdleLongestExpireEarly() {
        long plain = 1_000_000;
        states.appended(batch(plain, 0, 0, 0), 0);
        append(0, 0, 0, 0);
        for (int id = 1; id < ProducerStates.PRODUCERS_AIM + 2; id++) {
            end(id, 1, 1, id);
        }
        end(1, 2, 2, 200_000);
        states.expireSurplus(ProducerStates.SURPLUS_KEPT_MS);
        assertThat(states.knows(2)).as("too recent").isTrue();

        states.expireSurplus(ProducerStates.SURPLUS_KEPT_MS + 300_000);
        assertThat(LongStream.of(plain, 0, 1, 2, 3, 4).filter(states::knows)).containsExactly(plain, 0L, 1L, 4L);
    }

    @Test
    void aCutListOfEntriesHasTheNewestProducersWhole() {
        append(1, 0, 0, 10);
        append(2, 0, 0, 20);
        append(2, 0, 1, 30);
        append(1, 0, 1, 40);
        assertThat(ProducerStates.newest(states.entries(), 4)).hasSize(4);
        assertThat(ProducerStates.newest(states.entries(), 3))
                .extracting(ProducerStates.Entry::lastOffset)
                .containsExactly(0L, 3L);
    }

    @Test
    void noShortageOfMemoryDropsAnOpenTransaction() {
        append(1, 0, 0, 10);
        end(2, 1, 1, 20);
        states.dropOldestUnnamed(1);
        states.expireUnnamed(Long.MAX_VALUE);
        assertThat(LongStream.of(1, 2).filter(states::knows)).containsExactly(1L);
    }
}
