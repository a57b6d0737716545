package io.lograft.broker.group.runtime;

import io.lograft.broker.group.OffsetCommitTransactionId;
import java.util.function.Consumer;

/**
 * Lets the group coordinator query the transaction coordinator for the outcome of a transaction. Called on an event
 * loop of the group coordinator, so it must not block.
 */
public interface TransactionOutcomeResolver {
    /** For a host without transaction coordinators: pending offsets wait for their markers. */
    TransactionOutcomeResolver NONE = (groupId, transaction, ended) -> {};

    /**
     * Queries a transaction whose offsets have been pending for long. It is called repeatedly while they stay pending.
     *
     * @param ended to be called from any thread, and only if the transaction is no longer open: with true if it was
     *     committed, with false if it was aborted or its coordinator does not know it
     */
    void resolve(String groupId, OffsetCommitTransactionId transaction, Consumer<Boolean> ended);
}
