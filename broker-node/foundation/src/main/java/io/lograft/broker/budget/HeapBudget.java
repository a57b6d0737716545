package io.lograft.broker.budget;

import io.lograft.broker.budget.MemoryBudgetCategory.Kind;
import io.lograft.broker.invariant.Check;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The common parent of the budgets for state and requests. It refuses what would take their sum beyond the heap that
 * the {@link MemoryPlan} leaves for them. It has no counter, but adds up theirs, so nothing can leak here.
 *
 * <ul>
 *   <li>It only stops the growth of those that hold much. A user who holds little is always served, and the others must
 *       leave a reserve for that.
 *   <li>State stays for long, so it must leave a part to requests. Requests keep that part even beside state that could
 *       not be refused, such as the groups that a coordinator loads.
 *   <li>Each kind of state has a small minimum, which counts as taken. So no kind locks another out.
 * </ul>
 *
 * <p>Thread-safe. Budgets that ask at the same moment can exceed the limit by one request each.
 */
public final class HeapBudget {
    /** A tenant must leave free what it holds, divided by this. */
    private static final int HELD_PER_FREE = 8;

    /** A tenant that holds at most this much of a pool is never refused. */
    private static final int LITTLE_BYTES = 32 << 10;

    /** While the heap is far from full, a tenant gets this much without the counters being added up. */
    private static final int UNCHECKED_BYTES = 2 << 20;

    private final MemoryPlan plan;
    private final Map<MemoryBudgetCategory, Account> accounts = new EnumMap<>(MemoryBudgetCategory.class);
    private final Account[] state;
    private final Account[] requests;
    private final List<Runnable> retries = new CopyOnWriteArrayList<>();
    private volatile long sharedBytes;
    private volatile long oneRequestBytesMax;

    /** Only a tick sets this. Whoever adds up the counters and finds less than half free clears it. */
    private volatile boolean isFarFromFull;

    /** Creates a budget that takes all features to be in use, until the first {@link #tick}. */
    public HeapBudget(MemoryPlan plan) {
        this.plan = plan;
        this.state = openAccounts(Kind.STATE);
        this.requests = openAccounts(Kind.REQUESTS);
        this.sharedBytes = plan.sharedBytes(MemoryPlan.allFeatures());
        this.oneRequestBytesMax = largestRequestBytes();
    }

    private Account[] openAccounts(Kind kind) {
        return MemoryPlan.categories(kind).stream()
                .map(category -> accounts.computeIfAbsent(category, Account::new))
                .toArray(Account[]::new);
    }

    public MemoryPlan plan() {
        return plan;
    }

    /** Returns the categories of state and of requests. */
    public Set<MemoryBudgetCategory> categories() {
        return Set.copyOf(accounts.keySet());
    }

    public HeapAccount account(MemoryBudgetCategory category) {
        Check.that(accounts.containsKey(category), "only state and requests count against the heap budget");
        return accounts.get(category);
    }

    /** Creates the pool of a category of requests. */
    public TenantFairSharePool pool(MemoryBudgetCategory category) {
        return new TenantFairSharePool(plan.bytes(category), account(category));
    }

    public long usedBytes(MemoryBudgetCategory category) {
        return accounts.get(category).usedBytes();
    }

    /** Returns how many requests of a category have had to wait for memory. */
    public long waitCount(MemoryBudgetCategory category) {
        return accounts.get(category).waits.get();
    }

    /** Returns what state and requests may take together now. */
    public long sharedBytes() {
        return sharedBytes;
    }

    /** Returns what state may take now. */
    long stateBytesMax() {
        return Math.min(sharedBytes - plan.requestBytesMin(), plan.stateBytesMax());
    }

    /** Sets aside the parts of these features and of no others, and lets waiting requests try again. */
    public void tick(Set<MemoryBudgetCategory> featuresInUse) {
        sharedBytes = plan.sharedBytes(featuresInUse);
        oneRequestBytesMax = largestRequestBytes();
        isFarFromFull = freeBytes() >= sharedBytes / 2;
        retries.forEach(Runnable::run);
    }

    private long freeBytes() {
        long free = bytesBesideState() - requestBytes();
        if (isFarFromFull && free < sharedBytes / 2) {
            isFarFromFull = false;
        }
        return free;
    }

    private long bytesBesideState() {
        return sharedBytes - Math.min(stateBytes(), stateBytesMax());
    }

    private long largestRequestBytes() {
        return (bytesBesideState() - plan.smallRequestReserveBytes()) / (HELD_PER_FREE + 1) * HELD_PER_FREE;
    }

    private long stateBytes() {
        long sum = 0;
        for (Account account : state) {
            sum += Math.max(account.usedBytes(), plan.stateBytesMin(account.category));
        }
        return sum;
    }

    private long requestBytes() {
        long sum = 0;
        for (Account account : requests) {
            sum += account.usedBytes();
        }
        return sum;
    }

    private final class Account implements HeapAccount {
        private final AtomicLong waits = new AtomicLong();
        private final MemoryBudgetCategory category;

        /** Replaced as a whole, so that adding up allocates nothing. */
        private volatile LongSupplier[] counters = {};

        private Account(MemoryBudgetCategory category) {
            this.category = category;
        }

        private long usedBytes() {
            long sum = 0;
            for (LongSupplier counter : counters) {
                sum += counter.getAsLong();
            }
            return sum;
        }

        @Override
        public synchronized void count(LongSupplier bytes) {
            LongSupplier[] more = Arrays.copyOf(counters, counters.length + 1);
            more[more.length - 1] = bytes;
            counters = more;
        }

        @Override
        public void countWait() {
            waits.incrementAndGet();
        }

        @Override
        public void retryWaitersWith(Runnable retry) {
            retries.add(retry);
        }

        @Override
        public boolean hasRoom(long bytes, long heldBytes) {
            long total = heldBytes + bytes;
            return total <= (isFarFromFull ? UNCHECKED_BYTES : LITTLE_BYTES)
                    || freeBytes() - bytes >= plan.smallRequestReserveBytes() + total / HELD_PER_FREE;
        }

        @Override
        public long requestBytesMax() {
            return oneRequestBytesMax;
        }

        @Override
        public boolean hasRoomToCache() {
            return isFarFromFull || freeBytes() >= plan.requestBytesMin();
        }

        @Override
        public boolean takesNewState() {
            return mayGrowLeaving(plan.sessionReserveBytes());
        }

        @Override
        public boolean takesNewSessions() {
            return mayGrowLeaving(0);
        }

        @Override
        public boolean isStateFull() {
            return isLimited() && stateBytes() + plan.sessionReserveBytes() >= stateBytesMax();
        }

        private boolean isLimited() {
            return usedBytes() >= plan.stateBytesMin(category) && !plan.isConfigured(category);
        }

        private boolean mayGrowLeaving(long reserveBytes) {
            return !isLimited()
                    || stateBytes() + reserveBytes < Math.min(stateBytesMax(), sharedBytes - requestBytes());
        }
    }
}
