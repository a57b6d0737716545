package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.Tenant;
import org.junit.jupiter.api.Test;

final class EmbeddedConsumerMemoryBudgetTest {
    @Test
    void aFullHeapAsksForThePrefetchBackAndLowersTheLargestBatch() {
        BrokerResourcePools pools = BrokerResourcePools.ofHeap(256 << 20);
        try (EmbeddedConsumerMemoryBudget.ConsumerMemory memory =
                new EmbeddedConsumerMemoryBudget(pools).open(Tenant.at("far"))) {
            assertThat(memory.tryTake(1 << 20)).isTrue();
            assertThat(memory.isNeededByOthers()).isFalse();
            assertThat(memory.bytesMax()).isGreaterThan(64 << 20);

            pools.heap().account(MemoryBudgetCategory.GROUPS).count(() -> 256 << 20);
            pools.heap().tick(MemoryPlan.allFeatures());

            assertThat(memory.isNeededByOthers()).isTrue();
            memory.release(1 << 20);
            assertThat(memory.tryTake(memory.bytesMax() + 100)).isFalse();
            assertThat(memory.tryTake(memory.bytesMax())).isTrue();
        }
    }

    @Test
    void thePrefetchFollowsTheClientsCreditWhileItsUserHasRoom() {
        try (EmbeddedConsumerMemoryBudget.ConsumerMemory memory =
                new EmbeddedConsumerMemoryBudget(BrokerResourcePools.ofThisProcess()).open(Tenant.at("far"))) {
            memory.reportCredit(500_000);
            memory.reportCredit(0);
            assertThat(memory.prefetchBytes(100_000)).isEqualTo(500_000);

            memory.reportCredit(Long.MAX_VALUE);
            assertThat(memory.prefetchBytes(100_000)).isEqualTo(memory.prefetchBytesMax());

            assertThat(memory.tryTake(memory.bytesMax() * 3 / 4)).isTrue();
            assertThat(memory.prefetchBytes(100_000)).isEqualTo(100_000);
        }
    }
}
