package io.lograft.broker.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.broker.usage.UnservedRequestTracker.Request;
import io.lograft.broker.usage.UnservedRequestTracker.Unserved;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnservedRequestTrackerTest {
    private static final Flow WRITES = Flow.withoutOffset(Problem.WRITES_FAILING, "writes");
    private static final Failure FULL = new Failure(ErrorCode.DISK_FULL, "no room");

    private long nowMs;
    private final UnservedRequestTracker tracker = new UnservedRequestTracker(() -> nowMs);

    private static Flow reads(long offset) {
        return new Flow(Problem.READS_FAILING, "reads", offset);
    }

    private void failFor(Flow flow, int seconds) {
        for (int second = 0; second <= seconds; second++) {
            nowMs += 1_000;
            tracker.begin(flow).refused(FULL);
        }
    }

    @Test
    void failuresLastUntilTheirFlowSucceeds() {
        failFor(reads(7), 20);
        tracker.served(reads(900));
        assertThat(tracker.unserved()).containsExactly(new Unserved(reads(7), 20_000, "DISK_FULL: no room"));

        tracker.begin(reads(7)).served();
        assertThat(tracker.unserved()).isEmpty();
    }

    @Test
    void failuresThatAreNotRepeatedNeitherGrowNorStay() {
        failFor(WRITES, 3);
        nowMs += UnservedRequestTracker.FORGET_MS;
        assertThat(tracker.unserved()).extracting(Unserved::durationMs).containsExactly(3_000L);
        nowMs++;
        assertThat(tracker.unserved()).isEmpty();
    }

    @Test
    void aLaterFailureBeginsAgainEvenIfNothingHasLookedMeanwhile() {
        failFor(WRITES, 30);
        nowMs += UnservedRequestTracker.FORGET_MS;
        failFor(WRITES, 0);
        assertThat(tracker.unserved()).extracting(Unserved::durationMs).containsExactly(0L);
    }

    @Test
    void aLostObjectIsRememberedForLonger() {
        tracker.failed(new Flow(Problem.REMOTE_OBJECT_LOST, "reads", 0), "no such key");
        nowMs += UnservedRequestTracker.FORGET_LOSS_MS;
        assertThat(tracker.unserved()).hasSize(1);
        nowMs++;
        assertThat(tracker.unserved()).isEmpty();
    }

    @Test
    void aRequestThatWaitsIsNotHiddenByOthersThatSucceed() {
        Request stuck = tracker.begin(WRITES);
        nowMs += 16_000;
        tracker.begin(WRITES).served();
        assertThat(tracker.unserved()).containsExactly(new Unserved(WRITES, 16_000, ""));

        stuck.served();
        assertThat(tracker.unserved()).isEmpty();
    }

    @Test
    void retriesThatTimeOutAddUp() {
        Request first = tracker.begin(WRITES);
        nowMs += 12_000;
        first.refused(FULL);
        Request second = tracker.begin(WRITES);
        nowMs += 12_000;
        assertThat(tracker.unserved()).containsExactly(new Unserved(WRITES, 24_000, "DISK_FULL: no room"));

        second.abandoned();
        assertThat(tracker.unserved()).containsExactly(new Unserved(WRITES, 24_000, "DISK_FULL: no room"));
    }

    @Test
    void aClientsOwnMistakesNeitherCountNorEndFailures() {
        List<Failure> mistakes = List.of(
                new Failure(ErrorCode.INVALID_REQUEST, ""),
                new Failure(ErrorCode.CORRUPT_BATCH, ""),
                new Failure(ErrorCode.UNKNOWN_TOPIC, ""),
                new Failure(ErrorCode.NOT_LEADER, ""),
                new Failure(ErrorCode.OFFSET_OUT_OF_RANGE, ""),
                new Failure(ErrorCode.TOPIC_AUTHORIZATION_FAILED, ""),
                OverloadLimitName.OPEN_CALLS.failure("too many calls"));
        mistakes.forEach(mistake -> tracker.begin(WRITES).refused(mistake));
        assertThat(tracker.unserved()).isEmpty();

        failFor(WRITES, 5);
        mistakes.forEach(mistake -> tracker.begin(WRITES).refused(mistake));
        assertThat(tracker.unserved()).extracting(Unserved::durationMs).containsExactly(5_000L);
    }

    @Test
    void theNumberOfTrackedRequestsIsBounded() {
        for (int offset = 0; offset < 1_000; offset++) {
            tracker.refused(reads(offset), FULL);
        }
        tracker.refused(WRITES, FULL);
        assertThat(tracker.unserved()).hasSize(UnservedRequestTracker.FAILING_FLOWS_OF_KIND_MAX + 1);

        tracker.begin(WRITES);
        nowMs += UnservedRequestTracker.WAIT_MS_MAX + 1;
        assertThat(tracker.unserved()).isEmpty();
    }
}
