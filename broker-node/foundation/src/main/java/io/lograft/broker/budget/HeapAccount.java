package io.lograft.broker.budget;

import java.util.function.LongSupplier;

/**
 * Connects the budget of one {@link MemoryBudgetCategory} to its parent, the {@link HeapBudget}. The budget keeps its
 * own counter and limit, and asks here before it grows. Asking takes no lock.
 */
public interface HeapAccount {
    /** So many connections, and streams of each kind, are never refused to a user because of the heap. */
    int FEW_SESSIONS = 8;

    /** The account of a budget without a parent, such as one outside the heap or outside a broker. */
    HeapAccount NONE = new HeapAccount() {
        @Override
        public void count(LongSupplier bytes) {}

        @Override
        public void retryWaitersWith(Runnable retry) {}

        @Override
        public boolean hasRoom(long bytes, long heldBytes) {
            return true;
        }

        @Override
        public long requestBytesMax() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean hasRoomToCache() {
            return true;
        }

        @Override
        public boolean takesNewState() {
            return true;
        }

        @Override
        public boolean takesNewSessions() {
            return true;
        }

        @Override
        public boolean isStateFull() {
            return false;
        }
    };

    /** Counts a request that has to wait for memory. */
    default void countWait() {}

    /** Counts these bytes from now on. Any thread reads them, so the supplier must take no lock. */
    void count(LongSupplier bytes);

    /** Runs this periodically, because a budget whose requests wait does not see what other budgets release. */
    void retryWaitersWith(Runnable retry);

    /**
     * Returns whether a request may take so many more bytes. Its tenant or stream, which has {@code heldBytes} already,
     * must leave room for smaller ones. One that holds little always has room.
     */
    boolean hasRoom(long bytes, long heldBytes);

    /** Returns the most that one request can get beside the present state, once all other requests have ended. */
    long requestBytesMax();

    /** Returns whether a cache may keep what it has just counted. A cache stops growing long before requests are refused. */
    boolean hasRoomToCache();

    /** Returns whether there is room for a new group, producer or transactional id. */
    boolean takesNewState();

    /**
     * Returns whether there is room for a connection, a stream, or the growth of an existing group. These have a
     * reserve, so that applications can restart and operators can connect while new state is refused.
     */
    boolean takesNewSessions();

    /** Returns whether there is room for a connection or stream of a user who has so many already. */
    default boolean takesSessionBeside(long sessionsOfUser) {
        return sessionsOfUser < FEW_SESSIONS || takesNewSessions();
    }

    /** Returns whether new state is refused until other state goes, and not just until some requests end. */
    boolean isStateFull();
}
