package io.lograft.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TableWorkerMemoryBudgetTest {
    private final TableWorkerMemoryBudget budget = new TableWorkerMemoryBudget(80 << 20);

    @Test
    void allConsumersShareOneBoundThatOnlyATurnMayExceed() {
        TableWorkerMemoryBudget.FetchMemory first = budget.fetchMemory(false);
        TableWorkerMemoryBudget.FetchMemory second = budget.fetchMemory(false);
        TableWorkerMemoryBudget.FetchMemory inTurn = budget.fetchMemory(true);
        assertThat(first.tryTake(10 << 20)).isTrue();
        assertThat(second.tryTake(1)).isFalse();
        assertThat(second.wasRefused()).isTrue();
        assertThat(inTurn.tryTake(20 << 20)).isTrue();

        inTurn.close();
        first.close();
        first.release(10 << 20);

        assertThat(second.tryTake(10 << 20)).isTrue();
        assertThat(second.tryTake(1)).isFalse();
    }

    @Test
    void recordsBeyondTheirLimitLeaveLessForBatches() {
        budget.hold(26 << 20);

        assertThat(budget.fetchMemory(false).tryTake(1)).isFalse();
    }
}
