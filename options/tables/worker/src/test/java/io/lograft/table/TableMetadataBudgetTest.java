package io.lograft.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TableMetadataBudgetTest {
    @Test
    void smallTablesShareTheBudgetAndAHugeOneIsLoadedAlone() throws InterruptedException {
        TableMetadataBudget budget = new TableMetadataBudget(24 << 20);
        TableMetadataBudget.Lease first = budget.acquire(1 << 20);
        TableMetadataBudget.Lease second = budget.tryAcquire(1 << 20).orElseThrow();
        assertThat(budget.tryAcquire(1)).isEmpty();

        first.release();
        assertThat(budget.tryAcquire(1L << 40)).isEmpty();
        second.release();
        assertThat(budget.tryAcquire(1L << 40)).isPresent();
        assertThat(budget.tryAcquire(1)).isEmpty();
    }
}
