package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.TransactionMarker;
import io.lograft.record.TransactionMarker.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A transaction whose records are uploaded, and whose marker is not, keeps its outcome without any coordinator. */
final class UploadedTransactionsTest {
    private static final long FIRST = 9;
    private static final long BLOCKER = 10;

    private final TieredBroker broker = new TieredBroker(UploadTest.TIERED);

    @ParameterizedTest
    @EnumSource(Outcome.class)
    void aRefilledLogEndsItAsItEnded(Outcome outcome) throws IOException {
        broker.cleanUpBy(TieredBroker.COMPACTED);
        overlap(outcome);

        broker.loseDisk();
        broker.pass(3_000);

        assertEndedWith(outcome);
    }

    @Test
    void theValuesThatReplacedCompactedOnesComeBack() throws IOException {
        broker.cleanUpBy(TieredBroker.COMPACTED);
        broker.write(60);
        for (int key = 0; key < 3; key++) {
            send(FIRST, key, "k" + key);
        }
        fillSegments();
        endBehindBlocker(Outcome.COMMIT);
        broker.compact();
        broker.assertSwept();
        List<Long> before = broker.readFrom(0);
        assertThat(before).startsWith(60L, 61L, 62L);

        broker.loseDisk();
        broker.pass(3_000);

        assertThat(broker.readFrom(0)).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource(Outcome.class)
    void aSuccessorThatGotTheRecordsButNotTheMarkerWaitsForTheStore(Outcome outcome) throws IOException {
        broker.cleanUpBy(TieredBroker.COMPACTED);
        overlap(outcome);
        broker.store.refuses = call -> true;

        broker.electWithLogUpTo(2);
        broker.pass(60_000);
        assertThat(broker.log().logEndOffset()).isEqualTo(2);
        broker.store.refuses = call -> false;
        broker.pass(8_000);

        assertEndedWith(outcome);
    }

    @ParameterizedTest
    @EnumSource(Outcome.class)
    void aTieredLogThatHasLostTheMarkerAgreesWithItsObjects(Outcome outcome) throws IOException {
        overlap(outcome);

        broker.electWithLogUpTo(2);
        broker.pass(3_000);

        assertEndedWith(outcome);
    }

    @Test
    void aTieredLogLeadsWithAllItsRecordsIfTheStoreStaysAway() throws IOException {
        overlap(Outcome.COMMIT);
        broker.store.refuses = call -> true;

        broker.electWithLogUpTo(3);
        broker.pass(31_000);
        broker.write(1);

        assertThat(broker.log().logEndOffset()).isEqualTo(4);
        assertThat(openProducers()).containsExactly(FIRST, BLOCKER);
    }

    @Test
    void aTransactionThatBeginsAtTheRemoteEndStaysOpen() throws IOException {
        broker.cleanUpBy(TieredBroker.COMPACTED);
        overlap(Outcome.COMMIT);
        broker.store.refuses = call -> true;

        broker.reelect();
        broker.write(1);

        assertThat(openProducers()).containsExactly(BLOCKER);
    }

    @Test
    void abortedRecordsStayAwayFromACompactedBackup() throws IOException {
        broker.cleanUpBy(TieredBroker.COMPACTED);
        broker.store.refuses = call -> true;
        send(FIRST, 0, "aborted");
        fillSegments();
        endBehindBlocker(Outcome.ABORT);
        broker.compact();
        broker.store.refuses = call -> false;
        broker.assertSwept();

        broker.loseDisk();
        broker.pass(3_000);

        assertThat(openProducers()).isEmpty();
        assertThat(broker.readFrom(0)).isNotEmpty().doesNotContain(0L);
    }

    /** The upload ends behind a record of the transaction, at offset 0, and a plain one. */
    private void overlap(Outcome outcome) throws IOException {
        send(FIRST, 0, "first");
        broker.write(1);
        endBehindBlocker(outcome);
        broker.pass(3_000);
        assertThat(broker.pointer().extent().endOffset()).isEqualTo(2);
    }

    private void assertEndedWith(Outcome outcome) {
        assertThat(openProducers()).isEmpty();
        broker.write(1);
        assertThat(broker.readFrom(0)).isEqualTo(outcome == Outcome.COMMIT ? List.of(0L, 1L, 3L) : List.of(1L, 3L));
    }

    private List<Long> openProducers() {
        return broker.log().openTransactions().stream()
                .map(PartitionProducerStatus::producerId)
                .toList();
    }

    private void fillSegments() {
        for (int i = 0; i < 25; i++) {
            broker.write(TieredBroker.batch(BatchOptions.plain(Compression.NONE), TieredBroker.BEGIN_MS, "filler"));
        }
    }

    private void endBehindBlocker(Outcome outcome) throws IOException {
        send(BLOCKER, 0, "open");
        append(new TransactionMarker(FIRST, (short) 0, outcome, 1).toBatch(TieredBroker.BEGIN_MS));
        // The high watermark moves with a write that takes the usual way.
        broker.write(TieredBroker.batch(BatchOptions.plain(Compression.NONE), TieredBroker.BEGIN_MS, "later"));
    }

    private void send(long producerId, int sequence, String key) throws IOException {
        BatchOptions options = BatchOptions.idempotent(Compression.NONE, producerId, (short) 0, sequence)
                .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE);
        append(TieredBroker.batch(options, TieredBroker.BEGIN_MS, key));
    }

    private void append(ByteBuffer batch) throws IOException {
        broker.log().appendAsLeader(batch, 0, broker.wallMs());
    }
}
