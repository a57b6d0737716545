package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.remote.backup.MetadataBackupWriter;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.NewestBackup;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.broker.remote.legacy.LegacyOffsetBackup;
import io.lograft.broker.remote.legacy.LegacyOffsetBackupSet;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The newest readable backups of one cluster's metadata, offsets and schemas, as loaded from remote storage for a
 * restore. The offsets come from a restore point, which is one backup of the positions of all consumer groups and
 * queues. If there is no restore point, they come from backups in a legacy format.
 *
 * @param groups the groups' offsets in the legacy format; like {@code queues}, empty if there is a restore point
 * @param schemasClusterId the id of the cluster whose schema backup was loaded. If the backed-up cluster was itself
 *     restored and has saved no schemas since, this is an earlier cluster
 * @param notes messages about backups that could not be read
 */
record LoadedClusterBackup(
        MetadataBackup metadata,
        NewestBackup<RestorePoint> point,
        LegacyOffsetBackupSet groups,
        LegacyOffsetBackupSet queues,
        Optional<SchemaRegistryBackupFile> schemas,
        String schemasClusterId,
        List<String> notes) {
    /** A client may commit any number, and a gap takes a segment for every 2^31 offsets. */
    private static final long PLAUSIBLE_OFFSET_MAX = 1L << 38;

    /** A backup of the cluster with this id. */
    private record Owned<T>(String clusterId, NewestBackup<T> backup) {}

    /** The metadata's backups, the oldest first. */
    static List<BackupObjectKeys.Version> versions(RestoreBucketLister bucket, String clusterId) {
        return BackupObjectKeys.versions(bucket.listAll(BackupObjectKeys.METADATA.prefix(clusterId)));
    }

    static NewestBackup<MetadataBackup> metadataOf(RestoreBucketLister bucket, String clusterId) {
        return await(NewestBackup.among(bucket.store(), versions(bucket, clusterId), MetadataBackupWriter::decode));
    }

    static LoadedClusterBackup read(RestoreBucketLister bucket, String clusterId) {
        NewestBackup<MetadataBackup> newest = metadataOf(bucket, clusterId);
        MetadataBackup metadata = checked(newest, clusterId);
        NewestBackup<RestorePoint> point = ownOrInherited(bucket, metadata.image(), image -> pointOf(bucket, image))
                .backup();
        // A source that still runs saves the schemas before the point that needs them.
        Owned<SchemaRegistryBackupFile> schemas =
                ownOrInherited(bucket, metadata.image(), image -> schemasOf(bucket, image.clusterId()));
        LegacyOffsetBackupSet groups = inPlaceOf(point, bucket, clusterId, BackupObjectKeys.GROUPS);
        LegacyOffsetBackupSet queues = inPlaceOf(point, bucket, clusterId, BackupObjectKeys.QUEUES);
        List<String> notes = Stream.of(
                        newest.notes(),
                        point.notes(),
                        groups.notes(),
                        queues.notes(),
                        schemas.backup().notes())
                .flatMap(List::stream)
                .toList();
        return new LoadedClusterBackup(
                metadata, point, groups, queues, schemas.backup().content(), schemas.clusterId(), notes);
    }

    /** A cluster without a restore point may have the older backups of its coordinators. */
    private static LegacyOffsetBackupSet inPlaceOf(
            NewestBackup<RestorePoint> point, RestoreBucketLister bucket, String clusterId, BackupObjectKeys kind) {
        return point.content().isPresent()
                ? LegacyOffsetBackupSet.NONE
                : await(LegacyOffsetBackupSet.read(bucket.store(), clusterId, kind));
    }

    /** Until a restored cluster has saved offsets or schemas of its own, those that it has come from still hold. */
    private static <T> Owned<T> ownOrInherited(
            RestoreBucketLister bucket, ClusterImage image, Function<ClusterImage, NewestBackup<T>> newest) {
        NewestBackup<T> found = newest.apply(image);
        boolean hasNone = found.content().isEmpty() && found.notes().isEmpty();
        return image.remote()
                .origin()
                .filter(origin -> hasNone && !LegacyOffsetBackup.belongsTo(image))
                .flatMap(origin -> metadataOf(bucket, origin.source()).content())
                .map(former -> ownOrInherited(bucket, former.image(), newest))
                .orElseGet(() -> new Owned<>(image.clusterId(), found));
    }

    /** Version 0.8.0 or earlier may have restored old metadata. The cluster's restore points are outdated then. */
    static NewestBackup<RestorePoint> pointOf(RestoreBucketLister bucket, ClusterImage image) {
        return LegacyOffsetBackup.belongsTo(image)
                ? new NewestBackup<>(Optional.empty(), 0, List.of())
                : await(NewestBackup.in(
                        bucket.store(), BackupObjectKeys.POINTS.prefix(image.clusterId()), RestorePoint::decode));
    }

    private static NewestBackup<SchemaRegistryBackupFile> schemasOf(RestoreBucketLister bucket, String clusterId) {
        return await(NewestBackup.in(
                bucket.store(), BackupObjectKeys.SCHEMAS.prefix(clusterId), SchemaRegistryBackupFile::decode));
    }

    private static MetadataBackup checked(NewestBackup<MetadataBackup> newest, String clusterId) {
        MetadataBackup metadata = newest.content()
                .orElseThrow(
                        () -> RestoreFailures.failed("cluster " + clusterId + " has no readable backup of its metadata"
                                + newest.notes().stream()
                                        .findFirst()
                                        .map(why -> ": " + why)
                                        .orElse("")));
        String savedId = metadata.image().clusterId();
        if (!savedId.equals(clusterId)) {
            throw RestoreFailures.failed("the backup below " + clusterId + "/ is that of cluster " + savedId
                    + "; its keys must keep their names");
        }
        return metadata;
    }

    ClusterImage image() {
        return metadata.image();
    }

    /**
     * The newest cluster whose restore all parts know of. The schemas may be an ancestor's, and the metadata may have been
     * saved before their own cluster's restore began.
     */
    Optional<String> lastKnownRestore() {
        return image().remote().origin().map(origin -> schemasClusterId);
    }

    List<BackedUpGroupOffset> groupOffsets() {
        return point.content().map(RestorePoint::groups).orElseGet(groups::offsets);
    }

    List<BackedUpGroupOffset> queueOffsets() {
        return point.content().map(RestorePoint::queues).orElseGet(queues::offsets);
    }

    /** When the newest offsets were saved; 0 if there are none. */
    long offsetsMs() {
        return Math.max(point.timeMs(), Math.max(groups.timeMs(), queues.timeMs()));
    }

    /** How far each partition is known to have come. For one without uploads, that may be far beyond its restored end. */
    ToLongFunction<PartitionId> reachedOffsets() {
        Map<PartitionId, Long> read = Stream.concat(groupOffsets().stream(), queueOffsets().stream())
                .filter(saved -> saved.offset() <= PLAUSIBLE_OFFSET_MAX)
                .collect(Collectors.toMap(BackedUpGroupOffset::partition, BackedUpGroupOffset::offset, Math::max));
        return id -> Math.max(
                read.getOrDefault(id, 0L), image().remote().log(id).extent().endOffset());
    }
}
