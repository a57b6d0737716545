package io.lograft.broker.validation;

import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.participant.TransactionalProducerIds;
import io.lograft.model.ErrorCode;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import java.util.Optional;

/** Checks that a client's batch and its request agree on whether the batch belongs to a transaction. */
public final class TransactionalBatchCheck {
    private TransactionalBatchCheck() {}

    /**
     * Returns a fault if the batch and its request disagree. The coordinator checks whether the transactional id owns
     * the producer id.
     *
     * @param transaction the request's transactional id, which only a transactional batch needs; null if it names none
     */
    public static Optional<BatchFault> check(
            BatchHeader header, TransactionalBatchInfo transaction, boolean isAcksAll) {
        boolean hasTransactionalProducer = TransactionalProducerIds.isTransactional(header.producerId());
        if (!header.isTransactional()) {
            return hasTransactionalProducer
                    ? refused("producer " + header.producerId()
                            + " has a transactional id, and writes only in transactions")
                    : Optional.empty();
        }
        if (!(transaction instanceof TransactionalBatchInfo.Records records)) {
            return refused("the batch is transactional, but its request names no transactional id");
        }
        if (!hasTransactionalProducer) {
            return refused(
                    NamedProducerId.isNamed(header.producerId())
                            ? "a producer with a name cannot write in a transaction"
                            : "the batch is transactional, but producer id " + header.producerId()
                                    + " was not given to a transactional id");
        }
        if (!isAcksAll) {
            return refused("a transaction needs acks=all, because its commit could otherwise outlast its records");
        }
        return TransactionRequest.checkId(records.transactionalId())
                .map(refused -> new BatchFault(refused.code(), refused.message()));
    }

    private static Optional<BatchFault> refused(String message) {
        return Optional.of(new BatchFault(ErrorCode.INVALID_REQUEST, message));
    }
}
