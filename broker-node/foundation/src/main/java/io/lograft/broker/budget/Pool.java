package io.lograft.broker.budget;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * A number of bytes or places that tenants share. A tenant may hold at most three times what it leaves free. So one
 * alone gets three quarters, the next one three quarters of the rest, and a tenant that needs little finds room while
 * others take all they can. No tenant has to be known in advance.
 *
 * <p>Safe for use by several threads.
 */
public final class Pool {
    private static final int HELD_PER_FREE = 3;

    private static final class Account {
        private final AtomicLong held = new AtomicLong();
        /** Changed only within the map's {@code compute}. */
        private int leases;
    }

    private final long size;
    private final AtomicLong held = new AtomicLong();
    private final Map<Tenant, Account> accounts = new ConcurrentHashMap<>();

    public Pool(long size) {
        this.size = size;
    }

    /** The smallest pool in which one tenant gets so much. */
    public static Pool withShare(long share) {
        return new Pool(share + Math.ceilDiv(share, HELD_PER_FREE));
    }

    /** What a tenant gets that has the pool to itself. */
    public long shareMax() {
        return shareOf(size);
    }

    static long shareOf(long size) {
        return size * HELD_PER_FREE / (HELD_PER_FREE + 1);
    }

    static boolean isWithinShare(long ofTenant, long free) {
        return ofTenant <= HELD_PER_FREE * free;
    }

    public long size() {
        return size;
    }

    public long held() {
        return held.get();
    }

    /** A lease that holds nothing yet. The caller closes it. */
    public Lease lease(Tenant tenant) {
        return new Lease(tenant);
    }

    int tenantCount() {
        return accounts.size();
    }

    private Account join(Tenant tenant) {
        return accounts.compute(tenant, (same, known) -> {
            Account account = known == null ? new Account() : known;
            account.leases++;
            return account;
        });
    }

    private void leave(Tenant tenant) {
        accounts.computeIfPresent(tenant, (same, account) -> --account.leases == 0 ? null : account);
    }

    private boolean allows(long ofTenant, long ofAll) {
        return isWithinShare(ofTenant, size - ofAll);
    }

    /** What one connection or call holds of its tenant's share. Once it is closed, it counts and refuses nothing. */
    public final class Lease implements AutoCloseable {
        private Tenant tenant;
        /** Null once the lease is closed. */
        private volatile Account account;

        private long amount;
        /** Null unless the lease was diverted. */
        private LongConsumer elsewhere;

        private Lease(Tenant tenant) {
            this.tenant = tenant;
            this.account = join(tenant);
        }

        /** Takes so much more, unless the tenant would exceed its share. */
        public synchronized boolean tryTake(long more) {
            take(more);
            if (more > 0 && !hasRoom(0)) {
                release(more);
                return false;
            }
            return true;
        }

        /** Counts memory that is in use already, whatever the share. */
        public synchronized void take(long more) {
            if (account != null) {
                amount += more;
                account.held.addAndGet(more);
                held.addAndGet(more);
            } else if (elsewhere != null && more != 0) {
                elsewhere.accept(more);
            }
        }

        public void release(long less) {
            if (less > 0) {
                take(-less);
            }
        }

        /** True if the tenant could take so much more now. Takes no lock. */
        public boolean hasRoom(long more) {
            Account own = account;
            return own == null || allows(own.held.get() + more, held.get() + more);
        }

        /** What all leases of the tenant hold. Takes no lock. */
        public long heldByTenant() {
            Account own = account;
            return own == null ? 0 : own.held.get();
        }

        /** How much more the tenant could take now. Takes no lock. */
        public long room() {
            long own = heldByTenant();
            return Math.max(0, shareOf(size - held.get() + own) - own);
        }

        /** Counts the lease for another tenant from now on. */
        public synchronized void moveTo(Tenant other) {
            if (account != null) {
                long moved = amount;
                close();
                tenant = other;
                account = join(other);
                take(moved);
            }
        }

        /** Leaves the pool. What the lease holds, and each later change, is told to the counter and never refused. */
        public synchronized void divertTo(LongConsumer counter) {
            if (account != null) {
                long moved = amount;
                close();
                elsewhere = counter;
                take(moved);
            }
        }

        /** Releases all that the lease holds. */
        @Override
        public synchronized void close() {
            if (account != null) {
                release(amount);
                account = null;
                leave(tenant);
            }
        }
    }
}
