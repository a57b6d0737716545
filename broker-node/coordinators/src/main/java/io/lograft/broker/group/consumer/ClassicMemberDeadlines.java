package io.lograft.broker.group.consumer;

/**
 * The deadlines by which a classic member of a KIP-848 consumer group must send its next JoinGroup and SyncGroup.
 * Heartbeats continue while an application is stuck, so they do not prove that it will ever revoke a partition. The
 * deadlines are not persisted.
 */
final class ClassicMemberDeadlines {
    private static final long NEVER = Long.MAX_VALUE;

    private long joinDueMs = NEVER;
    private long syncDueMs = NEVER;
    private boolean hasMadeContact;

    void recordContact() {
        hasMadeContact = true;
    }

    /** Returns false if the member is known only from records, and has not contacted this group. */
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

    boolean isSyncPending() {
        return syncDueMs != NEVER;
    }

    void synced() {
        syncDueMs = NEVER;
    }

    long dueMs() {
        return Math.min(joinDueMs, syncDueMs);
    }
}
