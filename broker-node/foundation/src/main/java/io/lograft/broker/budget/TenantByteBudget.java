package io.lograft.broker.budget;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Bytes that tenants share as in a {@link Pool}, for requests that wait instead of being refused. The requests of one
 * tenant keep their order, and tenants take turns. A tenant that waits for its share holds up no other one. A tenant
 * that holds little needs only room, and keeps its turn until there is enough, so small requests cannot starve a large
 * one.
 *
 * <p>A request that is larger than a share counts as one share. So it passes, and leaves room for other tenants.
 *
 * <p>Safe for use by several threads. While no tenant waits, taking and releasing cost one lock and no allocation.
 */
public final class TenantByteBudget {
    /** A tenant holds little if it has at most one of so many parts of the room. */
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

    // These, and the fields of holders and claims, are guarded by this object's monitor.
    private final Map<Tenant, Holder> holders = new HashMap<>();
    /** The holders that have waiters, in the order of their turns. */
    private final List<Holder> turns = new ArrayList<>();

    private long held;

    public TenantByteBudget(long size) {
        this.size = size;
    }

    /** A claim that holds nothing yet. The caller closes it. */
    public Claim claim() {
        return new Claim();
    }

    synchronized int tenantCount() {
        return holders.size();
    }

    private long counted(long bytes) {
        return Math.min(bytes, Pool.shareOf(size));
    }

    private boolean holdsLittle(Holder holder) {
        return holder.held <= size / LITTLE_PARTS;
    }

    private boolean allows(Holder holder, long bytes) {
        long free = size - held - bytes;
        return holdsLittle(holder) ? free >= 0 : Pool.isWithinShare(holder.held + bytes, free);
    }

    private boolean isTurnKept() {
        for (int i = 0; i < turns.size(); i++) {
            if (holdsLittle(turns.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Gives room to the waiters that can have it. The caller tells them once it has left the monitor. */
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
            } else if (holdsLittle(holder)) {
                break;
            } else {
                turn++;
            }
        }
        return granted;
    }

    private static void tell(List<Waiter> granted) {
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
         * Takes so many bytes at once, or else later: then {@code granted} runs once they are taken, on any thread. If
         * the tenant is not that of the last request, all that the claim holds counts for the new one.
         */
        public boolean take(Tenant tenant, long bytes, Runnable granted) {
            List<Waiter> others;
            boolean isTaken;
            synchronized (TenantByteBudget.this) {
                others = holder != null && holder.tenant.equals(tenant) ? List.of() : moveTo(tenant);
                isTaken = holder.waiters.isEmpty() && !isTurnKept() && allows(holder, counted(bytes));
                if (isTaken) {
                    add(counted(bytes));
                } else {
                    if (holder.waiters.isEmpty()) {
                        turns.add(holder);
                    }
                    holder.waiters.addLast(new Waiter(this, counted(bytes), granted));
                }
            }
            tell(others);
            return isTaken;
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
            tell(granted);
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
            tell(granted);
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
            held += bytes;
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
