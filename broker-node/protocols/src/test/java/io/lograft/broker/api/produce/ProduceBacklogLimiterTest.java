package io.lograft.broker.api.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.concurrent.FifoByteBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProduceBacklogLimiterTest {
    private final List<String> outcomes = new ArrayList<>();

    private final ProduceBacklogLimiter.Request request = new ProduceBacklogLimiter.Request() {
        @Override
        public void admitted(FifoByteBudget budget) {
            outcomes.add("admitted");
        }

        @Override
        public void admittedLater(FifoByteBudget budget) {
            outcomes.add("admitted later");
        }

        @Override
        public void refused() {
            outcomes.add("refused");
        }
    };

    @Test
    void aFullHeapAdmitsSmallStreamsUpToTheirOwnBudget() {
        HeapBudget heap = new HeapBudget(MemoryPlan.ofHeap(256 << 20));
        heap.account(MemoryBudgetCategory.READING).count(() -> 256 << 20);
        ProduceBacklogLimiter limiter = new ProduceBacklogLimiter(128 << 10, heap);

        limiter.enter(100_000, 100_000, request);
        limiter.enter(60_000, 60_000, request);
        limiter.enter(10_000, 10_000, request);

        assertThat(outcomes).containsExactly("refused", "admitted", "refused");
    }
}
