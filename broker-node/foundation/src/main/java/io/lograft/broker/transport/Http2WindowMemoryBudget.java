package io.lograft.broker.transport;

import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.client.transport.Http2WindowTuner;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits the total growth of a broker's HTTP/2 flow-control windows. A larger window lets the peer send more data,
 * which occupies memory while the broker is not reading that stream. Thread-safe.
 */
final class Http2WindowMemoryBudget {
    private static final Tenant RELAYS = new Tenant("relayed streams");

    private final TenantFairSharePool pool =
            new TenantFairSharePool(MemoryPlan.ofThisProcess().bytes(MemoryBudgetCategory.GROWN_WINDOWS));

    long heldBytes() {
        return pool.held();
    }

    /** Returns the account for one connection's requests. Its tenant is looked up when a window first grows. */
    Http2WindowTuner.Memory ofConnection(Supplier<Tenant> tenant) {
        return new Leased(tenant);
    }

    /**
     * Returns the account for the responses of relayed calls. HTTP/2 does not report when the rest of an ended stream
     * is read, so that stays charged until no relayed stream is waiting for its client.
     */
    Http2WindowTuner.Memory ofRelays(TenantFairSharePool waitingStreams, ScheduledExecutorService timers) {
        return new Leased(() -> RELAYS) {
            @Override
            public void releaseUnread(long bytes) {
                if (waitingStreams.held() == 0) {
                    release(bytes);
                } else {
                    timers.schedule(
                            () -> releaseUnread(bytes), RelayedStreamMemoryLimiter.GRACE_MS, TimeUnit.MILLISECONDS);
                }
            }
        };
    }

    /** Has a lease only while it holds something, so it needs no closing. */
    private class Leased implements Http2WindowTuner.Memory {
        private final Supplier<Tenant> tenant;
        private TenantFairSharePool.Lease lease;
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
