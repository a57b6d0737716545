package io.lograft.broker.remote.runtime;

import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectBuilder;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteTransactionOutcomeFinder;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.replica.runtime.ReplicaRemoteStorage;
import io.lograft.metadata.command.MetadataRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Brings a new leader's log up to date when it ends before the partition's data in remote storage does. A tiered log
 * restarts at the remote end offset, with the producer state from the last uploaded object. A compacted log is instead
 * refilled from its backup, because compaction needs all records. Transactions still open below the remote end offset
 * are committed or aborted as the uploaded objects show. Owned by: the remote storage event loop.
 */
final class LeaderCatchUp {
    private static final long RETRY_MS = 5_000;

    private final TieredLeadershipId partition;
    private final RemoteStorageContext context;
    private final Consumer<ObjectStoreException> failures;
    private long beginAtMs = Long.MIN_VALUE;

    LeaderCatchUp(TieredLeadershipId partition, Consumer<ObjectStoreException> failures) {
        this.partition = partition;
        this.context = partition.context();
        this.failures = failures;
    }

    /** Starts an attempt, unless one is running or has just ended. */
    void begin(ReplicaRemoteStorage replica) {
        MetadataRecord.RemoteLogRecord pointer = context.image().get().remote().log(partition.id());
        if (context.loop().clock().nowMs() < beginAtMs || !pointer.extent().hasRecords()) {
            return;
        }
        beginAtMs = Long.MAX_VALUE;
        CompletableFuture<Void> done = context.downloads()
                .storedManifest(pointer.manifestKey())
                .thenCompose(manifest -> reachEnd(replica, manifest)
                        .thenCompose(reached -> replica.unendedTransactions(partition.leaderEpoch()))
                        .thenCompose(open -> endTransactions(replica, manifest, open)));
        context.when(done, (nothing, failure) -> {
            beginAtMs = context.loop().clock().nowMs() + RETRY_MS;
            if (pointer.extent().isBackup() && ObjectStoreException.isLoss(failure)) {
                failures.accept(new ObjectStoreException(
                        failure.kind(), failure.getMessage() + ". " + RemoteStorageContext.LOST_OBJECT_ADVICE));
            } else if (failure != null) {
                failures.accept(failure);
            }
        });
    }

    private CompletableFuture<Void> reachEnd(ReplicaRemoteStorage replica, RemoteManifest manifest) {
        if (!replica.lacksUploads()) {
            return CompletableFuture.completedFuture(null);
        }
        return manifest.extent().isBackup() ? refill(replica, manifest) : startAtEnd(replica, manifest);
    }

    private CompletableFuture<Void> startAtEnd(ReplicaRemoteStorage replica, RemoteManifest manifest) {
        return context.downloads()
                .producers(manifest.entries().getLast())
                .thenCompose(producers -> requireAccepted(replica.startAt(
                        partition.leaderEpoch(), manifest.extent().endOffset(), producers)));
    }

    private CompletableFuture<Void> refill(ReplicaRemoteStorage replica, RemoteManifest manifest) {
        // A backup follows a deletion of records only after a moment.
        long start = Math.max(manifest.extent().startOffset(), replica.localStartOffset());
        return context.downloads()
                .objects(manifest.entries())
                .thenCompose(objects -> requireAccepted(replica.startAt(partition.leaderEpoch(), start, List.of()))
                        .thenCompose(started -> RemoteObjectDownloader.unlessLost(
                                context.downloads().producers(objects.getLast())))
                        .thenCompose(producers ->
                                requireAccepted(replica.inherit(partition.leaderEpoch(), stateOf(objects, producers))))
                        .thenCompose(inherited -> sequentially(objects, object -> refill(replica, object, start))));
    }

    /** A record is at least as old as its upload, and the last object lists the producers that had not expired. */
    private SourceLogState stateOf(List<RemoteObject> objects, Optional<List<ProducerStates.Entry>> producers) {
        List<AppendTimes.Mark> uploads = objects.stream()
                .map(object ->
                        new AppendTimes.Mark(partition.leaderEpoch() - 1, object.nextOffset(), object.uploadedMs()))
                .toList();
        Optional<Map<Long, Long>> producerTimes = producers
                .filter(RemoteObjectBuilder::hasAllProducers)
                .map(entries -> entries.stream()
                        .collect(Collectors.toMap(
                                ProducerStates.Entry::producerId, ProducerStates.Entry::appendedMs, Math::max)));
        return new SourceLogState(
                uploads,
                producerTimes.isPresent() ? objects.getLast().nextOffset() : 0,
                producerTimes.orElse(Map.of()),
                0,
                0);
    }

    private CompletableFuture<Void> refill(ReplicaRemoteStorage replica, RemoteObject object, long start) {
        return context.downloads()
                .index(object)
                .thenCompose(index -> sequentially(
                        index.chunks().stream()
                                .filter(chunk -> chunk.nextOffset() > start)
                                .toList(),
                        chunk -> context.downloads()
                                .chunk(object, chunk)
                                .thenCompose(batches -> requireAccepted(replica.refill(
                                        partition.leaderEpoch(), RemoteObjectTrimmer.batchesFrom(start, batches))))));
    }

    private CompletableFuture<Void> endTransactions(
            ReplicaRemoteStorage replica, RemoteManifest manifest, List<PartitionProducerStatus> open) {
        if (open.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        RemoteTransactionOutcomeFinder outcomes = new RemoteTransactionOutcomeFinder(open);
        List<RemoteObject> entries = manifest.entries().stream()
                .filter(entry -> outcomes.needsBelow(entry.nextOffset()))
                .toList();
        return context.downloads()
                .objects(entries)
                .thenCompose(objects -> sequentially(objects, object -> search(object, outcomes)))
                .thenCompose(searched ->
                        requireAccepted(replica.endTransactions(partition.leaderEpoch(), outcomes.markers())));
    }

    private CompletableFuture<Void> search(RemoteObject object, RemoteTransactionOutcomeFinder outcomes) {
        if (!outcomes.needsBelow(object.nextOffset())) {
            return CompletableFuture.completedFuture(null);
        }
        return context.downloads()
                .index(object)
                .thenCompose(index -> sequentially(
                        index.chunks(),
                        chunk -> outcomes.needsBelow(chunk.nextOffset())
                                ? context.downloads()
                                        .chunk(object, chunk)
                                        .thenAccept(batches -> outcomes.read(index, batches))
                                : CompletableFuture.completedFuture(null)));
    }

    /** Begins each step when the one before has ended. */
    private static <T> CompletableFuture<Void> sequentially(List<T> items, Function<T, CompletableFuture<Void>> step) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (T item : items) {
            done = done.thenCompose(before -> step.apply(item));
        }
        return done;
    }

    private static CompletableFuture<Void> requireAccepted(CompletableFuture<Boolean> change) {
        return change.thenCompose(isTaken -> isTaken
                ? CompletableFuture.completedFuture(null)
                : RemoteStorageContext.failure("the replica did not take the records from remote storage"));
    }
}
