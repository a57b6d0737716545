package io.lograft.broker.group.consumer;

/**
 * The requests that a classic member owes, and by when. Its heartbeats go on while its application is stuck, so they do
 * not show that it will ever give a partition up. Not durable.
 */
final class ClassicSteps {
    private static final long NEVER = Long.MAX_VALUE;

    private long joinDueMs = NEVER;
    private long syncDueMs = NEVER;
    private boolean hasMadeContact;

    void recordContact() {
        hasMadeContact = true;
    }

    /** False for a member that this group has only read of. */
    boolean hasMadeContact() {
        return hasMadeContact;
    }

    /** The time counts from when the member was first told to join. */
    void expectJoin(long dueMs) {
        joinDueMs = Math.min(joinDueMs, dueMs);
    }

    void expectNoJoin() {
        joinDueMs = NEVER;
    }

    void joined(long nextDueMs) {
        joinDueMs = NEVER;
        syncDueMs = nextDueMs;
    }

    boolean owesSync() {
        return syncDueMs != NEVER;
    }

    void synced() {
        syncDueMs = NEVER;
    }

    long dueMs() {
        return Math.min(joinDueMs, syncDueMs);
    }
}
