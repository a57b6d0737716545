package io.lograft.broker.sim;

/** What the clients of a run write. Each workload has its own runs, so a new one changes no run of the others. */
enum SimWorkload {
    /** Records without keys, which only retention and operators delete. */
    PLAIN,
    /** Values and tombstones of keys, in a compacted topic. */
    COMPACTED,
    /** Transactions of both flows with records and offsets, beside the records of other producers. */
    TRANSACTIONS,
    /** The same in a compacted topic. The coordinators' topics are compacted too. */
    COMPACTED_TRANSACTIONS,
    /** As {@link #PLAIN}, with consumers that also read from followers. */
    FOLLOWER_READS,
    /** As {@link #COMPACTED_TRANSACTIONS}, with consumers that also read from followers. */
    FOLLOWER_TRANSACTIONS;

    boolean readsFromFollowers() {
        return this == FOLLOWER_READS || this == FOLLOWER_TRANSACTIONS;
    }

    boolean compacts() {
        return this == COMPACTED || this == COMPACTED_TRANSACTIONS || this == FOLLOWER_TRANSACTIONS;
    }

    boolean hasTransactions() {
        return this == TRANSACTIONS || this == COMPACTED_TRANSACTIONS || this == FOLLOWER_TRANSACTIONS;
    }
}
