package io.lograft.broker.group.runtime;

import io.lograft.broker.group.GroupTransaction;
import java.util.function.Consumer;

/** A group coordinator's port to the coordinators of transactions. Called on a group loop, so it must not block. */
public interface PendingResolver {
    /** For a host without transaction coordinators: pending offsets wait for their markers. */
    PendingResolver NONE = (groupId, transaction, ended) -> {};

    /**
     * Asks about a transaction whose offsets have been pending for long. The question is repeated while they are.
     *
     * @param ended to be called from any thread, and only if the transaction is no longer open: with true if it was
     *     committed, with false if it was aborted or its coordinator does not know it
     */
    void resolve(String groupId, GroupTransaction transaction, Consumer<Boolean> ended);
}
