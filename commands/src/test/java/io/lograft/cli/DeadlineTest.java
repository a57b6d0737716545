package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.member.BrokerReadiness;
import io.lograft.broker.http.StartupWaitReason;
import io.lograft.cli.local.BrokerStartupProgress;
import io.lograft.cli.local.ReadyProbe;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeadlineTest {
    private long nowNs;

    @Test
    void progressStartsTheTimeAgain() {
        Deadline deadline = new Deadline(Duration.ofNanos(60), () -> nowNs);
        nowNs = 59;
        deadline.reset();
        nowNs = 118;
        assertThat(deadline.isExpired()).isFalse();
        nowNs = 119;
        assertThat(deadline.isExpired()).isTrue();
        assertThat(deadline.remaining()).isPositive();
    }

    @Test
    void aConditionIsCheckedUntilItHoldsOrTheTimeIsOver() throws InterruptedException {
        assertThat(new Deadline(Duration.ofNanos(5), () -> nowNs).until(() -> ++nowNs == 5, 0))
                .isTrue();

        nowNs = 0;
        assertThat(new Deadline(Duration.ofNanos(5), () -> nowNs).until(() -> ++nowNs == 6, 0))
                .isFalse();
        assertThat(nowNs).isEqualTo(5);
        assertThat(Deadline.unlimited().until(() -> ++nowNs == 9, 0)).isTrue();
    }

    @Test
    void aFailureThatMayPassIsThrownOnceTheTimeIsOver() {
        assertThatThrownBy(() -> new Deadline(Duration.ZERO)
                        .retrying(
                                () -> {
                                    throw new LograftException(ErrorCode.BUSY, "attempt " + ++nowNs);
                                },
                                failed -> true))
                .hasMessage("BUSY: attempt 1");
    }

    @Test
    void anOutageIsWaitedOutButARefusalIsNot() {
        Queue<ErrorCode> answers = new ArrayDeque<>(List.of(ErrorCode.UNAVAILABLE, ErrorCode.BROKER_FENCED));
        assertThatThrownBy(() -> Deadline.retryThroughOutage(() -> {
                    throw new LograftException(answers.remove(), "no");
                }))
                .hasMessageContaining("BROKER_FENCED");
    }

    @Test
    void aStartingBrokerMakesProgressByNewStatesAndByWorkOfItsOwn() {
        BrokerStartupProgress start = new BrokerStartupProgress();
        assertThat(start.observe(
                        new ReadyProbe.Readiness(BrokerReadiness.RECOVERING, Set.of(StartupWaitReason.LOG_RECOVERY)),
                        Duration.ofSeconds(1)))
                .isTrue();
        assertThat(start.observe(
                        new ReadyProbe.Readiness(BrokerReadiness.RECOVERING, Set.of(StartupWaitReason.LOG_RECOVERY)),
                        Duration.ofMillis(1_500)))
                .isFalse();
        assertThat(start.observe(
                        new ReadyProbe.Readiness(BrokerReadiness.RECOVERING, Set.of(StartupWaitReason.LOG_RECOVERY)),
                        Duration.ofSeconds(2)))
                .isTrue();
        assertThat(start.observe(
                        new ReadyProbe.Readiness("no session with the controller", Set.of()), Duration.ofSeconds(2)))
                .isTrue();
        assertThat(start.observe(new ReadyProbe.Readiness("fenced by the controller", Set.of()), Duration.ofSeconds(2)))
                .isTrue();
        assertThat(start.observe(
                        new ReadyProbe.Readiness("no session with the controller", Set.of()), Duration.ofSeconds(90)))
                .as("it goes round in circles")
                .isFalse();
    }
}
