package io.lograft.broker.budget;

import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.model.Failure;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * Bounds the producer states of all logs of a broker. A state is what one replica remembers of one producer.
 *
 * <ol>
 *   <li>Once half of the budget is used, idle producers expire sooner the fuller it gets. All logs apply the same idle
 *       limit, so the longest idle go first.
 *   <li>When the budget or the heap is full, each tenant (a user, or an anonymous client's address) may add only a few more states,
 *       and leaders refuse its further new producers.
 *   <li>A follower, or a log that is being opened, can refuse nothing. At one and a half times the budget, the logs
 *       with the most states drop their oldest ones. The states of named producers, which deduplicate across restarts
 *       under a name that the application chose, are dropped only if they alone would fill the heap.
 * </ol>
 *
 * <p>The lists of the sequences that named producers have skipped use only the part of the budget that the states leave
 * free. A log forgets its lists when there is no such room.
 *
 * <p>Safe for use by several threads.
 */
public final class ProducerStateBudget {
    /** A budget that counts nothing, for logs outside a broker. */
    public static final ProducerStateBudget UNLIMITED =
            new ProducerStateBudget(Integer.MAX_VALUE, Duration.ZERO, 0, HeapAccount.NONE);

    /** A state takes 260 to 560 bytes, depending on its batches. This is the estimate for one with two. */
    public static final int STATE_BYTES = 360;

    /** The list of a named producer's skipped sequences takes about 630 bytes, so it counts as this many states. */
    private static final int STATES_PER_GAP_LIST = 2;

    /** With more names than this allows, a broker may not be able to start. */
    private static final int HEAP_BYTES_PER_NAME_MIN = 800;

    private static final double SHORTENING_FROM = 0.5;
    private static final double SHORTEST_FROM = 0.875;
    private static final double NAMES_UP_TO = 1.125;
    private static final double ADMITTED_UP_TO = 1.25;
    private static final double KEPT_UP_TO = 1.5;
    /** Names never take this part from the others, or a steady producer would get duplicates. */
    private static final double UNNAMED_KEPT_MIN = 0.25;
    /** A tenant may add the free reserve beyond the budget, divided by this. */
    private static final int RESERVE_PARTS = 4;

    /** While the heap takes no new state, a tenant may still add so many states within the shortest idle time. */
    private static final int STATES_OF_TENANT_IN_FULL_HEAP = 1_024;
    /** The same, once the heap's reserve for sessions is used up too. */
    private static final int STATES_OF_TENANT_MIN = 64;

    private static final int USUAL_REPLICAS = 3;
    private static final int TENANTS_MAX = 10_000;

    /** A refused client retries sooner than this. */
    private static final long REFUSAL_REPORTED_MS = 60_000;

    /** How long a new producer's state must be retained. */
    public enum StateRetention {
        WHILE_IT_RETRIES,
        UNTIL_EXPIRY
    }

    private final int statesMax;
    private final double namesMax;
    private final long idleMsMin;
    private final HeapAccount heap;
    private final LimitRejectionCounter refusals = new LimitRejectionCounter();
    private final Set<Account> accounts = ConcurrentHashMap.newKeySet();
    private final AtomicLong states = new AtomicLong();
    private final AtomicLong ledStates = new AtomicLong();
    private final AtomicLong namedStates = new AtomicLong();
    private final AtomicLong gapLists = new AtomicLong();
    private volatile long refusingUntilMs = Long.MIN_VALUE;

    // These two are guarded by this object's monitor.
    private final Map<Tenant, Integer> admittedWhileFull = new HashMap<>();
    private long admittedSinceMs;

    /** {@code idleMin} is for how long a producer may retry a batch. */
    public ProducerStateBudget(int statesMax, Duration idleMin, long heapBytes, HeapAccount heap) {
        this.namesMax = Math.max(statesMax * KEPT_UP_TO, (double) heapBytes / HEAP_BYTES_PER_NAME_MIN);
        this.statesMax = statesMax;
        this.idleMsMin = idleMin.toMillis();
        this.heap = heap;
        heap.count(() -> statesWithGapLists() * STATE_BYTES);
    }

    private long statesWithGapLists() {
        return states.get() + gapLists.get() * STATES_PER_GAP_LIST;
    }

    /** Returns false if the logs must forget the sequences that their named producers have skipped. */
    public boolean hasRoomForGapLists() {
        return statesWithGapLists() <= statesMax && !heap.isStateFull();
    }

    public int statesMax() {
        return statesMax;
    }

    public long states() {
        return states.get();
    }

    public long idleMsMin() {
        return idleMsMin;
    }

    public LimitRejectionCounter refusals() {
        return refusals;
    }

    /** Returns how long an idle producer is retained now. That is {@code expiryMs}, shortened as the budget fills. */
    public long idleMsMax(long expiryMs) {
        // Producers that fill the heap must make room as they do at their own limit.
        double fullness = heap.isStateFull() ? 1 : (double) states() / statesMax;
        double pressure = (fullness - SHORTENING_FROM) / (SHORTEST_FROM - SHORTENING_FROM);
        if (pressure <= 0 || expiryMs <= idleMsMin) {
            return expiryMs;
        }
        return Math.max(idleMsMin, (long) (expiryMs * StrictMath.pow((double) idleMsMin / expiryMs, pressure)));
    }

    /** Returns why a leader must reject a new producer of this client now, or empty if it may accept it. */
    public Optional<Failure> refusal(Tenant tenant, String clientId, StateRetention stateRetention, long nowMs) {
        // A follower can refuse no producer, so its states alone must not lock clients out.
        long counted = Math.min(states(), USUAL_REPLICAS * ledStates.get());
        long end = (long) (statesMax * (stateRetention == StateRetention.UNTIL_EXPIRY ? NAMES_UP_TO : ADMITTED_UP_TO));
        boolean hasHeap = heap.takesNewState();
        if (hasHeap && counted < statesMax) {
            return Optional.empty();
        }
        long allowed = counted < statesMax ? Long.MAX_VALUE : (end - counted) / RESERVE_PARTS;
        if (!hasHeap) {
            allowed = Math.min(allowed, heap.takesNewSessions() ? STATES_OF_TENANT_IN_FULL_HEAP : STATES_OF_TENANT_MIN);
        }
        if (takeFromReserve(tenant, allowed, nowMs)) {
            return Optional.empty();
        }
        refusingUntilMs = nowMs + REFUSAL_REPORTED_MS;
        return Optional.of(refusals.refuse(
                hasHeap ? OverloadLimitName.PRODUCER_STATES : OverloadLimitName.HEAP,
                "this broker has " + states() + " producer states, and takes no new producer of " + tenant
                        + " (client id '" + ClientUsageKey.shortened(clientId)
                        + "') until some expire; reuse producers instead of creating new ones"));
    }

    /** Returns true if the budget is full, and has refused a producer within the last minute. */
    public boolean isRefusing(long nowMs) {
        return nowMs < refusingUntilMs && (states() >= statesMax || !heap.takesNewState());
    }

    private synchronized boolean takeFromReserve(Tenant tenant, long allowed, long nowMs) {
        if (nowMs - admittedSinceMs >= idleMsMin
                || admittedWhileFull.isEmpty()
                || admittedWhileFull.size() >= TENANTS_MAX) {
            admittedWhileFull.clear();
            admittedSinceMs = nowMs;
        }
        if (admittedWhileFull.getOrDefault(tenant, 0) >= allowed) {
            return false;
        }
        admittedWhileFull.merge(tenant, 1, Integer::sum);
        return true;
    }

    /** An account without states. The caller closes it. */
    public Account open() {
        Account account = new Account();
        if (statesMax < Integer.MAX_VALUE) {
            accounts.add(account);
        }
        return account;
    }

    /** The states of one log. For one thread at a time. Once it is closed, it counts nothing. */
    public final class Account implements AutoCloseable {
        private volatile int count;
        private volatile int namedCount;
        private int gapListCount;
        private boolean isLed;

        public void count(int now) {
            if (now != count && accounts.contains(this)) {
                states.addAndGet(now - count);
                ledStates.addAndGet(isLed ? now - count : 0);
                count = now;
            }
        }

        /** Sets how many of the counted states belong to named producers. */
        public void countNamed(int now) {
            if (now != namedCount && accounts.contains(this)) {
                namedStates.addAndGet(now - namedCount);
                namedCount = now;
            }
        }

        /** Sets for how many named producers the log keeps a list of skipped sequences. */
        public void countGapLists(int now) {
            if (now != gapListCount && accounts.contains(this)) {
                gapLists.addAndGet(now - gapListCount);
                gapListCount = now;
            }
        }

        public void lead() {
            ledStates.addAndGet(isLed ? 0 : count);
            isLed = true;
        }

        public void follow() {
            ledStates.addAndGet(isLed ? -count : 0);
            isLed = false;
        }

        /**
         * Returns whether this log must evict the states of ordinary (unnamed) producers to keep the broker within its
         * budget.
         */
        public boolean isOverflowing() {
            long named = namedStates.get();
            double keptMax = Math.max(statesMax * KEPT_UP_TO - named, statesMax * UNNAMED_KEPT_MIN);
            return states() - named > keptMax && exceeds(keptMax, account -> account.count - account.namedCount);
        }

        public boolean isOverflowingWithNames() {
            return namedStates.get() > namesMax && exceeds(namesMax, account -> account.namedCount);
        }

        /**
         * Returns whether the broker would hold more than {@code keptMax} producer states even if every log were capped
         * at this log's count.
         */
        private boolean exceeds(double keptMax, ToLongFunction<Account> counts) {
            long own = counts.applyAsLong(this);
            return own * accounts.size() > keptMax
                    && accounts.stream()
                                    .mapToLong(other -> Math.min(counts.applyAsLong(other), own))
                                    .sum()
                            > keptMax;
        }

        @Override
        public void close() {
            count(0);
            countNamed(0);
            countGapLists(0);
            accounts.remove(this);
        }
    }
}
