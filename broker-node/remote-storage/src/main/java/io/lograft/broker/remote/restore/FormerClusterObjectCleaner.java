package io.lograft.broker.remote.restore;

import io.lograft.broker.cluster.ClusterTask;
import io.lograft.broker.concurrent.DeletionGracePeriod;
import io.lograft.broker.remote.UnreferencedKeyFinder;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.BucketLeaseKey;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.metadata.command.Feature;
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
 * by: the loop of its {@code RestoreContext}.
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
    private final long delayMs;

    /** Null while the metadata have no take-over. */
    private DeletionGracePeriod delay;

    /** Nothing is deleted until {@code delayMs} after the take-over, so a restore that went wrong can be repeated. */
    public FormerClusterObjectCleaner(RestoreContext context, long delayMs) {
        this.context = context;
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
        return sweep(image).handle((isDone, failure) -> {
            if (failure != null) {
                RestoreFailures.of(failure)
                        .ifPresentOrElse(
                                failed -> LOG.warn(
                                        "cannot delete the objects that were taken over yet: {}", failed.getMessage()),
                                () -> LOG.warn("deleting the objects that were taken over has failed", failure));
            }
            return failure == null && isDone ? RunResult.DONE : RunResult.UNFINISHED;
        });
    }

    /**
     * Cleans up the objects of the clusters that this cluster has taken over. Completes with false if the takeover is
     * not backed up yet, so that the call must be repeated.
     */
    private CompletableFuture<Boolean> sweep(ClusterImage image) {
        return isTakeOverBackedUp(image.clusterId())
                .thenCompose(isBackedUp -> isBackedUp
                        ? AsyncLoops.each(image.remote().takenOver(), 1, this::sweepCluster)
                                .thenApply(all -> true)
                        : CompletableFuture.completedFuture(false));
    }

    /** Until then the source's backup may be the only one, as this cluster's may be from before the restore. */
    private CompletableFuture<Boolean> isTakeOverBackedUp(String clusterId) {
        return LoadedClusterBackup.metadataOf(context.bucket(), clusterId)
                .thenCompose(newest -> newest.content()
                        .map(MetadataBackup::image)
                        .filter(saved -> !saved.remote().takenOver().isEmpty())
                        .map(saved -> LoadedClusterBackup.pointOf(context.bucket(), saved)
                                .thenApply(point ->
                                        point.content().isPresent() || !saved.supports(Feature.RESTORE_POINTS)))
                        .orElseGet(() -> CompletableFuture.completedFuture(false)));
    }

    private CompletableFuture<Void> sweepCluster(String clusterId) {
        return deleteBelow(BackupObjectKeys.ofCluster(clusterId))
                .thenCompose(done -> deleteBelow(RestoreNumberAllocator.prefix(clusterId)))
                .thenCompose(done -> deleteLeases(clusterId))
                .thenCompose(done -> context.bucket()
                        .eachListing(
                                clusterId,
                                (id, keys) -> sweepPartition(id, keys).thenCompose(swept -> pause())));
    }

    /**
     * A lease that names a source stays. It tells other clusters that this one goes back to that source too, and may
     * need its objects.
     */
    private CompletableFuture<Void> deleteLeases(String clusterId) {
        return deleteBelow(
                BucketLeaseKey.prefix(clusterId),
                key -> BucketLeaseKey.parse(key)
                        .map(lease -> lease.source().isEmpty())
                        .orElse(true));
    }

    private CompletableFuture<Void> pause() {
        return RestoreContext.pauses(context.loop(), context.work()).apply(PAUSE_MS);
    }

    /** The keys of a deleted topic go with its purge. Those of a partition that has adopted none of them stay. */
    private CompletableFuture<Void> sweepPartition(PartitionId id, List<ObjectStore.Listed> keys) {
        ClusterImage image = context.image().get();
        RemoteLogRecord pointer = image.remote().log(id);
        if (image.partition(id).isEmpty() || pointer.generation() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        List<String> obsolete = keys.stream()
                .map(ObjectStore.Listed::key)
                .filter(key -> isObsolete(key, pointer))
                .toList();
        if (obsolete.isEmpty() || !pointer.hasManifest()) {
            return delete(obsolete.stream());
        }
        List<UnreferencedKeyFinder.Candidate> candidates = obsolete.stream()
                .map(key -> new UnreferencedKeyFinder.Candidate(key, RestoreManifestSelection.nameOf(key)))
                .toList();
        return context.bucket()
                .downloads()
                .storedManifest(pointer.manifestKey())
                .thenCompose(
                        manifest -> unreferenced(new UnreferencedKeyFinder(candidates, manifest.referencedEntries())))
                .thenCompose(unnamed -> delete(unnamed.stream()));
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
    private CompletableFuture<List<String>> unreferenced(UnreferencedKeyFinder finder) {
        return finder.nextPage()
                .map(page -> RemoteObjectDownloader.unlessLost(
                                context.bucket().downloads().page(page))
                        .thenAccept(entries -> entries.ifPresentOrElse(finder::pageLoaded, finder::skipPage))
                        .thenCompose(loaded -> unreferenced(finder)))
                .orElseGet(() -> CompletableFuture.completedFuture(finder.unreferenced()));
    }

    private CompletableFuture<Void> delete(Stream<String> keys) {
        List<List<String>> parts =
                keys.gather(Gatherers.windowFixed(ObjectStore.KEYS_MAX)).toList();
        return AsyncLoops.each(parts, 1, context.bucket().store()::delete).thenApply(all -> null);
    }

    private CompletableFuture<Void> deleteBelow(String prefix) {
        return deleteBelow(prefix, key -> true);
    }

    private CompletableFuture<Void> deleteBelow(String prefix, Predicate<String> isObsolete) {
        return context.bucket()
                .store()
                .listAll(prefix)
                .thenCompose(keys ->
                        delete(keys.stream().map(ObjectStore.Listed::key).filter(isObsolete)));
    }
}
