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
public final class QuotaHold {
    private final Alarm alarm;
    private final BooleanSupplier isOpen;
    private final Runnable resumption;
    private final AtomicBoolean isAlarmSet = new AtomicBoolean();
    /** The owner of the memory that the waiting request holds. Null while none waits. */
    private Gatekeeper host;

    private int heldBytes;
    /** Null unless a request was served on credit and is not paid for yet. */
    private volatile Debt debt;

    /** Runs a task after a delay. */
    public interface Alarm {
        void after(long delayMs, Runnable task);
    }

    private record Debt(Caller caller, Quota.Kind kind) {}

    /**
     * Creates a throttle that runs {@code resumption} after each step of a wait, so that the caller can check again. No
     * step is scheduled once the client has disconnected.
     */
    public QuotaHold(Alarm alarm, BooleanSupplier isOpen, Runnable resumption) {
        this.alarm = alarm;
        this.isOpen = isOpen;
        this.resumption = resumption;
    }

    /** Returns whether the quota is exceeded. If so, schedules the resumption. */
    public boolean isHeldBack(Caller caller, Quota.Kind kind) {
        long waitMs = Math.min(caller.delayMs(kind), Gatekeeper.LOOK_MS);
        if (waitMs > 0 && isOpen.getAsBoolean() && isAlarmSet.compareAndSet(false, true)) {
            caller.throttled(waitMs);
            alarm.after(waitMs, () -> {
                isAlarmSet.set(false);
                resumption.run();
            });
        }
        return waitMs > 0;
    }

    /**
     * Reserves memory for a throttled request. Returns true if it can wait, and false if it must be served on credit.
     */
    public boolean waits(Caller caller, Quota.Kind kind, int bytes) {
        if (host == null && caller.gatekeeper().heldBytes().tryAcquire(bytes)) {
            host = caller.gatekeeper();
            heldBytes = bytes;
        }
        if (host == null && debt == null) {
            debt = new Debt(caller, kind);
        }
        return host != null;
    }

    /** Releases the memory when the request stops waiting or its client disconnects. */
    public void releaseRoom() {
        if (host != null) {
            host.heldBytes().release(heldBytes);
            host = null;
        }
    }

    /** True from a request that is served on credit until its debt is settled. Any thread. */
    public boolean isOnCredit() {
        return debt != null;
    }

    /** Ends the credit if it is paid for. Otherwise returns false, and the front is resumed after the next step. */
    public boolean settle() {
        Debt owed = debt;
        if (owed != null && isHeldBack(owed.caller(), owed.kind())) {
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
