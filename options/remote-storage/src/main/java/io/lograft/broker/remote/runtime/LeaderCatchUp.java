package io.lograft.broker.remote.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectBuilder;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.format.RemoteTransactionOutcomeFinder;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.replica.runtime.LeaderCatchUpGate;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RemoteExtent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
    private final RemoteWorkQueues queues;
    private final Consumer<ObjectStoreException> failures;
    private long beginAtMs = Long.MIN_VALUE;

    LeaderCatchUp(TieredLeadershipId partition, RemoteWorkQueues queues, Consumer<ObjectStoreException> failures) {
        this.queues = queues;
        this.partition = partition;
        this.context = partition.context();
        this.failures = failures;
    }

    /** Starts an attempt, unless one is running or has just ended. */
    void begin(LeaderCatchUpGate replica) {
        RemoteExtent extent = pointer().extent();
        if (context.loop().clock().nowMs() < beginAtMs || !extent.hasRecords()) {
            return;
        }
        beginAtMs = Long.MAX_VALUE;
        (extent.isBackup() ? queues.refills() : queues.catchUps()).execute(() -> {
            try {
                catchUp(replica);
            } catch (ObjectStoreException failure) {
                failures.accept(
                        extent.isBackup() && ObjectStoreException.isLoss(failure)
                                ? new ObjectStoreException(
                                        failure.kind(),
                                        failure.getMessage() + ". " + RemoteStorageContext.LOST_OBJECT_ADVICE)
                                : failure);
            }
            beginAtMs = context.loop().clock().nowMs() + RETRY_MS;
        });
    }

    private void catchUp(LeaderCatchUpGate replica) {
        MetadataRecord.RemoteLogRecord pointer = pointer();
        // The attempt may have waited for its turn.
        if (!pointer.extent().hasRecords() || !replica.awaits(partition.leaderEpoch())) {
            return;
        }
        RemoteManifest manifest = await(context.downloads().storedManifest(pointer.manifestKey()));
        if (replica.lacksUploads() && manifest.extent().isBackup()) {
            refill(replica, manifest);
        } else if (replica.lacksUploads()) {
            startAtEnd(replica, manifest);
        }
        endTransactions(replica, manifest);
    }

    private MetadataRecord.RemoteLogRecord pointer() {
        return context.image().get().remote().log(partition.id());
    }

    private void startAtEnd(LeaderCatchUpGate replica, RemoteManifest manifest) {
        List<ProducerStates.Entry> producers =
                await(context.downloads().producers(manifest.entries().getLast()));
        requireAccepted(
                replica.startAt(partition.leaderEpoch(), manifest.extent().endOffset(), producers));
    }

    private void refill(LeaderCatchUpGate replica, RemoteManifest manifest) {
        RemoteObjectDownloader downloads = context.downloads();
        // A backup follows a deletion of records only after a moment.
        long start = Math.max(manifest.extent().startOffset(), replica.localStartOffset());
        List<RemoteObject> objects = await(downloads.objects(manifest.entries()));
        requireAccepted(replica.startAt(partition.leaderEpoch(), start, List.of()));
        var producers = RemoteObjectDownloader.awaitUnlessLost(downloads.producers(objects.getLast()));
        requireAccepted(replica.inherit(partition.leaderEpoch(), stateOf(objects, producers)));
        for (RemoteObject object : objects) {
            for (RemoteObjectIndex.Chunk chunk : await(downloads.index(object)).chunks()) {
                if (chunk.nextOffset() > start) {
                    ByteBuffer batches = RemoteObjectTrimmer.batchesFrom(start, await(downloads.chunk(object, chunk)));
                    requireAccepted(replica.refill(partition.leaderEpoch(), batches));
                }
            }
        }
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

    private void endTransactions(LeaderCatchUpGate replica, RemoteManifest manifest) {
        List<PartitionProducerStatus> open = await(replica.unendedTransactions(partition.leaderEpoch()));
        if (open.isEmpty()) {
            return;
        }
        RemoteTransactionOutcomeFinder outcomes = new RemoteTransactionOutcomeFinder(open);
        List<RemoteObject> entries = manifest.entries().stream()
                .filter(entry -> outcomes.needsBelow(entry.nextOffset()))
                .toList();
        for (RemoteObject object : await(context.downloads().objects(entries))) {
            if (outcomes.needsBelow(object.nextOffset())) {
                search(object, outcomes);
            }
        }
        requireAccepted(replica.endTransactions(partition.leaderEpoch(), outcomes.markers()));
    }

    private void search(RemoteObject object, RemoteTransactionOutcomeFinder outcomes) {
        RemoteObjectIndex index = await(context.downloads().index(object));
        for (RemoteObjectIndex.Chunk chunk : index.chunks()) {
            if (outcomes.needsBelow(chunk.nextOffset())) {
                outcomes.read(index, await(context.downloads().chunk(object, chunk)));
            }
        }
    }

    private static void requireAccepted(CompletableFuture<Boolean> change) {
        if (!await(change)) {
            throw RemoteStorageContext.failure("the replica did not take the records from remote storage");
        }
    }
}
