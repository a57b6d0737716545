package io.lograft.broker.access;

import io.lograft.access.Quota;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Delays the requests of one connection or gRPC call while the client's quota is exceeded.
 *
 * <p>A delayed request counts against a memory budget that all clients of the broker share. If the budget is exhausted,
 * the request is served at once ("on credit"), and the caller must instead stop reading from the client until the
 * client is within its quota again. A delay is split into short steps, so that a raised quota takes effect at once.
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

    /**
     * Returns true if a request was served despite an exceeded quota, and that debt is not paid yet. Any thread may
     * call it.
     */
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
