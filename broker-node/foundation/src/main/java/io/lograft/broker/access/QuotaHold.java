package io.lograft.broker.access;

import io.lograft.access.Quota;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Holds back the requests of one connection or call while a quota is used up. A request waits in a room that all clients
 * of the broker share. If it finds no room it is served on credit, and its front has to read nothing more from the
 * client until the debt is paid. Waits are short steps, so that a raised quota counts at once.
 *
 * <p>For one thread at a time, except for {@link #isOnCredit}.
 */
public final class QuotaHold {
    private final Alarm alarm;
    private final BooleanSupplier isOpen;
    private final Runnable resumption;
    private final AtomicBoolean isAlarmSet = new AtomicBoolean();
    /** Whose room the waiting request takes. Null while none waits. */
    private Gatekeeper host;

    private int heldBytes;
    /** Null while nothing is owed. */
    private volatile Debt debt;

    /** Runs a task after a delay. */
    public interface Alarm {
        void after(long delayMs, Runnable task);
    }

    private record Debt(Caller caller, Quota.Kind kind) {}

    /** The alarm runs {@code resumption} after each step, in which the front asks again. A client that left gets none. */
    public QuotaHold(Alarm alarm, BooleanSupplier isOpen, Runnable resumption) {
        this.alarm = alarm;
        this.isOpen = isOpen;
        this.resumption = resumption;
    }

    /** True if the quota is used up. The front is then resumed after the next step. */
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

    /** For a request that is held back: true if it has room to wait, false if it is to be served on credit. */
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

    /** The request waits no longer, or its client has left. */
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

    /** The front waits no longer for the debt, which still counts against the quota. */
    public void endCredit() {
        debt = null;
    }
}
