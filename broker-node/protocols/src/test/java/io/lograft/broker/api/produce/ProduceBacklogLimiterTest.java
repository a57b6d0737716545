package io.lograft.broker.api.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.Tenant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProduceBacklogLimiterTest {
    private final List<String> outcomes = new ArrayList<>();

    private final List<ProduceBacklogLimiter.Admission> admissions = new ArrayList<>();

    private final ProduceBacklogLimiter.Request request = new ProduceBacklogLimiter.Request() {
        @Override
        public void admitted(ProduceBacklogLimiter.Admission admission) {
            outcomes.add("admitted");
            admissions.add(admission);
        }

        @Override
        public void admittedLater(ProduceBacklogLimiter.Admission admission) {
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

        limiter.enter(new Tenant("user"), 100_000, 100_000, request);
        limiter.enter(new Tenant("user"), 60_000, 60_000, request);
        limiter.enter(new Tenant("user"), 10_000, 10_000, request);

        assertThat(outcomes).containsExactly("refused", "admitted", "refused");
    }

    @Test
    void aTenantThatFillsTheBacklogAndItsQueueKeepsNoOtherWaiting() {
        HeapBudget heap = new HeapBudget(MemoryPlan.ofHeap(1 << 30));
        ProduceBacklogLimiter limiter = new ProduceBacklogLimiter(4 << 20, heap);
        while (!outcomes.contains("refused")) {
            limiter.enter(new Tenant("greedy"), 1 << 20, 1 << 20, request);
        }
        long waitCount = heap.waitCount(MemoryBudgetCategory.PRODUCE_APPENDED);
        assertThat(waitCount).isPositive();

        outcomes.clear();
        limiter.enter(new Tenant("other"), 1 << 20, 1 << 20, request);
        admissions.getFirst().release(1 << 20);
        admissions.getLast().release(1 << 20);

        assertThat(outcomes).containsExactly("admitted", "admitted later");
    }
}
