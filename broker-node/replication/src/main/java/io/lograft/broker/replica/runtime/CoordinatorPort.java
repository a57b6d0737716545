package io.lograft.broker.replica.runtime;

import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The way from partitions to the transaction coordinators. Those keep their state in partitions, so they are made later
 * and connected then. Safe for use by several threads.
 */
public final class CoordinatorPort {
    private volatile Function<TransactionRequest, CompletableFuture<TransactionReply>> coordinators =
            request -> CompletableFuture.completedFuture(new TransactionReply.Refused(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE, "this broker cannot reach transaction coordinators yet"));

    /** The function's futures always complete, and never exceptionally. */
    public void connect(Function<TransactionRequest, CompletableFuture<TransactionReply>> reached) {
        coordinators = reached;
    }

    CompletableFuture<TransactionReply> ask(TransactionRequest request) {
        return coordinators.apply(request);
    }
}
