package io.lograft.broker.remote.runtime;

import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.remote.RemoteLogEffect;
import io.lograft.broker.remote.RemoteLogEvent;
import io.lograft.broker.remote.RemoteLogLimits;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectBuilder;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.store.RemoteTransferRateLimiter;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.EpochStart;
import io.lograft.model.FutureErrors;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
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
    private static final int ROUND_SECONDS_MAX = 5;

    /**
     * The objects of one partition that are on their way to the store.
     *
     * @param lastKey that of the newest
     * @param producers the footer of the newest, which the next object continues
     * @param stored completes when all of them are stored
     */
    record Begun(String lastKey, List<ProducerStates.Entry> producers, CompletableFuture<Void> stored) {}

    /** The result of an upload, with the objects that the next one has to follow. */
    record Outcome(RemoteLogEvent event, Optional<Begun> begun) {}

    private final RemoteStorageContext context;
    private volatile RemoteLogScheduler.Settings settings;
    private final RemoteTransferRateLimiter rateLimiter;

    /** Each partition has at most one transfer here. A running one keeps its place until its object is stored or given up. */
    private final Queue<Supplier<CompletableFuture<?>>> waiting = new ArrayDeque<>();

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

    /** Builds and stores an object. {@code before} are the objects in front of it that may not be stored yet. */
    CompletableFuture<Outcome> add(
            TieredLeadershipId partition, RemoteLogEffect.Upload upload, Optional<Begun> before) {
        CompletableFuture<Void> earlier =
                before.map(Begun::stored).orElseGet(() -> CompletableFuture.completedFuture(null));
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        boolean mayContinue = upload.mayContinue() && isRoundQuick();
        enqueue(() -> (earlier.isCompletedExceptionally() ? earlier : CompletableFuture.<Void>completedFuture(null))
                        .thenCompose(none -> before.map(begun -> CompletableFuture.completedFuture(begun.producers()))
                                .orElseGet(() -> producersBefore(partition, upload)))
                        .thenComposeAsync(producers -> read(partition, upload, producers), context.logReaders())
                        .thenCompose(finished -> {
                            CompletableFuture<Void> own = store(finished);
                            relay(
                                    outcomeOf(upload, mayContinue, finished, CompletableFuture.allOf(earlier, own)),
                                    outcome);
                            return own;
                        }))
                .exceptionally(failure -> {
                    outcome.completeExceptionally(failure);
                    return null;
                });
        return outcome;
    }

    /** Where the rate limit or other partitions set the pace, uploading ahead would only delay the commit. */
    private boolean isRoundQuick() {
        RemoteLogLimits limits = settings.limits();
        return waiting.size() < limits.uploadsMax()
                && (long) limits.objectsPerManifest() * limits.objectBytes() / ROUND_SECONDS_MAX
                        <= settings.uploadBytesPerSecond();
    }

    /** The result retains none of the object's batches, because it may wait for other objects. */
    private CompletableFuture<Outcome> outcomeOf(
            RemoteLogEffect.Upload upload,
            boolean mayContinue,
            RemoteObjectBuilder.Finished finished,
            CompletableFuture<Void> stored) {
        RemoteObject object = finished.object();
        List<EpochStart> epochs = finished.epochs();
        boolean continues = mayContinue
                && object.sizeBytes() >= settings.limits().objectBytes()
                && object.nextOffset() < upload.endOffset();
        return continues
                ? CompletableFuture.completedFuture(new Outcome(
                        new RemoteLogEvent.UploadBegun(object, epochs),
                        Optional.of(new Begun(object.key(), finished.producers(), stored))))
                : stored.thenApply(all -> new Outcome(new RemoteLogEvent.Uploaded(object, epochs), Optional.empty()));
    }

    private static <T> void relay(CompletableFuture<T> from, CompletableFuture<T> to) {
        from.whenComplete((value, failure) -> {
            if (failure == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(failure);
            }
        });
    }

    CompletableFuture<RemoteLogEvent> add(RemoteLogEffect.FindOverdue find) {
        return enqueue(() -> new RemoteObjectTrimmer(context.downloads(), find.object())
                .findOverdue(find.rules())
                .thenApply(RemoteLogEvent.OverdueFound::new));
    }

    CompletableFuture<RemoteLogEvent> add(RemoteLogEffect.Trim trim) {
        return enqueue(() -> new RemoteObjectTrimmer(context.downloads(), trim.object())
                .copyFrom(trim.fromOffset(), trim.key())
                .thenCompose(
                        finished -> store(finished).thenApply(done -> new RemoteLogEvent.Trimmed(finished.object()))));
    }

    private <T> CompletableFuture<T> enqueue(Supplier<CompletableFuture<T>> transfer) {
        CompletableFuture<T> result = new CompletableFuture<>();
        waiting.add(() -> {
            relay(transfer.get(), result);
            return result;
        });
        startWaiting();
        return result;
    }

    private void startWaiting() {
        while (runningCount < settings.limits().uploadsMax() && !waiting.isEmpty()) {
            runningCount++;
            context.when(waiting.remove().get(), (response, failure) -> {
                runningCount--;
                startWaiting();
            });
        }
    }

    /** The replica knows its producers only as they are at the log end, so each footer follows from the one before. */
    private CompletableFuture<List<ProducerStates.Entry>> producersBefore(
            TieredLeadershipId partition, RemoteLogEffect.Upload upload) {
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
            TieredLeadershipId partition, RemoteLogEffect.Upload upload, List<ProducerStates.Entry> producers) {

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

    private CompletableFuture<Void> store(RemoteObjectBuilder.Finished finished) {
        long bytes = finished.object().storedBytes();
        heldBytes.addAndGet(bytes);
        return CompletableFuture.supplyAsync(() -> rateLimiter.turn(bytes, context.loop()), context.loop())
                .thenCompose(turn -> turn)
                .thenCompose(due -> context.store().put(finished.object().key(), finished.parts()))
                .whenComplete((done, failure) -> heldBytes.addAndGet(-bytes));
    }

    /** Returns the size of the objects that are built and not stored yet. Any thread may call it. */
    long heldBytes() {
        return heldBytes.get();
    }
}
