package io.lograft.broker.log;

import static io.lograft.record.TransactionMarker.Outcome.ABORT;
import static io.lograft.record.TransactionMarker.Outcome.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.Compactions.Seen;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.compact.OffsetMap;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.LogTailCacheBudget;
import io.lograft.broker.log.config.LogTailCacheConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.move.ReplicaFileCopier;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.record.BatchReader;
import io.lograft.record.TransactionMarker.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions in one log: the last stable offset, the aborts that readers are told, and compaction. */
final class TransactionLogTest {
    private static final long TOMBSTONE_MS = 100;
    private static final LogConfig CONFIG = Compactions.compacted(LogHarness.SMALL, TOMBSTONE_MS);
    private static final long A = 7;
    private static final long B = 8;

    private final FaultyFileStore store = new FaultyFileStore();
    private LogHarness harness;
    private long nowMs = 1_000_000;

    @BeforeEach
    void create() throws IOException {
        harness = LogHarness.created(store, CONFIG);
    }

    private void append(ByteBuffer... batches) throws IOException {
        for (ByteBuffer batch : batches) {
            harness.append(batch, 1, nowMs);
        }
    }

    /** A whole transaction of one batch, with an epoch of its own. */
    private void transact(long producerId, int number, Outcome outcome, String... keysAndValues) throws IOException {
        append(
                Transactions.batch(producerId, number, 0, keysAndValues),
                Transactions.marker(producerId, number + 1, outcome, number));
    }

    private void roll() throws IOException {
        nowMs += CONFIG.rollAgeMs();
        harness.log.tick(nowMs);
        harness.flush();
    }

    private void compact() throws IOException {
        Compactions.run(harness.log, harness.log.logEndOffset(), nowMs, Compactions.MUCH_MEMORY);
    }

    private List<String> values() throws IOException {
        return values(harness.log);
    }

    private static List<String> values(PartitionLog log) throws IOException {
        long stable = log.lastStableOffset(log.logEndOffset());
        return Transactions.readCommitted(log, log.logStartOffset(), stable, 100).stream()
                .map(Seen::value)
                .toList();
    }

    private List<Long> markerOffsets() throws IOException {
        List<Long> offsets = new ArrayList<>();
        for (BatchReader reader = BatchReader.over(ByteBuffer.wrap(harness.readFrom(0, 1000))); reader.advance(); ) {
            if (reader.batch().header().isControl()) {
                offsets.add(reader.batch().baseOffset());
            }
        }
        return offsets;
    }

    private List<String> files(String suffix) throws IOException {
        return store.list(LogHarness.NAME.toString()).stream()
                .filter(name -> name.endsWith(suffix))
                .map(name -> LogHarness.NAME + "/" + name)
                .toList();
    }

    @Test
    void theStableOffsetPassesATransactionOnceItsMarkerIsCommittedAlsoAfterARestart() throws IOException {
        append(Compactions.batch("k", "plain"));
        transact(A, 0, COMMIT, "k", "1");
        assertThat(harness.log.lastStableOffset(2)).isEqualTo(1);
        harness.closeCleanly(2);
        harness.open(nowMs);
        assertThat(harness.log.openTransactions()).isEmpty();
        assertThat(harness.log.lastStableOffset(2)).isEqualTo(1);
        assertThat(harness.log.lastStableOffset(3)).isEqualTo(3);
    }

    @Test
    void damageBeforeAnUncommittedMarkerDoesNotMakeItsTransactionStableAfterARestart() throws IOException {
        append(Compactions.batch("k", "plain"), Transactions.batch(A, 0, 0, "k", "1"));
        append(Compactions.batch("k", "damaged"));
        int lastByte = (int) harness.log.sizeBytes() - 1;
        append(Compactions.batch("k", "plain"), Transactions.marker(A, 1, COMMIT, 0));
        harness.closeCleanly(4);
        store.flipBit(LogHarness.NAME + "/00000000000000000000.log", lastByte, 0);

        harness.open(nowMs);

        assertThat(harness.log.lastStableOffset(4)).isEqualTo(1);
        assertThat(harness.log.lastStableOffset(5)).isEqualTo(5);
    }

    @Test
    void aTransactionThatIsStillOpenAfterSuchDamageBecomesStableWithItsMarker() throws IOException {
        append(Transactions.batch(A, 0, 0, "k", "1"), Compactions.batch("k", "damaged"));
        int lastByte = (int) harness.log.sizeBytes() - 1;
        append(Compactions.batch("k", "plain"));
        harness.closeCleanly(2);
        store.flipBit(LogHarness.NAME + "/00000000000000000000.log", lastByte, 0);
        harness.open(nowMs);

        append(Transactions.marker(A, 1, COMMIT, 0));

        assertThat(harness.log.lastStableOffset(3)).isZero();
        assertThat(harness.log.lastStableOffset(4)).isEqualTo(4);
    }

    @Test
    void aReadThatBeginsAtAnAbortMarkerReturnsItsAbortedTransaction() throws IOException {
        append(Transactions.batch(A, 0, 0, "k", "a"), Transactions.batch(B, 0, 0, "k", "b"));
        append(Transactions.marker(B, 0, ABORT, 0), Transactions.marker(A, 0, ABORT, 0));
        LogReadSizeLimit one = new LogReadSizeLimit(1, Integer.MAX_VALUE);
        assertThat(harness.log
                        .readCommitted(0, one, 4, SegmentReadCache.unshared())
                        .aborted())
                .containsExactly(new AbortedTransaction(A, 0, 3, 4));
        assertThat(harness.log
                        .readCommitted(2, one, 4, SegmentReadCache.unshared())
                        .aborted())
                .containsExactly(new AbortedTransaction(B, 1, 2, 0), new AbortedTransaction(A, 0, 3, 4));
    }

    @Test
    void aTruncatedMarkerOpensItsTransactionAgainAndATruncatedFirstBatchEndsIt() throws IOException {
        transact(A, 0, ABORT, "k", "1");
        roll();
        harness.log.truncateTo(1, nowMs);
        assertThat(harness.log.openTransactions())
                .extracting(PartitionProducerStatus::openOffset)
                .containsExactly(0L);
        assertThat(harness.log.producer(A).markerNumber()).isEqualTo(-1);
        assertThat(files(".txnindex")).isEmpty();
        harness.log.truncateTo(0, nowMs);
        assertThat(harness.log.openTransactions()).isEmpty();
        transact(A, 0, COMMIT, "k", "2");
        assertThat(values()).containsExactly("2");
    }

    @Test
    void anAbortIsFoundWithoutAnyIndexOrSnapshotThoughItBeganTwoSegmentsEarlier() throws IOException {
        append(Transactions.batch(A, 0, 0, "k", "aborted"));
        roll();
        transact(B, 0, COMMIT, "k", "committed");
        roll();
        append(Transactions.marker(A, 0, ABORT, 0));
        roll();
        for (List<String> lost : List.of(List.of(".txnindex"), List.of(".txnindex", ".snapshot"))) {
            harness.closeCleanly(4);
            assertThat(files(".txnindex")).containsExactly("orders-0/00000000000000000003.txnindex");
            for (String suffix : lost) {
                for (String path : files(suffix)) {
                    store.delete(path);
                }
            }
            harness.open(nowMs);
            assertThat(values()).containsExactly("committed");
        }
    }

    @ParameterizedTest
    @EnumSource(Outcome.class)
    void aFollowerStartsOverInTheMiddleOfATransaction(Outcome outcome) throws IOException {
        transact(A, 4, COMMIT, "k", "old");
        append(Transactions.batch(A, 5, 0, "k", "1"), Transactions.batch(A, 5, 1, "k", "2", "k", "3"));
        append(Transactions.marker(A, 6, outcome, 5));
        harness.log.advanceLogStart(4);
        assertThat(harness.log.lastStableOffset(5)).isEqualTo(4);
        PartitionLog follower = LogHarness.created(new FaultyFileStore(), CONFIG).log;
        Transactions.refill(follower, harness.log, nowMs);
        assertThat(values(follower)).isEqualTo(outcome == COMMIT ? List.of("3") : List.of());
        follower.truncateTo(5, nowMs);
        assertThat(follower.producer(A).markerNumber()).isEqualTo(4);
        assertThat(follower.producer(A).isOpen()).isTrue();
    }

    @Test
    void aFollowerThatStartsOverKnowsAnOpenTransactionWhoseRecordsHaveExpired() throws IOException {
        append(Transactions.batch(A, 5, 0, "k", "1"));
        harness.log.advanceLogStart(1);
        PartitionLog follower = LogHarness.created(new FaultyFileStore(), CONFIG).log;

        Transactions.refill(follower, harness.log, nowMs);

        assertThat(follower.openTransactions())
                .extracting(PartitionProducerStatus::producerId)
                .containsExactly(A);
    }

    @Test
    void anAbortedBatchThatCompactionHasRemovedIsNotReadFromMemory() throws IOException {
        LogTailCacheConfig lasting =
                new LogTailCacheConfig(1 << 20, Duration.ofDays(1_000), new LogTailCacheBudget(1 << 20));
        harness = LogHarness.created(new FaultyFileStore(), CONFIG.withTail(lasting));
        transact(A, 1, Outcome.ABORT, "a", "aborted");
        transact(A, 2, Outcome.COMMIT, "b", "committed");
        roll();

        compact();

        assertThat(values()).containsExactly("committed");
    }

    @Test
    void compactionEndsAtTheFirstOpenTransaction() throws IOException {
        append(Compactions.batch("k", "1"));
        roll();
        append(Transactions.batch(A, 0, 0, "k", "2"));
        roll();
        assertThat(harness.log.compactionPlan(2, nowMs).orElseThrow().end()).isEqualTo(1);
    }

    @Test
    void anAbortedValueDisplacesNoneAndAPlainTombstoneRemovesACommittedOne() throws IOException {
        transact(A, 0, COMMIT, "kept", "committed", "deleted", "committed", "\0\0\0\0", "a marker's key");
        transact(A, 1, ABORT, "kept", "aborted");
        append(Compactions.batch("deleted", null));
        roll();
        compact();
        nowMs += TOMBSTONE_MS;
        compact();
        assertThat(values()).containsExactly("committed", "a marker's key");
        assertThat(files(".txnindex")).isEmpty();
    }

    @Test
    void abortedRecordsGoAlsoBehindTheEndOfAFullMap() throws IOException {
        append(Compactions.batch("a", "1", "a", "2", "b", "3", "c", "4", "d", "5", "e", "6"));
        transact(A, 0, ABORT, "a", "aborted");
        roll();
        var plan = harness.log.compactionPlan(8, nowMs).orElseThrow();
        assertThat(Compactions.runOnce(harness.log, plan, nowMs, 3 * OffsetMap.SLOT_BYTES)
                        .cleanedTo())
                .isLessThan(6);
        assertThat(values()).containsExactly("2", "3", "4", "5", "6");
    }

    @ParameterizedTest
    @EnumSource(Outcome.class)
    void aMarkerGoesLikeATombstoneAfterTheLastBatchOfItsTransaction(Outcome outcome) throws IOException {
        transact(A, 0, outcome, "k", "1");
        transact(A, 1, COMMIT, "other", "2");
        transact(A, 2, COMMIT, "k", "3");
        transact(A, 3, ABORT, "k", "4");
        roll();
        compact();
        assertThat(markerOffsets()).containsExactly(1L, 3L, 5L, 7L);
        assertThat(harness.log.compactionCheckpoint().tombstonesGoneBelow()).isZero();
        nowMs += TOMBSTONE_MS;
        compact();
        assertThat(markerOffsets()).as("those with records, and the last").containsExactly(3L, 5L, 7L);
        assertThat(harness.log.compactionCheckpoint().tombstonesGoneBelow()).isEqualTo(2);
        assertThat(values()).containsExactly("2", "3");
    }

    @Test
    void anOldMarkerThatGoesAfterNewerOnesStillMakesLaggingFollowersStartOver() throws IOException {
        transact(A, 0, COMMIT, "k", "1");
        transact(A, 1, ABORT, "k", "2");
        transact(A, 2, ABORT, "k", "3");
        roll();
        compact();
        nowMs += TOMBSTONE_MS;
        compact();
        long goneBelow = harness.log.compactionCheckpoint().tombstonesGoneBelow();
        append(Compactions.batch("k", "4"));
        roll();
        compact();
        nowMs += TOMBSTONE_MS;
        compact();
        assertThat(markerOffsets()).containsExactly(5L);
        assertThat(harness.log.compactionCheckpoint().tombstonesGoneBelow()).isGreaterThan(goneBelow);
    }

    @Test
    void theLogOfABusyProducerOfTheOldFlowShrinks() throws IOException {
        for (int i = 0; i < 40; i++) {
            append(Transactions.batch(A, 0, i, "k", "v" + i), Transactions.marker(A, 0, COMMIT, i));
            if (i == 29) {
                roll();
            }
        }
        Compactions.run(harness.log, 60, nowMs, Compactions.MUCH_MEMORY);
        Compactions.run(harness.log, 60, nowMs + TOMBSTONE_MS, Compactions.MUCH_MEMORY);
        assertThat(markerOffsets()).startsWith(59L).hasSize(11);
    }

    @ParameterizedTest
    @EnumSource(Outcome.class)
    void aMarkerStaysUntilAConnectedFollowerHasIt(Outcome outcome) throws IOException {
        transact(A, 0, outcome, "k", "1");
        transact(A, 1, outcome == COMMIT ? ABORT : COMMIT, "k", "2");
        append(Compactions.batch("k", "3"));
        roll();
        compact();
        harness.log.keepMarkersFrom(() -> 1);
        nowMs += TOMBSTONE_MS;
        compact();
        assertThat(markerOffsets()).containsExactly(1L, 3L);
        assertThat(harness.log.markersGoneBelow()).isZero();

        harness.log.keepMarkersFrom(() -> 2);
        append(Compactions.batch("k", "4"));
        roll();
        compact();
        assertThat(markerOffsets()).containsExactly(3L);
        assertThat(harness.log.markersGoneBelow()).isEqualTo(2);
    }

    @Test
    void aReplicaThatMovesToAnotherDirectoryKeepsItsAbortsAndOpenTransactions() throws IOException {
        transact(A, 0, ABORT, "k", "aborted");
        append(Transactions.batch(B, 0, 0, "k", "aborted during the move"));
        roll();
        FaultyFileStore target = new FaultyFileStore();
        ReplicaFileCopier copy = new ReplicaFileCopier(
                new ReplicaFileCopier.Route(LogHarness.NAME, LogHarness.ID, store, target), bytes -> true);
        assertThat(copy.round(Map.of(0L, harness.log.sizeBytes()))).isPositive();
        append(Transactions.marker(B, 1, ABORT, 0));
        transact(A, 1, COMMIT, "k", "committed");
        append(Transactions.batch(B, 1, 0, "k", "open"));
        harness.closeCleanly(7);
        copy.finish(false);
        target.rename(LogFolder.ofCopy(LogHarness.NAME, LogHarness.ID).name(), LogHarness.NAME.toString());

        harness = new LogHarness(target, CONFIG);
        harness.open(nowMs);
        assertThat(values()).containsExactly("committed");
        append(Transactions.marker(B, 2, COMMIT, 1));
        assertThat(values()).containsExactly("committed", "open");
    }
}
