package io.lograft.broker.remote.inspect;

import io.lograft.broker.remote.backup.MetadataBackupWriter;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.NewestBackup;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.broker.remote.legacy.LegacyOffsetBackup;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.proto.v1.StorageProblem;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Verifies that the newest backup in each backup directory of remote storage is readable. These are the backups that a
 * cluster restore would use. Blocking; not thread-safe.
 */
record BackupVerifier(BucketVerificationCallState step, ClusterImage image) {
    void run() throws ObjectStoreException {
        boolean hasMetadata = check(BackupObjectKeys.METADATA, MetadataBackupWriter::decode);
        check(BackupObjectKeys.SCHEMAS, SchemaRegistryBackupFile::decode);
        boolean hasPoint = check(BackupObjectKeys.POINTS, RestorePoint::decode);
        if (!hasPoint) {
            check(BackupObjectKeys.GROUPS, LegacyOffsetBackup::decode);
            check(BackupObjectKeys.QUEUES, LegacyOffsetBackup::decode);
        } else if (!hasMetadata && !check(BackupObjectKeys.METADATA, MetadataBackupWriter::decode)) {
            // A new cluster may have no backup yet, but it writes its metadata before its first restore point.
            String directory = BackupObjectKeys.METADATA.prefix(image.clusterId());
            found(directory, directory + " has no backup of the metadata");
        }
    }

    /** Verifies the backups of one kind. Returns false if the object store has none. */
    private boolean check(BackupObjectKeys kind, NewestBackup.Format<?> format) throws ObjectStoreException {
        Map<String, List<BackupObjectKeys.Version>> directories = BackupObjectKeys.versions(
                        ObjectStoreRequestAwaiter.await(step.store().listAll(kind.prefix(image.clusterId()))))
                .stream()
                .collect(Collectors.groupingBy(BackupObjectKeys.Version::directory, TreeMap::new, Collectors.toList()));
        for (List<BackupObjectKeys.Version> versions : directories.values()) {
            NewestBackup<?> newest =
                    ObjectStoreRequestAwaiter.await(NewestBackup.among(step.store(), versions, format));
            newest.notes().forEach(damage -> found(versions.getLast().directory(), damage));
            newest.content().ifPresent(intact -> step.verifiedBackup());
        }
        return !directories.isEmpty();
    }

    private void found(String key, String message) {
        step.found(StorageProblem.newBuilder().setKey(key).setMessage(message).build());
    }
}
