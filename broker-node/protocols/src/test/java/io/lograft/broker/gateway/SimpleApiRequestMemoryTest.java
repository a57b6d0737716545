package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SimpleApiRequestMemoryTest {
    private final BrokerResourcePools budgets = BrokerResourcePools.ofHeap(256 << 20);
    private final TenantFairSharePool pool = budgets.queuedRequests();
    private final SimpleApiRequestMemory memory = new SimpleApiRequestMemory(budgets, Tenant.at("here"));

    @Test
    void smallRecordsRarelyChangeThePoolAndAnIdleStreamHoldsNothing() {
        Set<Long> amounts = new HashSet<>();
        for (int step = -1_000; step <= 1_000; step++) {
            long bytes = 100L * (1_000 - Math.abs(step));
            assertThat(memory.tryCover(bytes)).isTrue();
            assertThat(pool.held()).isBetween(bytes, bytes + 2 * SimpleApiRequestMemory.STEP_BYTES);
            amounts.add(pool.held());
        }
        assertThat(amounts).hasSizeLessThan(20);
        assertThat(pool.held()).isZero();
    }

    @Test
    void aStreamGetsItsWholeShareAndNoMore() {
        assertThat(memory.tryCover(pool.shareMax())).isTrue();
        assertThat(memory.tryCover(pool.shareMax() + 1)).isFalse();
    }
}
