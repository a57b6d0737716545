package io.lograft.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The driver and each rule, with a clock that the pauses move. */
class ClientCallRetryLoopTest {
    private static final long TIMEOUT_MS = 60_000;

    private final List<Long> startsMs = new ArrayList<>();
    private final List<Long> timeoutsMs = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private long nowMs;

    /** Drives a call whose attempts fail with these codes, and then succeed. */
    private void drive(ClientRetryPolicy rule, long timeoutMs, ErrorCode... failures) {
        ClientCallRouter<String> router = retries -> {
            startsMs.add(nowMs);
            timeoutsMs.add(retries.timeoutMs());
            if (retries.count() <= failures.length) {
                nowMs += failures[retries.count() - 1] == ErrorCode.REQUEST_TIMED_OUT ? retries.timeoutMs() : 0;
                retries.fail(new Failure(failures[retries.count() - 1], "no"));
            } else {
                retries.succeed("yes");
            }
        };
        new ClientCallRetryLoop<>(router, rule, timeoutMs, new ClientCallRetryLoop.Port<>() {
                    @Override
                    public long nowMs() {
                        return nowMs;
                    }

                    @Override
                    public void schedule(Runnable task, long delayMs) {
                        nowMs += delayMs;
                        task.run();
                    }

                    @Override
                    public void ended(String answer, Failure failure, boolean wasRepeated, boolean mayBeDone) {
                        outcomes.add(
                                (failure == null ? answer : failure.code()) + (wasRepeated ? " after repeats" : ""));
                    }
                })
                .next();
    }

    @Test
    void thePausesGrowUntilAnAttemptSucceeds() {
        drive(ClientRetryPolicy.ANY_BROKER, TIMEOUT_MS, ErrorCode.BUSY, ErrorCode.UNAVAILABLE, ErrorCode.BUSY);

        assertThat(startsMs).containsExactly(0L, 20L, 60L, 140L);
        assertThat(outcomes).containsExactly("yes after repeats");
    }

    @Test
    void attemptsGrowWhileNoneIsAnsweredInTime() {
        ErrorCode late = ErrorCode.REQUEST_TIMED_OUT;
        drive(ClientRetryPolicy.ANY_BROKER, TIMEOUT_MS, late, late, late, late, late);

        assertThat(timeoutsMs).containsExactly(5_000L, 5_000L, 5_000L, 7_500L, 11_250L, 16_875L);
        assertThat(outcomes).containsExactly("yes after repeats");
    }

    @Test
    void attemptsStayShortAfterQuickFailures() {
        ErrorCode[] outage = new ErrorCode[40];
        Arrays.fill(outage, ErrorCode.UNAVAILABLE);
        drive(ClientRetryPolicy.OFFSETS, TIMEOUT_MS, outage);

        assertThat(nowMs).isGreaterThan(6_000);
        assertThat(timeoutsMs).containsOnly(3_000L);
    }

    @Test
    void noAttemptOrPauseReachesBeyondTheTime() {
        drive(ClientRetryPolicy.ANY_BROKER, 100, ErrorCode.BUSY, ErrorCode.BUSY, ErrorCode.UNAVAILABLE);

        assertThat(timeoutsMs).containsExactly(100L, 80L, 40L);
        assertThat(nowMs).isEqualTo(60);
        assertThat(outcomes).containsExactly("UNAVAILABLE after repeats");
    }

    @ParameterizedTest
    @CsvSource({
        "ANY_BROKER, UNKNOWN_TOPIC",
        "ANY_BROKER, UNKNOWN_BROKER",
        "LONG_CHANGE, REQUEST_TIMED_OUT",
        "LONG_CHANGE, OUTCOME_UNKNOWN",
        "GROUP_OPERATOR, REBALANCE_IN_PROGRESS",
        "GROUP_OPERATOR, UNKNOWN_PARTITION",
        "HELD_BY_COORDINATOR, PRODUCER_FENCED",
        "OFFSETS_IF_PRESENT, UNKNOWN_TOPIC",
        "QUEUE_CHANGE, LEASE_LOST",
        "ONCE, BUSY"
    })
    void theseAreNotRepeated(ClientRetryPolicy rule, ErrorCode code) {
        drive(rule, TIMEOUT_MS, code);

        assertThat(outcomes).containsExactly(code.name());
    }

    @ParameterizedTest
    @CsvSource({
        "ANY_BROKER, OUTCOME_UNKNOWN",
        "LONG_CHANGE, NOT_CONTROLLER",
        "GROUP_OPERATOR, UNKNOWN_BROKER",
        "HELD_BY_COORDINATOR, REBALANCE_IN_PROGRESS",
        "OFFSETS, UNKNOWN_TOPIC",
        "OFFSETS_IF_PRESENT, NOT_LEADER",
        "QUEUE_CHANGE, UNKNOWN_TOPIC"
    })
    void theseAreRepeated(ClientRetryPolicy rule, ErrorCode code) {
        drive(rule, TIMEOUT_MS, code);

        assertThat(outcomes).containsExactly("yes after repeats");
    }

    @ParameterizedTest
    @CsvSource({
        "ANY_BROKER, 5000",
        "HELD_BY_COORDINATOR, 8000",
        "OFFSETS, 3000",
        "LONG_CHANGE, 60000",
        "QUEUE_CHANGE, 60000",
        "ONCE, 60000"
    })
    void aChangeThatMustNotRunTwiceGetsAllTheTime(ClientRetryPolicy rule, long attemptMs) {
        drive(rule, TIMEOUT_MS);

        assertThat(timeoutsMs).containsExactly(attemptMs);
        assertThat(outcomes).containsExactly("yes");
    }
}
