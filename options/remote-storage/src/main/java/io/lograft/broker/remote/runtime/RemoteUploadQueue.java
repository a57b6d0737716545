package io.lograft.broker.remote.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.concurrent.TaskQueue;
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
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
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
    private final TaskQueue transfers;

    private final AtomicLong heldBytes = new AtomicLong();

    RemoteUploadQueue(RemoteStorageContext context, RemoteLogScheduler.Settings settings) {
        this.context = context;
        this.settings = settings;
        this.transfers = new TaskQueue(context.loop(), settings.limits().uploadsMax());
        this.rateLimiter = new RemoteTransferRateLimiter(settings.uploadBytesPerSecond());
    }

    /** Applies another rate and producer expiry to the uploads that begin from now on. One thread at a time. */
    void reconfigure(long bytesPerSecond, long producerExpiryMs) {
        RemoteLogScheduler.Settings former = settings;
        settings = new RemoteLogScheduler.Settings(
                former.limits(), bytesPerSecond, former.topicDeleteDelayMs(), producerExpiryMs);
        rateLimiter.limitTo(bytesPerSecond);
    }

    /**
     * Builds and stores an object. {@code before} are the objects in front of it that may not be stored yet. The future
     * completes on the loop.
     */
    CompletableFuture<Outcome> add(
            TieredLeadershipId partition, RemoteLogEffect.Upload upload, Optional<Begun> before) {
        CompletableFuture<Void> earlier =
                before.map(Begun::stored).orElseGet(() -> CompletableFuture.completedFuture(null));
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        boolean mayContinue = upload.mayContinue() && isRoundQuick();
        transfers.execute(() -> {
            try {
                if (earlier.isCompletedExceptionally()) {
                    await(earlier);
                }
                var producers = before.map(Begun::producers).orElseGet(() -> producersBefore(partition, upload));
                var finished = Task.offload(context.logReaders(), () -> read(partition, upload, producers));
                respond(outcome, upload, mayContinue, finished, CompletableFuture.allOf(earlier, own));
                store(finished);
                own.complete(null);
            } catch (ObjectStoreException failure) {
                outcome.completeExceptionally(failure);
                own.completeExceptionally(failure);
            }
        });
        return outcome;
    }

    /** Where the rate limit or other partitions set the pace, uploading ahead would only delay the commit. */
    private boolean isRoundQuick() {
        RemoteLogLimits limits = settings.limits();
        return transfers.waitingCount() < limits.uploadsMax()
                && (long) limits.objectsPerManifest() * limits.objectBytes() / ROUND_SECONDS_MAX
                        <= settings.uploadBytesPerSecond();
    }

    /** Responds now if the next object may begin, and else once all are stored. That wait retains no batches. */
    private void respond(
            CompletableFuture<Outcome> outcome,
            RemoteLogEffect.Upload upload,
            boolean mayContinue,
            RemoteObjectBuilder.Finished finished,
            CompletableFuture<Void> stored) {
        RemoteObject object = finished.object();
        List<EpochStart> epochs = finished.epochs();
        boolean continues = mayContinue
                && object.sizeBytes() >= settings.limits().objectBytes()
                && object.nextOffset() < upload.endOffset();
        if (continues) {
            Begun begun = new Begun(object.key(), finished.producers(), stored);
            outcome.complete(new Outcome(new RemoteLogEvent.UploadBegun(object, epochs), Optional.of(begun)));
            return;
        }
        stored.whenComplete((all, failure) -> {
            if (failure == null) {
                outcome.complete(new Outcome(new RemoteLogEvent.Uploaded(object, epochs), Optional.empty()));
            } else {
                outcome.completeExceptionally(failure);
            }
        });
    }

    CompletableFuture<RemoteLogEvent> add(RemoteLogEffect.FindOverdue find) {
        return transfers.supply(() -> new RemoteLogEvent.OverdueFound(
                new RemoteObjectTrimmer(context.downloads(), find.object()).findOverdue(find.rules())));
    }

    CompletableFuture<RemoteLogEvent> add(RemoteLogEffect.Trim trim) {
        return transfers.supply(() -> {
            var copy =
                    new RemoteObjectTrimmer(context.downloads(), trim.object()).copyFrom(trim.fromOffset(), trim.key());
            store(copy);
            return new RemoteLogEvent.Trimmed(copy.object());
        });
    }

    /** The replica knows its producers only as they are at the log end, so each footer follows from the one before. */
    private List<ProducerStates.Entry> producersBefore(TieredLeadershipId partition, RemoteLogEffect.Upload upload) {
        try {
            return upload.previous()
                    .map(object -> await(context.downloads().producers(object)))
                    .orElse(List.of());
        } catch (ObjectStoreException failure) {
            if (!ObjectStoreException.isLoss(failure)) {
                throw failure;
            }
            LOG.error("{}: {}; uploads continue", partition.name(), failure.getMessage());
            return List.of();
        }
    }

    private RemoteObjectBuilder.Finished read(
            TieredLeadershipId partition, RemoteLogEffect.Upload upload, List<ProducerStates.Entry> producers) {
        ReplicaRuntime replica = partition.replica().orElse(null);
        if (replica == null) {
            throw RemoteStorageContext.failure("the replica is no longer here");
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
            throw RemoteStorageContext.failure("cannot read the local log: " + failed.getMessage());
        }
        // A deposed leader's log may have been truncated, and a restore could take its manifest for the newest.
        if (draft.sizeBytes() == 0 || !partition.isLedIn(context.image().get())) {
            throw RemoteStorageContext.failure("the log has changed at offset " + upload.fromOffset());
        }
        return draft.build(upload.key(), settings.producerExpiryMs());
    }

    private void store(RemoteObjectBuilder.Finished finished) {
        long bytes = finished.object().storedBytes();
        heldBytes.addAndGet(bytes);
        try {
            await(rateLimiter.turn(bytes, context.loop()));
            await(context.store().put(finished.object().key(), finished.parts()));
        } finally {
            heldBytes.addAndGet(-bytes);
        }
    }

    /** Returns the size of the objects that are built and not stored yet. Any thread may call it. */
    long heldBytes() {
        return heldBytes.get();
    }
}
