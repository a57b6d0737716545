package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.backup.MetadataSeries;
import io.lograft.broker.remote.backup.RestorePoints;
import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.NewestBackup;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.format.SchemasBackup;
import io.lograft.broker.remote.legacy.SavedProgress;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The newest readable backups of one cluster.
 *
 * @param groups empty if there is a restore point, as are the queues
 * @param notes sentences about backups that could not be read
 */
record ClusterBackup(
        MetadataBackup metadata,
        NewestBackup<RestorePoint> point,
        SavedProgress groups,
        SavedProgress queues,
        Optional<SchemasBackup> schemas,
        List<String> notes) {
    /** A client may commit any number, and a gap takes a segment for every 2^31 offsets. */
    private static final long BELIEVED_OFFSET_MAX = 1L << 38;

    /** The metadata's backups, the oldest first. */
    static CompletableFuture<List<BackupKeys.Version>> versions(BucketReader bucket, String clusterId) {
        return bucket.store().listAll(BackupKeys.METADATA.prefix(clusterId)).thenApply(BackupKeys::versions);
    }

    static CompletableFuture<NewestBackup<MetadataBackup>> metadataOf(BucketReader bucket, String clusterId) {
        return versions(bucket, clusterId)
                .thenCompose(versions -> NewestBackup.among(bucket.store(), versions, MetadataSeries::decode));
    }

    static CompletableFuture<ClusterBackup> read(BucketReader bucket, String clusterId) {
        return metadataOf(bucket, clusterId).thenCompose(newest -> {
            MetadataBackup metadata = checked(newest, clusterId);
            return ownOrInheritedPoint(bucket, metadata.image()).thenCompose(point -> {
                var schemas = schemasOf(bucket, clusterId);
                Function<BackupKeys, CompletableFuture<SavedProgress>> legacy =
                        kind -> point.content().isPresent()
                                ? CompletableFuture.completedFuture(SavedProgress.NONE)
                                : SavedProgress.read(bucket.store(), clusterId, kind);
                var groups = legacy.apply(BackupKeys.GROUPS);
                var queues = legacy.apply(BackupKeys.QUEUES);
                return CompletableFuture.allOf(schemas, groups, queues)
                        .thenApply(all -> new ClusterBackup(
                                metadata,
                                point,
                                groups.join(),
                                queues.join(),
                                schemas.join().content(),
                                Stream.of(
                                                newest.notes(),
                                                point.notes(),
                                                groups.join().notes(),
                                                queues.join().notes(),
                                                schemas.join().notes())
                                        .flatMap(List::stream)
                                        .toList()));
            });
        });
    }

    /** Until a restored cluster has saved offsets of its own, the point that it has come from still holds. */
    private static CompletableFuture<NewestBackup<RestorePoint>> ownOrInheritedPoint(
            BucketReader bucket, ClusterImage image) {
        return pointOf(bucket, image).thenCompose(own -> {
            Optional<String> source = image.remote().origin().map(OriginRecord::source);
            if (source.isEmpty()
                    || own.content().isPresent()
                    || !own.notes().isEmpty()
                    || !RestorePoints.areTakenIn(image)) {
                return CompletableFuture.completedFuture(own);
            }
            return metadataOf(bucket, source.get())
                    .thenCompose(former -> former.content()
                            .map(saved -> ownOrInheritedPoint(bucket, saved.image()))
                            .orElseGet(() -> CompletableFuture.completedFuture(own)));
        });
    }

    /** Restored metadata may have an older version again. The cluster's restore points are outdated then. */
    static CompletableFuture<NewestBackup<RestorePoint>> pointOf(BucketReader bucket, ClusterImage image) {
        return !RestorePoints.areTakenIn(image)
                ? CompletableFuture.completedFuture(new NewestBackup<>(Optional.empty(), 0, List.of()))
                : NewestBackup.in(bucket.store(), BackupKeys.POINTS.prefix(image.clusterId()), RestorePoint::decode);
    }

    private static CompletableFuture<NewestBackup<SchemasBackup>> schemasOf(BucketReader bucket, String clusterId) {
        return NewestBackup.in(bucket.store(), BackupKeys.SCHEMAS.prefix(clusterId), SchemasBackup::decode);
    }

    private static MetadataBackup checked(NewestBackup<MetadataBackup> newest, String clusterId) {
        MetadataBackup metadata = newest.content()
                .orElseThrow(
                        () -> new RestoreException("cluster " + clusterId + " has no readable backup of its metadata"
                                + newest.notes().stream()
                                        .findFirst()
                                        .map(why -> ": " + why)
                                        .orElse("")));
        String savedId = metadata.image().clusterId();
        if (!savedId.equals(clusterId)) {
            throw new RestoreException("the backup below " + clusterId + "/ is that of cluster " + savedId
                    + "; its keys must keep their names");
        }
        return metadata;
    }

    ClusterImage image() {
        return metadata.image();
    }

    /** When the newest offsets were saved; 0 if there are none. */
    long offsetsMs() {
        return Math.max(point.timeMs(), Math.max(groups.timeMs(), queues.timeMs()));
    }

    /** How far each partition is known to have come. For one without uploads, that may be far beyond its restored end. */
    ToLongFunction<PartitionId> reachedOffsets() {
        Map<PartitionId, Long> read = Stream.concat(
                        point.content().stream().flatMap(saved -> Stream.of(saved.groups(), saved.queues())),
                        Stream.of(groups.offsets(), queues.offsets()))
                .flatMap(List::stream)
                .filter(saved -> saved.offset() <= BELIEVED_OFFSET_MAX)
                .collect(Collectors.toMap(SavedOffset::partition, SavedOffset::offset, Math::max));
        return id -> Math.max(
                read.getOrDefault(id, 0L), image().remote().log(id).extent().endOffset());
    }
}
