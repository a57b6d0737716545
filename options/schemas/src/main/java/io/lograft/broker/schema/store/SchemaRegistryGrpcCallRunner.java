package io.lograft.broker.schema.store;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.BoundedVirtualThreadExecutor;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs each of the schema registry's blocking gRPC calls on a virtual thread, and responds with BUSY if there are too
 * many. Thread-safe.
 */
public record SchemaRegistryGrpcCallRunner(BoundedVirtualThreadExecutor threads) {
    private static final String TOO_MANY = "too many calls to the schema registry are waiting";

    public <R> void serve(StreamObserver<R> client, Supplier<R> work) {
        Runnable task = () -> GrpcUnaryResponder.respondLater(
                client,
                CompletableFuture.supplyAsync(work, Runnable::run),
                thrown -> thrown instanceof SchemaRegistryException refused
                        ? refused.failure()
                        : GrpcUnaryResponder.unexpected(thrown));
        if (!threads.tryExecute(task)) {
            GrpcUnaryResponder.refuse(client, ErrorCode.BUSY, TOO_MANY);
        }
    }

    /** Runs blocking work for another service's call. Throws if there are too many. */
    CompletableFuture<Void> run(Runnable work) {
        return CompletableFuture.runAsync(work, task -> {
            if (!threads.tryExecute(task)) {
                throw GrpcErrors.exception(ErrorCode.BUSY, TOO_MANY);
            }
        });
    }
}
