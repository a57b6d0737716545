package io.lograft.broker.replica.runtime;

import static io.lograft.broker.budget.MemoryBudgetCategory.DISK_READS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantByteBudget;
import io.lograft.broker.replica.runtime.DiskReadTimeoutGuard.StartedRead;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class DiskReadTimeoutGuardTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final HeapBudget heap = new HeapBudget(MemoryPlan.ofHeap(1 << 30));
    private final DiskReadTimeoutGuard guard = new DiskReadTimeoutGuard(
            Runnable::run, Runnable::run, TenantByteBudget.ignoringHeap(4 << 20, heap.account(DISK_READS)), nowNs::get);

    @Test
    void aQuickReadDoesNotMakeASlowDiskSilent() {
        assertThat(isSilentAfter(700)).isTrue();
        assertThat(isSilentAfter(0)).isFalse();

        assertThat(isSilentAfter(700)).isFalse();
    }

    @Test
    void abandonedReadsAreNeitherRunNorMeasured() {
        assertThat(isSilentAfter(700)).isTrue();
        for (int i = 0; i < 100; i++) {
            StartedRead read = guard.start(Tenant.UNKNOWN, 1, () -> true, () -> nowNs.set(-1));
            assertThat(read.tookNs()).isCompletedWithValue(0L);
            read.release().run();
        }

        assertThat(nowNs.get()).isPositive();
        assertThat(isSilentAfter(700)).isFalse();
    }

    @Test
    void theTimeoutReturnsToItsMinimumAfterAHang() {
        assertThat(isSilentAfter(3_600_000)).isTrue();
        for (int i = 0; i < 20; i++) {
            assertThat(isSilentAfter(0)).isFalse();
        }

        assertThat(isSilentAfter(500)).isTrue();
    }

    @Test
    void aTenantWaitsForItsOwnResultsWithoutHoldingUpAnother() {
        StartedRead first = guard.start(Tenant.at("busy"), 3 << 20, () -> false, () -> {});
        StartedRead second = guard.start(Tenant.at("busy"), 2 << 20, () -> false, () -> {});
        assertThat(second.tookNs()).isNotDone();
        assertThat(heap.waitCount(DISK_READS)).isOne();
        assertThat(guard.start(Tenant.at("other"), 1, () -> false, () -> {}).tookNs())
                .isDone();
        assertThat(heap.usedBytes(DISK_READS)).isEqualTo(4 << 20);

        first.release().run();

        assertThat(second.tookNs()).isDone();
        assertThat(heap.usedBytes(DISK_READS)).isEqualTo(3 << 20);
    }

    /** Runs a read that takes so long, and returns whether the disk was silent at its end. */
    private boolean isSilentAfter(long ms) {
        AtomicBoolean isSilent = new AtomicBoolean();
        guard.startAndWait(() -> {
                    nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
                    isSilent.set(guard.isSilent());
                })
                .join();
        return isSilent.get();
    }
}
