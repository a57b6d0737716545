package io.lograft.broker.transport;

import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.budget.Pool;
import io.lograft.broker.budget.Tenant;
import io.lograft.client.transport.LinkWindows;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits the memory by which HTTP/2 flow-control windows may grow, for streams that the broker may leave unread.
 * Thread-safe.
 */
final class WindowMemory {
    private static final Tenant RELAYS = new Tenant("relayed streams");

    private final Pool pool = new Pool(MemoryUse.GROWN_WINDOWS.bytesOfThisProcess());

    /** Returns the account for one connection's requests. Its tenant is looked up when a window first grows. */
    LinkWindows.Memory ofConnection(Supplier<Tenant> tenant) {
        return new Leased(tenant);
    }

    /**
     * Returns the account for the responses of relayed calls. HTTP/2 does not report when the rest of an ended stream
     * is read, so that stays charged until no relayed stream is waiting for its client.
     */
    LinkWindows.Memory ofRelays(Pool waitingStreams, ScheduledExecutorService timers) {
        return new Leased(() -> RELAYS) {
            @Override
            public void releaseUnread(long bytes) {
                if (waitingStreams.held() == 0) {
                    release(bytes);
                } else {
                    timers.schedule(() -> releaseUnread(bytes), RelayWindow.GRACE_MS, TimeUnit.MILLISECONDS);
                }
            }
        };
    }

    /** Has a lease only while it holds something, so it needs no closing. */
    private class Leased implements LinkWindows.Memory {
        private final Supplier<Tenant> tenant;
        private Pool.Lease lease;
        private long heldBytes;

        private Leased(Supplier<Tenant> tenant) {
            this.tenant = tenant;
        }

        @Override
        public synchronized boolean tryTake(long bytes) {
            if (heldBytes == 0) {
                lease = pool.lease(tenant.get());
            }
            boolean isTaken = lease.tryTake(bytes);
            count(isTaken ? bytes : 0);
            return isTaken;
        }

        @Override
        public synchronized void release(long bytes) {
            lease.release(bytes);
            count(-bytes);
        }

        private void count(long change) {
            heldBytes += change;
            if (heldBytes == 0) {
                lease.close();
            }
        }
    }
}
