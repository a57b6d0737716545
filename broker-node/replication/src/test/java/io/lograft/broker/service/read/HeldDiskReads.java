package io.lograft.broker.service.read;

import io.lograft.broker.budget.TenantByteBudget;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.replica.runtime.DiskReadTimeoutGuard;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The threads of a disk for consumers. They read at once, or after {@link #hold} when the test says so. */
public final class HeldDiskReads {
    private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();
    private final AtomicLong nowNs = new AtomicLong();
    private final DiskReadTimeoutGuard guard = new DiskReadTimeoutGuard(
            this::execute, Runnable::run, new TenantByteBudget(TenantFairSharePool.sizeForShare(16 << 20)), nowNs::get);
    private volatile boolean isHolding;

    private void execute(Runnable read) {
        if (isHolding) {
            held.add(read);
        } else {
            read.run();
        }
    }

    public DiskReadTimeoutGuard guard() {
        return guard;
    }

    public void hold() {
        isHolding = true;
    }

    public int heldCount() {
        return held.size();
    }

    public void runOne() {
        held.remove().run();
    }

    /** Runs the steps while another reader's read has been hanging for an hour. */
    public void whileSilent(Runnable steps) {
        guard.startAndWait(() -> {
                    nowNs.addAndGet(TimeUnit.HOURS.toNanos(1));
                    steps.run();
                })
                .join();
    }
}
