package io.lograft.broker.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GatheringTest {
    private static final int BULK = Gathering.BULK_BYTES_MIN;
    private static final int DEEP = Gathering.GROUP_COUNT_MIN;
    private static final int WAIT_MS_MAX = 50;

    private boolean areCoresBusy = true;
    private Gathering gathering = new Gathering(WAIT_MS_MAX, () -> areCoresBusy);

    @BeforeEach
    void answersAreSlow() {
        answersTake(200);
    }

    private void answersTake(int ms) {
        for (int i = 0; i < 100; i++) {
            gathering.answered(ms);
        }
    }

    private int heldAfter(int bytes, int unansweredCount) {
        gathering.produceArrived(bytes, unansweredCount);
        return gathering.heldCount();
    }

    @Test
    void nothingWaitsOnAMachineWithTimeToSpare() {
        areCoresBusy = false;
        assertThat(heldAfter(BULK, DEEP)).isZero();
        areCoresBusy = true;
        assertThat(heldAfter(BULK, DEEP)).isOne();
    }

    @Test
    void aProducerThatCouldNotFillAGroupNeverWaits() {
        for (int unanswered = 1; unanswered < DEEP; unanswered++) {
            assertThat(heldAfter(BULK, unanswered)).isZero();
        }
    }

    @Test
    void aSmallRequestJoinsAGroupButBeginsNone() {
        assertThat(heldAfter(BULK - 1, DEEP)).isZero();
        assertThat(heldAfter(BULK, 1)).as("small ones show nothing").isZero();
        assertThat(heldAfter(BULK, DEEP)).isOne();
        assertThat(heldAfter(1, 2)).isEqualTo(2);
        assertThat(heldAfter(1, 3)).isEqualTo(3);
        assertThat(heldAfter(1, 4)).isZero();
        assertThat(heldAfter(1, 5)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"4, 4", "5, 5", "100, 5"})
    void aGroupIsAsLargeAsTheProducerHasShownThatItCanFill(int unansweredCount, int groupCount) {
        assertThat(requestsUntilTheGroupBegins(unansweredCount)).isEqualTo(groupCount);
        assertThat(requestsUntilTheGroupBegins(1)).as("the next group").isEqualTo(groupCount);
    }

    /** Else a producer that has gone from five threads to four would wait in vain for every group. */
    @Test
    void aVainWaitMakesTheNextGroupSmall() {
        assertThat(heldAfter(BULK, Gathering.GROUP_COUNT_MAX)).isOne();
        gathering.timedOut();
        assertThat(requestsUntilTheGroupBegins(1)).isEqualTo(Gathering.GROUP_COUNT_MIN);
    }

    /** The first comes with so many unanswered, the others when only those of the group are. */
    private int requestsUntilTheGroupBegins(int unansweredCount) {
        int requests = 1;
        for (int held = heldAfter(BULK, unansweredCount); held > 0; held = heldAfter(BULK, held + 1)) {
            requests++;
        }
        return requests;
    }

    @Test
    void largeRequestsFillAGroupSooner() {
        assertThat(heldAfter(Gathering.GROUP_BYTES_MAX, DEEP)).isZero();
        assertThat(heldAfter(Gathering.GROUP_BYTES_MAX / 2, DEEP)).isOne();
        assertThat(heldAfter(Gathering.GROUP_BYTES_MAX / 2, DEEP)).isZero();
    }

    /** A producer that flushes often waits for such a group each time. */
    @Test
    void aGroupWaitsNoLongerThanAnswersTake() {
        assertThat(gathering.waitMs()).isEqualTo(WAIT_MS_MAX);
        answersTake(3);
        assertThat(gathering.waitMs()).isEqualTo(3);
        answersTake(0);
        assertThat(heldAfter(BULK, DEEP)).isZero();
    }

    @Test
    void aLimitOfZeroHoldsNothing() {
        gathering = new Gathering(0, () -> true);
        answersAreSlow();
        assertThat(heldAfter(BULK, DEEP)).isZero();
    }

    @Test
    void aProducerThatHasSlowedDownWaitsOnlyAFewTimes() {
        for (int miss = 0; miss < Gathering.MISSES_MAX; miss++) {
            assertThat(heldAfter(BULK, miss == 0 ? DEEP : 1)).isOne();
            gathering.timedOut();
        }
        assertThat(heldAfter(BULK, 1)).isZero();
        assertThat(heldAfter(BULK, DEEP)).isOne();
    }
}
