package io.lograft.broker.budget;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/**
 * Divides a memory budget of the broker among tenants (users, or the addresses of anonymous clients). Each tenant is
 * limited to a share, as in a {@link TenantFairSharePool}, but a request for memory waits instead of being rejected.
 *
 * <p>Each tenant's requests are granted in order, and tenants are served round-robin. A tenant whose share is used up
 * is skipped, and so blocks no other. A tenant that holds at most a sixteenth of the budget keeps its turn: the
 * tenants behind it wait until enough bytes are free for its request. So small requests cannot starve a large one. A
 * tenant that only waits for room in the heap is skipped, because the others' waiting may never make that room.
 *
 * <p>A request larger than a share is charged as exactly one share. So it can still be granted, and leaves room for
 * other tenants.
 *
 * <p>Thread-safe. While no tenant waits, taking and releasing cost one lock and no allocation.
 */
public final class TenantByteBudget {
    /** A tenant holds little if it has at most the budget divided by this. */
    private static final int LITTLE_PARTS = 16;

    private record Waiter(Claim claim, long bytes, Runnable granted) {}

    private static final class Holder {
        private final Tenant tenant;
        private final ArrayDeque<Waiter> waiters = new ArrayDeque<>(0);
        private long held;
        private int claims;

        private Holder(Tenant tenant) {
            this.tenant = tenant;
        }
    }

    private final long size;
    private final HeapAccount heap;
    private final Runnable countWait;

    // These, and the fields of holders and claims, are guarded by this object's monitor.
    private final Map<Tenant, Holder> holders = new HashMap<>();
    /** The holders that have waiters, in the order of their turns. */
    private final List<Holder> turns = new ArrayList<>();

    /** The heap budget reads this without the monitor. */
    private volatile long held;

    public TenantByteBudget(long size) {
        this(size, HeapAccount.NONE);
    }

    /** Creates a budget whose requests also wait while the heap has no room for them. */
    public TenantByteBudget(long size, HeapAccount heap) {
        this(size, heap, heap::countWait);
    }

    private TenantByteBudget(long size, HeapAccount heap, Runnable countWait) {
        this.countWait = countWait;
        this.size = size;
        this.heap = heap;
        heap.count(() -> held);
        heap.retryWaitersWith(this::retryWaiters);
    }

    /** Creates a budget that counts against the heap, but never waits for it. It must be small. */
    public static TenantByteBudget ignoringHeap(long size, HeapAccount heap) {
        TenantByteBudget budget = countingOnlyWaits(size, heap);
        heap.count(() -> budget.held);
        return budget;
    }

    /** Creates a budget for bytes that another budget counts against the heap already. */
    public static TenantByteBudget countingOnlyWaits(long size, HeapAccount heap) {
        return new TenantByteBudget(size, HeapAccount.NONE, heap::countWait);
    }

    private void retryWaiters() {
        List<Waiter> granted;
        synchronized (this) {
            granted = grant();
        }
        notifyGranted(granted);
    }

    /** A claim that holds nothing yet. The caller closes it. */
    public Claim claim() {
        return new Claim();
    }

    synchronized int tenantCount() {
        return holders.size();
    }

    private synchronized void addHeld(long bytes) {
        held += bytes;
    }

    /** Returns how much of a request is charged. */
    public long counted(long bytes) {
        return Math.min(bytes, TenantFairSharePool.shareOf(size));
    }

    private boolean holdsLittle(Holder holder) {
        return holder.held <= size / LITTLE_PARTS;
    }

    private boolean allows(Holder holder, long bytes) {
        long free = size - held - bytes;
        boolean fits = holdsLittle(holder) ? free >= 0 : TenantFairSharePool.isWithinShare(holder.held + bytes, free);
        return fits && heap.hasRoom(bytes, holder.held);
    }

    private boolean keepsTurn(Holder waiting) {
        return holdsLittle(waiting) && waiting.waiters.getFirst().bytes() > size - held;
    }

    private boolean isTurnKept() {
        for (int i = 0; i < turns.size(); i++) {
            if (keepsTurn(turns.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Grants bytes to the waiters that fit. The caller notifies them after leaving the monitor. */
    private List<Waiter> grant() {
        if (turns.isEmpty()) {
            return List.of();
        }
        List<Waiter> granted = new ArrayList<>();
        int turn = 0;
        while (turn < turns.size()) {
            Holder holder = turns.get(turn);
            Waiter first = holder.waiters.getFirst();
            if (allows(holder, first.bytes())) {
                first.claim().add(first.bytes());
                granted.add(holder.waiters.removeFirst());
                turns.remove(turn);
                if (!holder.waiters.isEmpty()) {
                    turns.add(holder);
                }
            } else if (keepsTurn(holder)) {
                break;
            } else {
                turn++;
            }
        }
        return granted;
    }

    private static void notifyGranted(List<Waiter> granted) {
        for (int i = 0; i < granted.size(); i++) {
            granted.get(i).granted().run();
        }
    }

    private void forgetIfUnused(Holder holder) {
        if (holder.claims == 0 && holder.held == 0 && holder.waiters.isEmpty()) {
            holders.remove(holder.tenant, holder);
        }
    }

    /** What one connection holds of its tenant's share. It waits for one request at a time. */
    public final class Claim implements AutoCloseable {
        /** Null until the first request. */
        private Holder holder;

        private long amount;

        /**
         * Reserves the bytes and returns true, or returns false and runs {@code granted} on any thread once they are
         * reserved. If the tenant has changed since the last request, all that the claim holds moves to the new one.
         */
        public boolean take(Tenant tenant, long bytes, Runnable granted) {
            return take(tenant, bytes, Optional.of(granted));
        }

        /** Blocks until the bytes are reserved. If it is interrupted, it reserves nothing. */
        public void await(Tenant tenant, long bytes) throws InterruptedException {
            CountDownLatch granted = new CountDownLatch(1);
            try {
                if (!take(tenant, bytes, granted::countDown)) {
                    granted.await();
                }
            } catch (InterruptedException interrupted) {
                if (!cancel()) {
                    release(bytes);
                }
                throw interrupted;
            }
        }

        /** Reserves the bytes if that needs no wait. */
        public boolean tryTake(Tenant tenant, long bytes) {
            return take(tenant, bytes, Optional.empty());
        }

        private boolean take(Tenant tenant, long bytes, Optional<Runnable> granted) {
            List<Waiter> others;
            boolean isTaken;
            synchronized (TenantByteBudget.this) {
                others = holder != null && holder.tenant.equals(tenant) ? List.of() : moveTo(tenant);
                isTaken = holder.waiters.isEmpty() && !isTurnKept() && allows(holder, counted(bytes));
                if (isTaken) {
                    add(counted(bytes));
                } else if (granted.isPresent()) {
                    countWait.run();
                    if (holder.waiters.isEmpty()) {
                        turns.add(holder);
                    }
                    holder.waiters.addLast(new Waiter(this, counted(bytes), granted.get()));
                }
            }
            notifyGranted(others);
            return isTaken;
        }

        /** Returns true if the tenant's next request waits although it is within the tenant's share. */
        public boolean waitsWithinShare() {
            synchronized (TenantByteBudget.this) {
                Waiter first = holder.waiters.peekFirst();
                return first != null
                        && (holdsLittle(holder)
                                || TenantFairSharePool.isWithinShare(
                                        holder.held + first.bytes(), size - held - first.bytes()));
            }
        }

        /** Ends the wait of this claim's request. False if it has its bytes already, and has to release them. */
        public boolean cancel() {
            List<Waiter> granted;
            boolean wasWaiting;
            synchronized (TenantByteBudget.this) {
                wasWaiting = holder.waiters.removeIf(waiter -> waiter.claim() == this);
                if (holder.waiters.isEmpty()) {
                    turns.remove(holder);
                }
                granted = grant();
            }
            notifyGranted(granted);
            return wasWaiting;
        }

        /** Gives back what one request took. */
        public void release(long bytes) {
            List<Waiter> granted;
            synchronized (TenantByteBudget.this) {
                add(-counted(bytes));
                granted = grant();
                forgetIfUnused(holder);
            }
            notifyGranted(granted);
        }

        /** No more requests come. Those that have taken bytes, or wait for them, still release them. */
        @Override
        public void close() {
            synchronized (TenantByteBudget.this) {
                leave();
            }
        }

        private void add(long bytes) {
            amount += bytes;
            holder.held += bytes;
            addHeld(bytes);
        }

        private List<Waiter> moveTo(Tenant tenant) {
            if (holder != null) {
                holder.held -= amount;
            }
            leave();
            holder = holders.computeIfAbsent(tenant, Holder::new);
            holder.claims++;
            holder.held += amount;
            return grant();
        }

        private void leave() {
            if (holder != null) {
                holder.claims--;
                forgetIfUnused(holder);
            }
        }
    }
}
