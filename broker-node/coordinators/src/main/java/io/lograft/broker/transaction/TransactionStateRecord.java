package io.lograft.broker.transaction;

import java.util.Optional;

/**
 * A record of {@code __transaction_state}, with the state ({@code image}) of one transactional id. It replaces all
 * earlier records of that id. A record without a state is a tombstone, which removes the id.
 */
public record TransactionStateRecord(String transactionalId, Optional<TransactionalIdImage> image) {
    /**
     * Changes nothing, as no transactional id is empty. Its commit proves that the coordinator was not deposed, and so
     * that an answer behind it is not out of date.
     */
    public static final TransactionStateRecord BARRIER = new TransactionStateRecord("", Optional.empty());
}
