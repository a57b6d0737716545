package io.lograft.it.transactions;

import static io.lograft.it.transactions.Attempt.Result.ABORTED;
import static io.lograft.it.transactions.Attempt.Result.COMMITTED;
import static io.lograft.it.transactions.Attempt.Result.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.transactions.Anomaly.Kind;
import io.lograft.it.transactions.Attempt.Result;
import io.lograft.it.transactions.Attempt.Write;
import io.lograft.it.transactions.History.FetchedOffsets;
import io.lograft.it.transactions.History.Reading;
import io.lograft.it.transactions.History.Seen;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A checker that finds nothing might be blind, so each anomaly is planted in a small history. */
@Tag("faults")
@Tag("quick")
class HistoryCheckerTest {
    private static final TopicPartition LEFT = new TopicPartition("plain", 0);
    private static final TopicPartition RIGHT = new TopicPartition("plain", 1);
    private static final TopicPartition TABLE = new TopicPartition("table", 0);
    private static final long END = 99;
    private static final long LATE = 1_000;

    private final List<Attempt> attempts = new ArrayList<>();
    private final Map<Long, Long> acknowledged = new HashMap<>();
    private final List<Reading> readings = new ArrayList<>();
    private final List<FetchedOffsets> fetched = new ArrayList<>();
    private final Map<String, Integer> commitsMin = new HashMap<>();

    @Test
    void interleavedTransactionsAreCorrect() {
        attempt(COMMITTED, write(LEFT, 1), write(RIGHT, 2));
        attempt(COMMITTED, write(LEFT, 3), write(RIGHT, 4));
        attempt(ABORTED, write(LEFT, 5));
        acknowledged.putAll(Map.of(1L, 0L, 5L, 2L));
        read(seen(LEFT, 0, 1), seen(LEFT, 1, 3), seen(RIGHT, 0, 4), seen(RIGHT, 1, 2));
        assertFinds();
    }

    @Test
    void anUnknownResultMayGoEitherWay() {
        attempt(UNKNOWN, write(LEFT, 1), write(RIGHT, 2));
        attempt(UNKNOWN, write(LEFT, 3), write(RIGHT, 4));
        read(seen(LEFT, 0, 1), seen(RIGHT, 0, 2));
        assertFinds();
    }

    @Test
    void findsAnAbortedRead() {
        attempt(ABORTED, write(LEFT, 1));
        read(seen(LEFT, 0, 1));
        assertFinds(Kind.ABORTED_READ);
    }

    @Test
    void findsAValueThatNoClientSent() {
        read(seen(LEFT, 0, 1));
        assertFinds(Kind.ABORTED_READ);
    }

    @Test
    void findsAReadBeforeTheCommit() {
        attempt(COMMITTED, write(LEFT, 1));
        read(new Seen(LEFT, 0, 1, 0));
        assertFinds(Kind.EARLY_READ);
    }

    @Test
    void findsAWriteThatOneReaderMissed() {
        attempt(COMMITTED, write(LEFT, 1));
        read(seen(LEFT, 0, 1));
        read();
        assertFinds(Kind.LOST_WRITE);
    }

    @Test
    void findsATornTransactionOfUnknownResult() {
        attempt(UNKNOWN, write(LEFT, 1), write(RIGHT, 2));
        read(seen(LEFT, 0, 1));
        assertFinds(Kind.TORN_TRANSACTION);
    }

    @Test
    void compactionMayRemoveAnOverwrittenValue() {
        attempt(COMMITTED, write(LEFT, 1), write(TABLE, 2));
        attempt(COMMITTED, write(LEFT, 3), write(TABLE, 4));
        read(seen(LEFT, 0, 1), seen(LEFT, 2, 3), seen(TABLE, 2, 4));
        assertFinds();
    }

    @Test
    void findsAValueThatAnAbortedOneDisplaced() {
        attempt(COMMITTED, write(LEFT, 1), write(TABLE, 2));
        attempt(ABORTED, write(LEFT, 3), write(TABLE, 4));
        read(seen(LEFT, 0, 1));
        assertFinds(Kind.TORN_TRANSACTION);
    }

    @Test
    void offsetsShareTheOutcomeOfTheirTransaction() {
        sendOffset(COMMITTED, 5, 10);
        sendOffset(ABORTED, 6, 20);
        sendOffset(UNKNOWN, 7, 30);
        fetched.add(new FetchedOffsets("a", Map.of(), 5));
        fetched.add(new FetchedOffsets("a", Map.of(LEFT, 5L), LATE));
        assertFinds();
    }

    @Test
    void findsOffsetsOfAnAbortedTransaction() {
        sendOffset(ABORTED, 5, 10);
        fetched.add(new FetchedOffsets("a", Map.of(LEFT, 5L), LATE));
        assertFinds(Kind.TORN_TRANSACTION);
    }

    @Test
    void findsLostOffsets() {
        sendOffset(COMMITTED, 5, 10);
        sendOffset(COMMITTED, 6, 20);
        fetched.add(new FetchedOffsets("a", Map.of(LEFT, 5L), LATE));
        assertFinds(Kind.TORN_TRANSACTION);
    }

    @Test
    void findsAValueAtTwoOffsets() {
        attempt(COMMITTED, write(LEFT, 1));
        read(seen(LEFT, 0, 1), seen(LEFT, 1, 1));
        assertFinds(Kind.DUPLICATE);
    }

    @Test
    void findsARecordThatWasDeliveredTwice() {
        attempt(COMMITTED, write(LEFT, 1));
        read(seen(LEFT, 0, 1), seen(LEFT, 0, 1));
        assertFinds(Kind.DUPLICATE);
    }

    @Test
    void findsTransactionsThatReadFromEachOther() {
        attempts.add(new Attempt("a", 0, List.of(write(LEFT, 1)), List.of(2L), Map.of(), 1, false, COMMITTED));
        attempts.add(new Attempt("b", 0, List.of(write(LEFT, 2)), List.of(1L), Map.of(), 2, false, COMMITTED));
        assertFinds(Kind.CYCLE);
    }

    @Test
    void aChainOfReadsIsNoCycle() {
        attempts.add(new Attempt("a", 0, List.of(write(LEFT, 1)), List.of(2L, 3L), Map.of(), 3, false, COMMITTED));
        attempts.add(new Attempt("b", 0, List.of(write(LEFT, 2)), List.of(3L), Map.of(), 2, false, COMMITTED));
        attempts.add(new Attempt("c", 0, List.of(write(LEFT, 3)), List.of(), Map.of(), 1, false, COMMITTED));
        assertFinds();
    }

    @Test
    void findsTwoValuesAtOneOffset() {
        attempt(ABORTED, write(LEFT, 1));
        attempt(COMMITTED, write(LEFT, 2));
        acknowledged.put(1L, 0L);
        read(seen(LEFT, 0, 2));
        assertFinds(Kind.OFFSET_DISAGREEMENT);
    }

    @Test
    void findsAValueAwayFromItsAcknowledgedOffset() {
        attempt(COMMITTED, write(LEFT, 1));
        acknowledged.put(1L, 7L);
        read(seen(LEFT, 0, 1));
        assertFinds(Kind.OFFSET_DISAGREEMENT);
    }

    @Test
    void findsAStuckReaderAndDoesNotCallItsRecordsLost() {
        attempt(COMMITTED, write(LEFT, 1));
        readings.add(new Reading("stuck", List.of()));
        assertFinds(Kind.STUCK_READER);
    }

    @Test
    void findsACommitOfAFencedProducer() {
        attempts.add(new Attempt("a", 0, List.of(write(LEFT, 1)), List.of(), Map.of(), 1, true, UNKNOWN));
        read(seen(LEFT, 0, 1));
        assertFinds(Kind.ZOMBIE_COMMIT);
    }

    @Test
    void findsAClientThatCommittedTooLittle() {
        sendOffset(COMMITTED, 5, 10);
        sendOffset(ABORTED, 6, 20);
        commitsMin.put("a", 2);
        assertFinds(Kind.TOO_FEW_COMMITS);
    }

    @Test
    void findsAClientThatCommittedNoOffsets() {
        attempt(COMMITTED, write(LEFT, 1));
        commitsMin.put("a", 1);
        assertFinds(Kind.TOO_FEW_COMMITS);
    }

    private void attempt(Result result, Write... writes) {
        attempts.add(new Attempt("a", attempts.size(), List.of(writes), List.of(), Map.of(), 1, false, result));
    }

    private void sendOffset(Result result, long offset, long time) {
        attempts.add(
                new Attempt("a", attempts.size(), List.of(), List.of(), Map.of(LEFT, offset), time, false, result));
    }

    private static Write write(TopicPartition partition, long value) {
        return new Write(partition, "key", value);
    }

    private static Seen seen(TopicPartition partition, long offset, long value) {
        return new Seen(partition, offset, value, LATE);
    }

    /** Adds a reader that gets these records, and then the last record of each partition. */
    private void read(Seen... records) {
        List<Seen> all = new ArrayList<>(List.of(records));
        all.addAll(List.of(seen(LEFT, END, -1), seen(RIGHT, END, -2), seen(TABLE, END, -3)));
        readings.add(new Reading("reader " + readings.size(), all));
    }

    private void assertFinds(Kind... kinds) {
        for (Write last : List.of(write(LEFT, -1), write(RIGHT, -2), new Write(TABLE, "end", -3))) {
            attempts.add(new Attempt("end", attempts.size(), List.of(last), List.of(), Map.of(), 1, false, COMMITTED));
        }
        Map<TopicPartition, Long> ends = Map.of(LEFT, END, RIGHT, END, TABLE, END);
        History history = new History(attempts, acknowledged, readings, fetched, ends, Set.of(TABLE.topic()));

        assertThat(HistoryChecker.check(history, commitsMin).stream()
                        .map(Anomaly::kind)
                        .distinct())
                .containsExactly(kinds);
    }
}
