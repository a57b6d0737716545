package io.lograft.broker.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.Failure;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ProducerStateBudgetTest {
    private static final long DAY_MS = 86_400_000;
    private final ProducerStateBudget budget =
            new ProducerStateBudget(1_000, Duration.ofMinutes(10), 2 << 20, HeapAccount.NONE);
    private final ProducerStateBudget.Account log = budget.open();

    @Test
    void idleProducersExpireSoonerAsTheBudgetFillsButNeverWhileTheyMayRetry() {
        log.count(500);
        assertThat(budget.idleMsMax(DAY_MS)).isEqualTo(DAY_MS);
        log.count(700);
        assertThat(budget.idleMsMax(DAY_MS)).isStrictlyBetween(600_000L, DAY_MS);
        log.count(5_000);
        assertThat(budget.idleMsMax(DAY_MS)).isEqualTo(600_000);
        assertThat(budget.idleMsMax(Long.MAX_VALUE)).isEqualTo(600_000);
        assertThat(budget.idleMsMax(1_000)).isEqualTo(1_000);
    }

    @Test
    void theClientThatFillsItIsNamedAndOthersGetIn() {
        fill(ProducerStateBudget.StateRetention.WHILE_IT_RETRIES, 0);
        assertThat(budget.states()).isEqualTo(1_050);
        assertThat(refusal("scripts").orElseThrow()).contains("scripts", "'job'", "(limit max.producer.states)");
        assertThat(refusal("billing")).isEmpty();
    }

    @Test
    void aRefusalIsReportedForAMinuteOrUntilThereIsRoom() {
        assertThat(budget.isRefusing(0)).isFalse();
        fill(ProducerStateBudget.StateRetention.WHILE_IT_RETRIES, 0);
        assertThat(budget.isRefusing(59_999)).isTrue();
        assertThat(budget.isRefusing(60_000)).isFalse();
        log.count(999);
        assertThat(budget.isRefusing(0)).isFalse();
    }

    @Test
    void aDayOfNewNamesLeavesRoomForOtherProducers() {
        for (long nowMs = 0; nowMs < DAY_MS; nowMs += 600_000) {
            fill(ProducerStateBudget.StateRetention.UNTIL_EXPIRY, nowMs);
        }
        assertThat(refusal("billing")).isEmpty();
    }

    @Test
    void aFollowerThatCatchesUpCostsOtherLogsNothing() {
        log.lead();
        log.count(200);
        try (ProducerStateBudget.Account follower = budget.open()) {
            follower.count(1_400);
            assertThat(follower.isOverflowing()).isTrue();
            assertThat(log.isOverflowing()).isFalse();
            assertThat(refusal("billing")).isEmpty();
        }
        assertThat(budget.states()).isEqualTo(200);
    }

    private void fill(ProducerStateBudget.StateRetention stateRetention, long nowMs) {
        log.lead();
        while (budget.states() < 2_000
                && budget.refusal(new Tenant("scripts"), "job", stateRetention, nowMs)
                        .isEmpty()) {
            log.count((int) budget.states() + 1);
        }
    }

    private Optional<String> refusal(String user) {
        return budget.refusal(new Tenant(user), "job", ProducerStateBudget.StateRetention.WHILE_IT_RETRIES, 0)
                .map(Failure::message);
    }
}
