package io.lograft.broker.replica.runtime;

import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Carries partition leaders' requests to the transaction coordinators. The coordinators store their state in
 * partitions, so they can only be created after the partitions, and are then attached with {@link #connect}.
 * Thread-safe.
 */
public final class TransactionCoordinatorPort {
    private volatile Function<TransactionRequest, CompletableFuture<TransactionReply>> coordinators =
            request -> CompletableFuture.completedFuture(new TransactionReply.Refused(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE, "this broker cannot reach transaction coordinators yet"));

    /** Connects the coordinators. The function's futures must always complete normally. */
    public void connect(Function<TransactionRequest, CompletableFuture<TransactionReply>> reached) {
        coordinators = reached;
    }

    CompletableFuture<TransactionReply> send(TransactionRequest request) {
        return coordinators.apply(request);
    }
}
