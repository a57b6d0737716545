package io.lograft.broker.access;

import io.lograft.access.Quota;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Delays the requests of one connection or gRPC call while its quota is exceeded.
 *
 * <p>A waiting request uses a memory budget that all clients of the broker share. If that is full, the request is
 * served at once "on credit", and the caller must stop reading from the client until the debt is paid. The wait is
 * split into short steps, so that a raised quota takes effect at once.
 *
 * <p>Not thread-safe, except for {@link #isOnCredit}.
 */
public final class RequestQuotaThrottle {
    private final Scheduler scheduler;
    private final BooleanSupplier isOpen;
    private final Runnable resumption;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    /** The owner of the memory that the waiting request holds. Null while none waits. */
    private BrokerAuthorizer memoryOwner;

    private int heldBytes;
    /** Null unless a request was served on credit and is not paid for yet. */
    private volatile Debt debt;

    /** Runs a task after a delay. */
    public interface Scheduler {
        void after(long delayMs, Runnable task);
    }

    private record Debt(Caller caller, Quota.Kind kind) {}

    /**
     * Creates a throttle that runs {@code resumption} after each step of a wait, so that the caller can check again. No
     * step is scheduled once the client has disconnected.
     */
    public RequestQuotaThrottle(Scheduler scheduler, BooleanSupplier isOpen, Runnable resumption) {
        this.scheduler = scheduler;
        this.isOpen = isOpen;
        this.resumption = resumption;
    }

    /** Returns whether the quota is exceeded. If so, schedules the resumption. */
    public boolean isThrottled(Caller caller, Quota.Kind kind) {
        long waitMs = Math.min(caller.delayMs(kind), BrokerAuthorizer.RECHECK_INTERVAL_MS);
        if (waitMs > 0 && isOpen.getAsBoolean() && isScheduled.compareAndSet(false, true)) {
            caller.throttled(waitMs);
            scheduler.after(waitMs, () -> {
                isScheduled.set(false);
                resumption.run();
            });
        }
        return waitMs > 0;
    }

    /**
     * Reserves memory for a throttled request. Returns true if it can wait, and false if it must be served on credit.
     */
    public boolean tryReserveMemory(Caller caller, Quota.Kind kind, int bytes) {
        if (memoryOwner == null && caller.authorizer().heldBytes().tryAcquire(bytes)) {
            memoryOwner = caller.authorizer();
            heldBytes = bytes;
        }
        if (memoryOwner == null && debt == null) {
            debt = new Debt(caller, kind);
        }
        return memoryOwner != null;
    }

    /** Releases the memory when the request stops waiting or its client disconnects. */
    public void releaseMemory() {
        if (memoryOwner != null) {
            memoryOwner.heldBytes().release(heldBytes);
            memoryOwner = null;
        }
    }

    /** True from a request that is served on credit until its debt is settled. Any thread. */
    public boolean isOnCredit() {
        return debt != null;
    }

    /** Ends the credit if it is paid for. Otherwise returns false, and the front is resumed after the next step. */
    public boolean settle() {
        Debt owed = debt;
        if (owed != null && isThrottled(owed.caller(), owed.kind())) {
            return false;
        }
        endCredit();
        return true;
    }

    /** Stops waiting for the debt, which still counts against the quota. */
    public void endCredit() {
        debt = null;
    }
}
