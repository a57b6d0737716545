package io.lograft.broker.remote.runtime;

import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.remote.RemoteLogEffect;
import io.lograft.broker.remote.RemoteLogEvent;
import io.lograft.broker.remote.format.RemoteObjectBuilder;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.store.RemoteTransferRateLimiter;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.FutureErrors;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the uploads of all partitions to remote storage, in request order and within the broker's rate limit. Only a few
 * uploads run at a time, because each holds its object in memory. Owned by: the event loop of its
 * {@code RemoteStorageContext}.
 */
public final class RemoteUploadQueue {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteUploadQueue.class);

    /** How many objects are in memory at a time. */
    public static final int RUNNING_MAX = 4;

    private record Request(
            Supplier<CompletableFuture<RemoteLogEvent>> transfer, CompletableFuture<RemoteLogEvent> result) {}

    private final RemoteStorageContext context;
    private volatile RemoteLogScheduler.Settings settings;
    private final RemoteTransferRateLimiter rateLimiter;

    /** Each partition has at most one request. */
    private final Queue<Request> waiting = new ArrayDeque<>();

    private final AtomicLong heldBytes = new AtomicLong();
    private int runningCount;

    RemoteUploadQueue(RemoteStorageContext context, RemoteLogScheduler.Settings settings) {
        this.context = context;
        this.settings = settings;
        this.rateLimiter = new RemoteTransferRateLimiter(settings.uploadBytesPerSecond());
    }

    /** Applies another rate and producer expiry to the uploads that begin from now on. One thread at a time. */
    void reconfigure(long bytesPerSecond, long producerExpiryMs) {
        RemoteLogScheduler.Settings former = settings;
        settings = new RemoteLogScheduler.Settings(
                former.limits(), bytesPerSecond, former.topicDeleteDelayMs(), producerExpiryMs);
        rateLimiter.limitTo(bytesPerSecond);
    }

    CompletableFuture<RemoteLogEvent> add(TieredLeaderPartition partition, RemoteLogEffect.Upload upload) {
        return enqueue(() -> producersBefore(partition, upload)
                .thenComposeAsync(producers -> read(partition, upload, producers), context.logReaders())
                .thenCompose(finished ->
                        store(finished, new RemoteLogEvent.Uploaded(finished.object(), finished.epochs()))));
    }

    CompletableFuture<RemoteLogEvent> add(RemoteLogEffect.FindOverdue find) {
        return enqueue(() -> new RemoteObjectTrimmer(context.downloads(), find.object())
                .findOverdue(find.rules())
                .thenApply(RemoteLogEvent.OverdueFound::new));
    }

    CompletableFuture<RemoteLogEvent> add(RemoteLogEffect.Trim trim) {
        return enqueue(() -> new RemoteObjectTrimmer(context.downloads(), trim.object())
                .copyFrom(trim.fromOffset(), trim.key())
                .thenCompose(finished -> store(finished, new RemoteLogEvent.Trimmed(finished.object()))));
    }

    private CompletableFuture<RemoteLogEvent> enqueue(Supplier<CompletableFuture<RemoteLogEvent>> transfer) {
        Request request = new Request(transfer, new CompletableFuture<>());
        waiting.add(request);
        startWaiting();
        return request.result();
    }

    private void startWaiting() {
        while (runningCount < RUNNING_MAX && !waiting.isEmpty()) {
            Request request = waiting.remove();
            runningCount++;
            context.when(request.transfer().get(), (response, failure) -> {
                runningCount--;
                if (failure == null) {
                    request.result().complete(response);
                } else {
                    request.result().completeExceptionally(failure);
                }
                startWaiting();
            });
        }
    }

    /** The replica knows its producers only as they are at the log end, so each footer follows from the one before. */
    private CompletableFuture<List<ProducerStates.Entry>> producersBefore(
            TieredLeaderPartition partition, RemoteLogEffect.Upload upload) {
        return upload.previous()
                .map(context.downloads()::producers)
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()))
                .exceptionallyCompose(failure -> {
                    if (ObjectStoreException.isLoss(failure)) {
                        LOG.error(
                                "{}: {}; uploads continue",
                                partition.name(),
                                FutureErrors.unwrap(failure).getMessage());
                        return CompletableFuture.completedFuture(List.of());
                    }
                    return CompletableFuture.failedFuture(failure);
                });
    }

    private CompletableFuture<RemoteObjectBuilder.Finished> read(
            TieredLeaderPartition partition, RemoteLogEffect.Upload upload, List<ProducerStates.Entry> producers) {

        ReplicaRuntime replica = partition.replica().orElse(null);
        if (replica == null) {
            return RemoteStorageContext.failure("the replica is no longer here");
        }
        RemoteObjectBuilder draft = new RemoteObjectBuilder(
                upload.fromOffset(),
                producers,
                upload.appendTimes(),
                context.loop().clock().wallMs());
        try {
            RemoteUploadBatchReader.fill(
                    draft, replica.log(), upload.endOffset(), settings.limits().objectBytes());
        } catch (IOException failed) {
            if (!replica.isStopped()) {
                replica.readFailed(failed);
            }
            return RemoteStorageContext.failure("cannot read the local log: " + failed.getMessage());
        }
        // A deposed leader's log may have been truncated, and a restore could take its manifest for the newest.
        if (draft.sizeBytes() == 0 || !partition.isLedIn(context.image().get())) {
            return RemoteStorageContext.failure("the log has changed at offset " + upload.fromOffset());
        }
        return CompletableFuture.completedFuture(draft.build(upload.key(), settings.producerExpiryMs()));
    }

    private CompletableFuture<RemoteLogEvent> store(RemoteObjectBuilder.Finished finished, RemoteLogEvent result) {
        long bytes = finished.object().storedBytes();
        heldBytes.addAndGet(bytes);
        return CompletableFuture.supplyAsync(() -> rateLimiter.turn(bytes, context.loop()), context.loop())
                .thenCompose(turn -> turn)
                .thenCompose(due -> context.store().put(finished.object().key(), finished.parts()))
                .whenComplete((done, failure) -> heldBytes.addAndGet(-bytes))
                .thenApply(done -> result);
    }

    /** Returns the size of the objects that are built and not stored yet. Any thread may call it. */
    long heldBytes() {
        return heldBytes.get();
    }
}
