package io.lograft.broker.remote.runtime;

import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.remote.RemoteEffect;
import io.lograft.broker.remote.RemoteEvent;
import io.lograft.broker.remote.format.ObjectDraft;
import io.lograft.broker.remote.store.BytePace;
import io.lograft.broker.remote.store.StoreException;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.model.FutureErrors;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the uploads of all partitions to remote storage, in request order and within the broker's rate limit. Only a few
 * run at a time, because each holds its object in memory. Owned by: the context's loop.
 */
public final class Uploads {
    private static final Logger LOG = LoggerFactory.getLogger(Uploads.class);

    /** How many objects are in memory at a time. */
    public static final int RUNNING_MAX = 4;

    private record Request(
            UploadingLeader partition, RemoteEffect.Upload upload, CompletableFuture<RemoteEvent> answer) {}

    private final RemoteContext context;
    private final RemoteLogs.Settings settings;
    private final BytePace pace;

    /** Each partition has at most one request. */
    private final Queue<Request> waiting = new ArrayDeque<>();

    private int runningCount;

    Uploads(RemoteContext context, RemoteLogs.Settings settings) {
        this.context = context;
        this.settings = settings;
        this.pace = new BytePace(settings.uploadBytesPerSecond());
    }

    CompletableFuture<RemoteEvent> add(UploadingLeader partition, RemoteEffect.Upload upload) {
        Request request = new Request(partition, upload, new CompletableFuture<>());
        waiting.add(request);
        startWaiting();
        return request.answer();
    }

    private void startWaiting() {
        while (runningCount < RUNNING_MAX && !waiting.isEmpty()) {
            Request request = waiting.remove();
            runningCount++;
            CompletableFuture<RemoteEvent> uploaded = producersBefore(request)
                    .thenComposeAsync(producers -> read(request, producers), context.logReaders())
                    .thenComposeAsync(this::paced, context.loop())
                    .thenCompose(this::put);
            context.when(uploaded, (answer, failure) -> {
                runningCount--;
                if (failure == null) {
                    request.answer().complete(answer);
                } else {
                    request.answer().completeExceptionally(failure);
                }
                startWaiting();
            });
        }
    }

    /** The replica knows its producers only as they are at the log end, so each footer follows from the one before. */
    private CompletableFuture<List<ProducerStates.Entry>> producersBefore(Request request) {
        return request.upload()
                .previous()
                .map(context.downloads()::producers)
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()))
                .exceptionallyCompose(failure -> {
                    if (StoreException.isLoss(failure)) {
                        LOG.error(
                                "{}: {}; uploads continue",
                                request.partition().name(),
                                FutureErrors.unwrap(failure).getMessage());
                        return CompletableFuture.completedFuture(List.of());
                    }
                    return CompletableFuture.failedFuture(failure);
                });
    }

    private CompletableFuture<ObjectDraft.Finished> read(Request request, List<ProducerStates.Entry> producers) {
        RemoteEffect.Upload upload = request.upload();
        PartitionRuntime replica = request.partition().replica().orElse(null);
        if (replica == null) {
            return RemoteContext.failure("the replica is no longer here");
        }
        ObjectDraft draft = new ObjectDraft(
                upload.fromOffset(), producers, context.loop().clock().wallMs());
        try {
            ObjectFiller.fill(
                    draft, replica.log(), upload.endOffset(), settings.limits().objectBytes());
        } catch (IOException failed) {
            if (!replica.isStopped()) {
                replica.readFailed(failed);
            }
            return RemoteContext.failure("cannot read the local log: " + failed.getMessage());
        }
        // A deposed leader's log may have been truncated, and a restore could take its manifest for the newest.
        if (draft.sizeBytes() == 0
                || !request.partition().isLedIn(context.image().get())) {
            return RemoteContext.failure("the log has changed at offset " + upload.fromOffset());
        }
        return CompletableFuture.completedFuture(draft.finish(upload.key(), settings.producerExpiryMs()));
    }

    private CompletableFuture<ObjectDraft.Finished> paced(ObjectDraft.Finished finished) {
        long delayMs = pace.book(
                finished.object().storedBytes(), context.loop().clock().nowMs());
        CompletableFuture<ObjectDraft.Finished> turn = new CompletableFuture<>();
        context.loop().schedule(delayMs, () -> turn.complete(finished));
        return turn;
    }

    private CompletableFuture<RemoteEvent> put(ObjectDraft.Finished finished) {
        RemoteEvent uploaded = new RemoteEvent.Uploaded(finished.object(), finished.epochs());
        return context.store().put(finished.object().key(), finished.parts()).thenApply(done -> uploaded);
    }
}
