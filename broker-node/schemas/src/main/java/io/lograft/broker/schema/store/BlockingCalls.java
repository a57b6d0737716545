package io.lograft.broker.schema.store;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.BoundedTasks;
import io.lograft.broker.schema.registry.RegistryException;
import io.lograft.broker.transport.Responder;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs each of the schema registry's blocking gRPC calls on a virtual thread, and responds with BUSY if there are too
 * many. Thread-safe.
 */
public record BlockingCalls(BoundedTasks threads) {
    public <R> void serve(StreamObserver<R> client, Supplier<R> work) {
        Runnable task = () -> Responder.answerLater(
                client,
                CompletableFuture.supplyAsync(work, Runnable::run),
                thrown -> thrown instanceof RegistryException refused
                        ? new Failure(refused.fault().code(), refused.getMessage())
                        : Responder.unforeseen(thrown));
        if (!threads.tryExecute(task)) {
            Responder.refuse(client, ErrorCode.BUSY, "too many calls to the schema registry are waiting");
        }
    }
}
