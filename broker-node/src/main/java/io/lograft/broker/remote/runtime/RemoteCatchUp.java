package io.lograft.broker.remote.runtime;

import io.lograft.broker.remote.format.Manifest;
import io.lograft.broker.remote.format.ObjectIndex;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.store.StoreException;
import io.lograft.broker.replica.runtime.RemotePart;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Brings a replica that is to lead up to the remote end. A tiered log starts over there, with the producers of the last
 * object. A compacted log is refilled from its backup, as compaction needs all records. Owned by: the context's loop.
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

    /** Does nothing while an attempt is under way, or shortly after one. */
    void begin(RemotePart replica) {
        MetadataRecord.RemoteLogRecord pointer = context.image().get().remote().log(partition.id());
        if (context.loop().clock().nowMs() < beginAtMs || !pointer.extent().hasRecords()) {
            return;
        }
        beginAtMs = Long.MAX_VALUE;
        CompletableFuture<Void> done = context.downloads()
                .manifest(pointer.manifestKey())
                .thenCompose(manifest ->
                        manifest.extent().isBackup() ? refill(replica, manifest) : startAtEnd(replica, manifest));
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

    private CompletableFuture<Void> startAtEnd(RemotePart replica, Manifest manifest) {
        return context.downloads()
                .producers(manifest.entries().getLast())
                .thenCompose(producers -> taken(replica.startAt(
                        partition.leaderEpoch(), manifest.extent().endOffset(), producers)));
    }

    private CompletableFuture<Void> refill(RemotePart replica, Manifest manifest) {
        // A backup follows a deletion of records only after a moment.
        long start = Math.max(manifest.extent().startOffset(), replica.localStartOffset());
        return context.downloads().objects(manifest.entries()).thenCompose(objects -> {
            CompletableFuture<Void> done = taken(replica.startAt(partition.leaderEpoch(), start, List.of()));
            for (RemoteObject object : objects) {
                done = done.thenCompose(before -> context.downloads().index(object))
                        .thenCompose(index -> refill(replica, object, index, start));
            }
            return done;
        });
    }

    private CompletableFuture<Void> refill(RemotePart replica, RemoteObject object, ObjectIndex index, long start) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (ObjectIndex.Chunk chunk : index.chunks()) {
            if (chunk.nextOffset() > start) {
                done = done.thenCompose(before -> context.downloads().chunk(object, chunk))
                        .thenCompose(batches -> taken(replica.refill(partition.leaderEpoch(), from(start, batches))));
            }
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
