package io.lograft.broker.remote.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.FutureErrors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The broker dependencies that {@link RemoteLogScheduler} and its components need for tiered storage.
 *
 * @param self this broker's present registration
 * @param loop the event loop that owns all state of this package, and runs its tasks
 * @param logReaders the threads that read the batches for uploads, which may wait for the disk
 * @param random makes object keys unique
 */
public record RemoteStorageContext(
        Supplier<BrokerRef> self,
        Supplier<ClusterImage> image,
        MetadataCommandSubmitter quorum,
        LocalReplicaRegistry partitions,
        AsyncObjectStore store,
        EventLoop loop,
        Executor logReaders,
        LongSupplier random) {

    /** What an operator can do about a lost object that stops a partition. */
    static final String LOST_OBJECT_ADVICE =
            "Put it back, or set remote.storage.enable=false and remote.log.delete.on.disable=true"
                    + " to continue with the local records";

    RemoteObjectDownloader downloads() {
        return new RemoteObjectDownloader(store);
    }

    /** Fails with the quorum's message if the command is refused or not answered. */
    CompletableFuture<Void> submit(MetadataCommand command) {
        return quorum.submit(command).thenAccept(reply -> {
            if (!reply.isOk()) {
                throw failure(reply.message());
            }
        });
    }

    static ObjectStoreException failure(String message) {
        return new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, message);
    }

    /**
     * Handles a future's result on the loop. The failure is null after a success; any failure other than the store's is
     * a bug.
     */
    <T> void when(CompletableFuture<T> response, BiConsumer<T, ObjectStoreException> step) {
        response.whenComplete((value, failure) -> loop.execute(() -> {
            Throwable cause = FutureErrors.unwrap(failure);
            if (cause != null && !(cause instanceof ObjectStoreException)) {
                throw new IllegalStateException("a step in remote storage has failed unexpectedly", cause);
            }
            step.accept(value, (ObjectStoreException) cause);
        }));
    }
}
