package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.NewestBackup;
import io.lograft.broker.remote.format.SchemasBackup;
import io.lograft.broker.remote.store.StoreException;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The newest readable backups of one cluster.
 *
 * @param notes sentences about backups that could not be read
 */
record ClusterBackup(
        MetadataBackup metadata,
        SavedProgress groups,
        SavedProgress queues,
        Optional<SchemasBackup> schemas,
        List<String> notes) {
    /** The metadata's backups, the oldest first. */
    static CompletableFuture<List<BackupKeys.Version>> versions(BucketReader bucket, String clusterId) {
        return bucket.store().listAll(BackupKeys.METADATA.prefix(clusterId)).thenApply(BackupKeys::versions);
    }

    static CompletableFuture<NewestBackup<MetadataBackup>> metadataOf(BucketReader bucket, String clusterId) {
        return versions(bucket, clusterId)
                .thenCompose(versions -> NewestBackup.among(bucket.store(), versions, ClusterBackup::decode));
    }

    static CompletableFuture<ClusterBackup> read(BucketReader bucket, String clusterId) {
        return metadataOf(bucket, clusterId).thenCompose(newest -> {
            MetadataBackup metadata = checked(newest, clusterId);
            return schemasOf(bucket, clusterId)
                    .thenCompose(schemas -> SavedProgress.read(bucket, clusterId, BackupKeys.GROUPS)
                            .thenCombine(
                                    SavedProgress.read(bucket, clusterId, BackupKeys.QUEUES),
                                    (groups, queues) -> new ClusterBackup(
                                            metadata,
                                            groups,
                                            queues,
                                            schemas.content(),
                                            Stream.of(newest.notes(), groups.notes(), queues.notes(), schemas.notes())
                                                    .flatMap(List::stream)
                                                    .toList())));
        });
    }

    private static CompletableFuture<NewestBackup<SchemasBackup>> schemasOf(BucketReader bucket, String clusterId) {
        return bucket.store()
                .listAll(BackupKeys.SCHEMAS.prefix(clusterId))
                .thenCompose(
                        keys -> NewestBackup.among(bucket.store(), BackupKeys.versions(keys), SchemasBackup::decode));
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

    private static MetadataBackup decode(String key, byte[] bytes) throws StoreException {
        try {
            return MetadataBackup.read(key, new ByteArrayInputStream(bytes));
        } catch (IOException unreadable) {
            throw new StoreException(StoreException.Kind.DAMAGED, unreadable.getMessage(), unreadable);
        }
    }

    ClusterImage image() {
        return metadata.image();
    }

    /** When the newest offsets were saved; 0 if there are none. */
    long offsetsMs() {
        return Math.max(groups.timeMs(), queues.timeMs());
    }
}
