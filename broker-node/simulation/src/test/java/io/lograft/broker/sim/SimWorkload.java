package io.lograft.broker.sim;

/** What the clients of a run write. Each workload has its own runs, so a new one changes no run of the others. */
public enum SimWorkload {
    /** Records without keys, which only retention and operators delete. */
    PLAIN,
    /** Values and tombstones of keys, in a compacted topic. */
    COMPACTED,
    /** Transactions of both flows with records and offsets, beside the records of other producers. */
    TRANSACTIONS,
    /** The {@link #TRANSACTIONS} workload in a compacted topic. The coordinators' topics are compacted too. */
    COMPACTED_TRANSACTIONS,
    /** As {@link #PLAIN}, with consumers that also read from followers. */
    FOLLOWER_READS,
    /** As {@link #COMPACTED_TRANSACTIONS}, with consumers that also read from followers. */
    FOLLOWER_TRANSACTIONS,
    /** Records with keys and delays, for the workers of a queue. */
    QUEUES,
    /** The {@link #QUEUES} workload in a compacted topic. The queue's state is compacted too. */
    COMPACTED_QUEUES,
    /** As {@link #PLAIN}, in a topic that keeps its older records in remote storage. */
    TIERED,
    /** As {@link #TRANSACTIONS}, in such a topic. */
    TIERED_TRANSACTIONS,
    /** As {@link #COMPACTED}, with a backup in remote storage. */
    BACKED_UP,
    /** Whatever a {@link SimTenant} brings. */
    OF_A_TENANT;

    public boolean hasRemoteStorage() {
        return this == TIERED || this == TIERED_TRANSACTIONS || this == BACKED_UP;
    }

    boolean readsFromFollowers() {
        return this == FOLLOWER_READS || this == FOLLOWER_TRANSACTIONS;
    }

    public boolean compacts() {
        return this == COMPACTED
                || this == BACKED_UP
                || this == COMPACTED_QUEUES
                || this == COMPACTED_TRANSACTIONS
                || this == FOLLOWER_TRANSACTIONS;
    }

    public boolean hasTransactions() {
        return this == TRANSACTIONS
                || this == TIERED_TRANSACTIONS
                || this == COMPACTED_TRANSACTIONS
                || this == FOLLOWER_TRANSACTIONS;
    }

    boolean hasQueue() {
        return this == QUEUES || this == COMPACTED_QUEUES;
    }

    /** True if the clients' work needs internal topics besides their own partition. */
    boolean hasCoordinators() {
        return hasTransactions() || hasQueue() || this == OF_A_TENANT;
    }
}
