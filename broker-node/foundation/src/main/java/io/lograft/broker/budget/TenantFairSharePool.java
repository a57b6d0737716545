package io.lograft.broker.budget;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * A pool of bytes or slots that tenants share, and that no tenant can exhaust.
 *
 * <p>A tenant may hold at most three times what remains free. So a single tenant gets three quarters, the next one
 * three quarters of the rest, and a small tenant still finds room while others take all they can. Tenants need not be
 * known in advance.
 *
 * <p>A fixed share would waste memory when there is one tenant, and promise too much when there are many.
 *
 * <p>Thread-safe.
 */
public final class TenantFairSharePool {
    private static final int HELD_PER_FREE = 3;

    private static final class Account {
        private final AtomicLong held = new AtomicLong();
        /** Changed only within the map's {@code compute}. */
        private int leases;
    }

    private volatile long size;
    private final HeapAccount heap;
    private final AtomicLong held = new AtomicLong();
    private final Map<Tenant, Account> accounts = new ConcurrentHashMap<>();

    /** Creates a pool of slots, or of bytes outside the heap. */
    public TenantFairSharePool(long size) {
        this(size, HeapAccount.NONE);
    }

    TenantFairSharePool(long size, HeapAccount heap) {
        this.size = size;
        this.heap = heap;
        heap.count(held::get);
    }

    /** Creates the smallest pool in which a single tenant can get this share. */
    public static TenantFairSharePool withShare(long share) {
        return new TenantFairSharePool(sizeForShare(share));
    }

    /** Gives the pool the size that {@link #withShare} would. Leases keep what they hold beyond it. */
    public void resizeToShare(long share) {
        size = sizeForShare(share);
    }

    /** Returns the size of the smallest pool or budget in which a single tenant can get this share. */
    public static long sizeForShare(long share) {
        return share + Math.ceilDiv(share, HELD_PER_FREE);
    }

    /** Returns the share of a tenant that has the pool to itself. */
    public long shareMax() {
        return shareOf(size);
    }

    /** Returns the share of a tenant that has a pool or budget of this size to itself. */
    public static long shareOf(long size) {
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

    private boolean allows(long ofTenant, long more) {
        return isWithinShare(ofTenant + more, size - held.get() - more) && heap.hasRoom(more, ofTenant);
    }

    /**
     * The part of its tenant's share that one connection or call holds. A closed lease counts nothing and rejects
     * nothing.
     */
    public final class Lease implements AutoCloseable {
        private Tenant tenant;
        /** Null once the lease is closed. */
        private volatile Account account;

        private long amount;
        /** Null unless the lease was diverted. */
        private LongConsumer divertedTo;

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
            } else if (divertedTo != null && more != 0) {
                divertedTo.accept(more);
            }
        }

        public void release(long less) {
            if (less > 0) {
                take(-less);
            }
        }

        /**
         * Returns true if the tenant could take {@code more} from the pool now, in addition to what it holds. Takes no
         * lock.
         */
        public boolean hasRoom(long more) {
            Account own = account;
            return own == null || allows(own.held.get(), more);
        }

        public synchronized long amount() {
            return amount;
        }

        /** Returns the total of all the tenant's leases. Takes no lock. */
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

        /**
         * Detaches the lease from the pool. Its amount and all later changes are reported to the counter, and never
         * rejected.
         */
        public synchronized void divertTo(LongConsumer counter) {
            if (account != null) {
                long moved = amount;
                close();
                divertedTo = counter;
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
