package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;
import static io.lograft.broker.remote.format.RemoteObjectDownloader.awaitUnlessLost;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.UnreferencedKeyFinder;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.BucketLeaseKey;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.legacy.LegacyOffsetBackup;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.task.ClusterTask;
import io.lograft.broker.remote.task.DeletionGracePeriod;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.Backoff;
import io.lograft.model.Deletion;
import io.lograft.model.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes, once a day, the obsolete remote storage objects of former clusters whose data this cluster took over in a
 * restore. These are the former clusters' backups, and objects whose records this cluster has since deleted or uploaded
 * again. No partition's manifest can reference such an object again, so partition leaders need not be involved. Owned
 * by: the loop that runs the cluster's tasks. The sweep has no state, and runs on the restore's loop.
 *
 * <p>It holds 1,000 keys, sends one request at a time, and pauses after each listing or partition.
 */
public final class FormerClusterObjectCleaner implements ClusterTask {
    private static final Logger LOG = LoggerFactory.getLogger(FormerClusterObjectCleaner.class);
    private static final Schedule SCHEDULE =
            new Schedule(5_000, Duration.ofDays(1).toMillis(), new Backoff(60_000, 60_000));

    /** The pause after one partition's keys within one listing. */
    private static final long PAUSE_MS = 100;

    private final RestoreContext context;
    private final TaskQueue sweeps;
    private final long delayMs;

    /** Null while the metadata have no take-over. */
    private DeletionGracePeriod delay;

    /** Nothing is deleted until {@code delayMs} after the take-over, so a restore that went wrong can be repeated. */
    public FormerClusterObjectCleaner(RestoreContext context, long delayMs) {
        this.context = context;
        this.sweeps = new TaskQueue(context.loop(), 1);
        this.delayMs = delayMs;
    }

    @Override
    public String name() {
        return "takeover_cleanup";
    }

    @Override
    public Schedule schedule() {
        return SCHEDULE;
    }

    @Override
    public void observe(ClusterImage image) {
        Optional<OriginRecord> origin =
                image.remote().origin().filter(known -> !known.takenOver().isEmpty());
        if (origin.isEmpty()) {
            delay = null;
        } else if (delay == null || delay.sinceWallMs() != origin.get().takenOverMs()) {
            delay = DeletionGracePeriod.seen(delayMs, origin.get().takenOverMs(), context.clock());
        }
    }

    @Override
    public boolean isEnabled(ClusterImage image) {
        return delay != null
                && delay.isOver(context.clock())
                && image.deletionGate().allows(Deletion.ABANDONED_OBJECTS);
    }

    @Override
    public CompletableFuture<RunResult> run(ClusterImage image) {
        return sweeps.supply(() -> sweep(image));
    }

    /** Cleans up the objects of the clusters that this cluster has taken over, once the takeover is backed up. */
    private RunResult sweep(ClusterImage image) {
        try {
            if (!isTakeOverBackedUp(image.clusterId())) {
                return RunResult.UNFINISHED;
            }
            image.remote().takenOver().forEach(this::sweepCluster);
            return RunResult.DONE;
        } catch (ObjectStoreException failed) {
            LOG.warn("cannot delete the objects that were taken over yet: {}", failed.getMessage());
            return RunResult.UNFINISHED;
        }
    }

    /** Until then the source's backup may be the only one, as this cluster's may be from before the restore. */
    private boolean isTakeOverBackedUp(String clusterId) {
        return LoadedClusterBackup.metadataOf(context.bucket(), clusterId)
                .content()
                .map(MetadataBackup::image)
                .filter(saved -> !saved.remote().takenOver().isEmpty())
                .filter(saved -> LegacyOffsetBackup.belongsTo(saved)
                        || LoadedClusterBackup.pointOf(context.bucket(), saved)
                                .content()
                                .isPresent())
                .isPresent();
    }

    private void sweepCluster(String clusterId) {
        deleteBelow(BackupObjectKeys.ofCluster(clusterId), key -> true);
        deleteBelow(RestoreNumberAllocator.prefix(clusterId), key -> true);
        deleteBelow(StoreMarkerGuard.prefix(clusterId), key -> true);
        deleteLeases(clusterId);
        context.bucket().eachListing(clusterId, (id, keys) -> {
            sweepPartition(id, keys);
            Task.sleep(PAUSE_MS);
        });
    }

    /**
     * A lease that names a source stays. It tells other clusters that this one goes back to that source too, and may
     * need its objects.
     */
    private void deleteLeases(String clusterId) {
        deleteBelow(
                BucketLeaseKey.prefix(clusterId),
                key -> BucketLeaseKey.parse(key)
                        .map(lease -> lease.source().isEmpty())
                        .orElse(true));
    }

    /** The keys of a deleted topic go with its purge. Those of a partition that has adopted none of them stay. */
    private void sweepPartition(PartitionId id, List<ObjectStore.Listed> keys) {
        ClusterImage image = context.image().get();
        RemoteLogRecord pointer = image.remote().log(id);
        if (image.partition(id).isEmpty() || pointer.generation() == 0) {
            return;
        }
        List<String> obsolete = keys.stream()
                .map(ObjectStore.Listed::key)
                .filter(key -> isObsolete(key, pointer))
                .toList();
        if (obsolete.isEmpty() || !pointer.hasManifest()) {
            delete(obsolete.stream());
            return;
        }
        List<UnreferencedKeyFinder.Candidate> candidates = obsolete.stream()
                .map(key -> new UnreferencedKeyFinder.Candidate(key, RestoreManifestSelection.nameOf(key)))
                .toList();
        RemoteManifest manifest = await(context.bucket().downloads().storedManifest(pointer.manifestKey()));
        delete(unreferenced(new UnreferencedKeyFinder(candidates, manifest.referencedEntries())).stream());
    }

    /** An object that a tier does not name may have been uploaded after the restore, so it stays until its offsets expire. */
    private static boolean isObsolete(String key, RemoteLogRecord pointer) {
        boolean hasLeftAll = pointer.extent().isBackup() || pointer.extent().equals(RemoteExtent.NONE);
        return RemoteObjectKeys.parse(key)
                .filter(name -> !name.kind().equals(RemoteObjectKeys.OBJECT)
                        || hasLeftAll
                        || name.number() < pointer.extent().startOffset())
                .isPresent();
    }

    /** Gives the finder its pages. A lost page keeps all keys within its offsets, because a rebuilt manifest may need them. */
    private List<String> unreferenced(UnreferencedKeyFinder finder) {
        for (var page = finder.nextPage(); page.isPresent(); page = finder.nextPage()) {
            awaitUnlessLost(context.bucket().downloads().page(page.get()))
                    .ifPresentOrElse(finder::pageLoaded, finder::skipPage);
        }
        return finder.unreferenced();
    }

    private void delete(Stream<String> keys) {
        keys.gather(Gatherers.windowFixed(ObjectStore.KEYS_MAX))
                .forEach(part -> await(context.bucket().store().delete(part)));
    }

    private void deleteBelow(String prefix, Predicate<String> isObsolete) {
        delete(context.bucket().listAll(prefix).stream()
                .map(ObjectStore.Listed::key)
                .filter(isObsolete));
    }
}
