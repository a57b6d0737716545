package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.ProducerStateBudget;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import io.lograft.record.SentSequences;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProducerStateLimiterTest {
    private static final long STEADY = 1_000_000;
    private final FaultyFileStore store = new FaultyFileStore();
    private final ProducerStateBudget budget =
            new ProducerStateBudget(1_000, Duration.ofSeconds(10), 2_000_000, HeapAccount.NONE);
    private final LogConfig config = LogConfig.DEFAULTS.withProducerBudget(budget);
    private LogHarness harness;

    @Test
    void onlyProducersWithoutAPromiseAreForgottenEarly() throws IOException {
        harness = LogHarness.created(store, config);
        long named = NamedProducerId.of("importer");
        long temporary = NamedProducerId.of("script");
        append(named, 1, 0);
        harness.append(
                Batches.ofProducer(temporary, NamedProducerId.epochOf(NamedProducerId.TEMPORARY_FROM), 1, "x"), 1, 0);
        for (int id = 0; id < 1_000; id++) {
            append(id, 0, id);
        }
        append(0, 1, 5_000);

        harness.log.expireProducers(10_500);

        assertThat(LongStream.of(named, temporary, 0, 1, 499, 500).filter(this::knows))
                .containsExactly(named, 0L, 500L);
        assertThat(budget.states()).isEqualTo(502);
    }

    @Test
    void skippedSequencesUseOnlyTheRoomThatTheStatesLeave() throws IOException {
        harness = LogHarness.created(store, config);
        long relay = skipSequence2("relay");
        assertThat(isRefused(relay, 2)).isTrue();

        for (int id = 0; id < 997; id++) {
            append(id, 0, 0);
        }
        harness.log.expireProducers(0);
        assertThat(isRefused(relay, 2)).isTrue();

        append(997, 0, 0);
        harness.log.expireProducers(0);
        assertThat(isRefused(relay, 2)).isFalse();
        assertThat(isRefused(skipSequence2("another"), 2)).isFalse();
        assertThat(budget.states()).isEqualTo(1_000);
        assertThat(budget.hasRoomForGapLists()).isTrue();
    }

    @Test
    void skippedSequencesLeaveTheBudgetWithTheirProducers() throws IOException {
        harness = LogHarness.created(store, config);
        for (int i = 0; i < 300; i++) {
            skipSequence2("old " + i);
        }
        harness.log.expireProducers(Duration.ofDays(2).toMillis());

        long first = skipSequence2("first");
        for (int i = 0; i < 300; i++) {
            skipSequence2("new " + i);
        }

        assertThat(isRefused(first, 2)).isTrue();
    }

    private long skipSequence2(String name) throws IOException {
        long id = NamedProducerId.of(name);
        for (int sequence : new int[] {1, 3, 4, 5, 6, 7}) {
            append(id, sequence, 0);
        }
        return id;
    }

    private boolean isRefused(long id, int sequence) {
        BatchHeader batch = BatchHeader.read(Batches.ofProducer(id, 0, sequence, "x"), 0);
        return harness.log.checkSequence(batch, SentSequences.NONE, 0) instanceof SequenceCheckResult.Refused;
    }

    @Test
    void aCrashBringsBackFewOfTheForgottenProducers() throws IOException {
        harness = LogHarness.created(store, config);
        for (int id = 0; id < 5_000; id++) {
            append(id, 0, id * 1_000L);
            harness.log.expireProducers(id * 1_000L);
        }
        harness.flush();
        harness.abandon();
        assertThat(budget.states()).isZero();

        harness.open(5_000_000);

        assertThat(budget.states()).isBetween(500L, 999L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLogWithFarTooManyOpensWithItsNewest(boolean isClean) throws IOException {
        harness = LogHarness.created(store, LogConfig.DEFAULTS);
        for (int id = 0; id < 5_000; id++) {
            append(id, 0, 0);
            if (id % 100 == 0) {
                append(STEADY, id / 100, 0);
            }
        }
        harness.flush();
        if (isClean) {
            harness.closeCleanly(harness.log.logEndOffset());
        } else {
            harness.abandon();
        }

        harness = new LogHarness(store, config);
        harness.open(0);

        assertThat(budget.states()).isBetween(1_400L, 1_600L);
        assertThat(LongStream.range(3_700, 5_000)).allMatch(this::knows);
        assertThat(harness.log.checkSequence(
                        BatchHeader.read(Batches.ofProducer(STEADY, 0, 45, "x"), 0), SentSequences.NONE, 0))
                .isInstanceOf(SequenceCheckResult.Duplicate.class);
        assertThat(budget.refusals().of(OverloadLimitName.PRODUCER_OVERFLOW)).isPositive();
    }

    @Test
    void aTruncationOfAFullLogLosesNoOtherProducer() throws IOException {
        harness = LogHarness.created(store, config);
        for (int id = 0; id < 1_200; id++) {
            append(id, 0, 0);
        }
        harness.log.truncateTo(1_100, 0);
        assertThat(budget.states()).isEqualTo(1_100);
    }

    @Test
    void namesAreDroppedOnlyIfTheyAloneWouldFillTheHeap() throws IOException {
        harness = LogHarness.created(store, config);
        long[] names = LongStream.range(0, 3_000)
                .map(number -> NamedProducerId.of("name-" + number))
                .toArray();
        for (int id = 0; id < 2_400; id++) {
            append(names[id], 1, 0);
            append(id, 0, 0);
        }
        assertThat(LongStream.of(names).limit(2_400)).allMatch(this::knows);

        append(STEADY, 0, 0);
        for (int id = 2_400; id < names.length; id++) {
            append(names[id], 1, 0);
        }
        harness.log.expireProducers(0);
        assertThat(budget.states()).isBetween(2_500L, 2_750L);
        assertThat(knows(STEADY)).isTrue();
    }

    private void append(long id, int sequence, long nowMs) throws IOException {
        harness.append(Batches.ofProducer(id, 0, sequence, "x"), 1, nowMs);
    }

    private boolean knows(long id) {
        return harness.log.lastOf(id).isPresent();
    }
}
