package io.lograft.broker.remote.runtime;

import io.lograft.broker.log.state.ProducerStatus;
import io.lograft.broker.remote.format.Manifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.UploadedOutcomes;
import io.lograft.broker.remote.store.StoreException;
import io.lograft.broker.replica.runtime.RemotePart;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Catches a new leader's log up with remote storage when it is behind the uploaded end. A tiered log restarts at that
 * end, with the last object's producer state. A compacted log is refilled from its backup, as compaction needs all
 * records. Transactions left open below the remote end get the outcomes that the objects show. Owned by: the context's
 * loop.
 */
final class RemoteCatchUp {
    private static final long RETRY_MS = 5_000;

    private final UploadingLeader partition;
    private final RemoteContext context;
    private final Consumer<StoreException> failures;
    private long beginAtMs = Long.MIN_VALUE;

    RemoteCatchUp(UploadingLeader partition, Consumer<StoreException> failures) {
        this.partition = partition;
        this.context = partition.context();
        this.failures = failures;
    }

    /** Starts an attempt, unless one is running or has just ended. */
    void begin(RemotePart replica) {
        MetadataRecord.RemoteLogRecord pointer = context.image().get().remote().log(partition.id());
        if (context.loop().clock().nowMs() < beginAtMs || !pointer.extent().hasRecords()) {
            return;
        }
        beginAtMs = Long.MAX_VALUE;
        CompletableFuture<Void> done = context.downloads()
                .manifest(pointer.manifestKey())
                .thenCompose(manifest -> reachEnd(replica, manifest)
                        .thenCompose(reached -> replica.unendedTransactions(partition.leaderEpoch()))
                        .thenCompose(open -> endTransactions(replica, manifest, open)));
        context.when(done, (nothing, failure) -> {
            beginAtMs = context.loop().clock().nowMs() + RETRY_MS;
            if (pointer.extent().isBackup() && StoreException.isLoss(failure)) {
                failures.accept(
                        new StoreException(failure.kind(), failure.getMessage() + ". " + RemoteContext.WAY_OUT));
            } else if (failure != null) {
                failures.accept(failure);
            }
        });
    }

    private CompletableFuture<Void> reachEnd(RemotePart replica, Manifest manifest) {
        if (!replica.lacksUploads()) {
            return CompletableFuture.completedFuture(null);
        }
        return manifest.extent().isBackup() ? refill(replica, manifest) : startAtEnd(replica, manifest);
    }

    private CompletableFuture<Void> startAtEnd(RemotePart replica, Manifest manifest) {
        return context.downloads()
                .producers(manifest.entries().getLast())
                .thenCompose(producers -> taken(replica.startAt(
                        partition.leaderEpoch(), manifest.extent().endOffset(), producers)));
    }

    private CompletableFuture<Void> refill(RemotePart replica, Manifest manifest) {
        // A backup follows a deletion of records only after a moment.
        long start = Math.max(manifest.extent().startOffset(), replica.localStartOffset());
        return context.downloads()
                .objects(manifest.entries())
                .thenCompose(objects -> taken(replica.startAt(partition.leaderEpoch(), start, List.of()))
                        .thenCompose(started -> inTurn(objects, object -> refill(replica, object, start))));
    }

    private CompletableFuture<Void> refill(RemotePart replica, RemoteObject object, long start) {
        return context.downloads()
                .index(object)
                .thenCompose(index -> inTurn(
                        index.chunks().stream()
                                .filter(chunk -> chunk.nextOffset() > start)
                                .toList(),
                        chunk -> context.downloads()
                                .chunk(object, chunk)
                                .thenCompose(batches ->
                                        taken(replica.refill(partition.leaderEpoch(), from(start, batches))))));
    }

    private CompletableFuture<Void> endTransactions(RemotePart replica, Manifest manifest, List<ProducerStatus> open) {
        if (open.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        UploadedOutcomes outcomes = new UploadedOutcomes(open);
        List<RemoteObject> entries = manifest.entries().stream()
                .filter(entry -> outcomes.needsBelow(entry.nextOffset()))
                .toList();
        return context.downloads()
                .objects(entries)
                .thenCompose(objects -> inTurn(objects, object -> search(object, outcomes)))
                .thenCompose(searched -> taken(replica.endTransactions(partition.leaderEpoch(), outcomes.markers())));
    }

    private CompletableFuture<Void> search(RemoteObject object, UploadedOutcomes outcomes) {
        if (!outcomes.needsBelow(object.nextOffset())) {
            return CompletableFuture.completedFuture(null);
        }
        return context.downloads()
                .index(object)
                .thenCompose(index -> inTurn(
                        index.chunks(),
                        chunk -> outcomes.needsBelow(chunk.nextOffset())
                                ? context.downloads()
                                        .chunk(object, chunk)
                                        .thenAccept(batches -> outcomes.read(index, batches))
                                : CompletableFuture.completedFuture(null)));
    }

    /** Begins each step when the one before has ended. */
    private static <T> CompletableFuture<Void> inTurn(List<T> items, Function<T, CompletableFuture<Void>> step) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (T item : items) {
            done = done.thenCompose(before -> step.apply(item));
        }
        return done;
    }

    private static ByteBuffer from(long offset, ByteBuffer batches) {
        int position = 0;
        while (BatchHeader.read(batches, position).nextOffset() <= offset) {
            position += BatchHeader.read(batches, position).sizeBytes();
        }
        return batches.slice(position, batches.limit() - position);
    }

    private static CompletableFuture<Void> taken(CompletableFuture<Boolean> change) {
        return change.thenCompose(isTaken -> isTaken
                ? CompletableFuture.completedFuture(null)
                : RemoteContext.failure("the replica did not take the records from remote storage"));
    }
}
