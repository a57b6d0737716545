package io.lograft.broker.transport;

import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.budget.Pool;
import io.lograft.broker.budget.Tenant;
import io.lograft.client.transport.LinkWindows;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The budget for the grown windows of streams that a broker may leave unread. Safe for use by several threads. */
final class WindowMemory {
    private static final Tenant RELAYS = new Tenant("relayed streams");

    private final Pool pool = new Pool(MemoryUse.GROWN_WINDOWS.bytesOfThisProcess());

    /** For the requests of one connection. Its tenant is asked for when a window first grows. */
    LinkWindows.Memory ofConnection(Supplier<Tenant> tenant) {
        return new Leased(tenant);
    }

    /**
     * For the responses of relayed calls. HTTP/2 does not learn when the rest of an ended stream is read, so that counts
     * until no relayed stream waits for its client.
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
