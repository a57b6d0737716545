package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.restore.RestoreException.await;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.store.StoreException;
import io.lograft.metadata.ratis.MetadataBackup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The newest backups of one cluster. A damaged backup is replaced by the one before it.
 *
 * @param offsetsMs when the newest offsets were saved; 0 if there are none
 * @param notes sentences about backups that could not be read
 */
record ClusterBackup(
        MetadataBackup metadata,
        List<SavedOffset> groups,
        List<SavedOffset> queues,
        long offsetsMs,
        List<String> notes) {

    private interface Format<T> {
        T decode(String key, byte[] bytes) throws StoreException;
    }

    /** What one directory yields. */
    private record Read<T>(Optional<T> content, long timeMs, List<String> notes) {}

    /** The metadata's backups, the oldest first. */
    static List<BackupKeys.Version> versions(BucketReader bucket, String clusterId) {
        return BackupKeys.versions(bucket.list(BackupKeys.METADATA.prefix(clusterId)));
    }

    static ClusterBackup read(BucketReader bucket, String clusterId) {
        Read<MetadataBackup> metadata = newest(bucket, versions(bucket, clusterId), ClusterBackup::decode);
        if (metadata.content().isEmpty()) {
            throw new RestoreException("cluster " + clusterId + " has no readable backup of its metadata"
                    + metadata.notes().stream()
                            .findFirst()
                            .map(why -> ": " + why)
                            .orElse(""));
        }
        String savedId = metadata.content().get().image().clusterId();
        if (!savedId.equals(clusterId)) {
            throw new RestoreException("the backup below " + clusterId + "/ is that of cluster " + savedId
                    + "; its keys must keep their names");
        }
        List<Read<List<SavedOffset>>> groups = offsets(bucket, BackupKeys.GROUPS.prefix(clusterId));
        List<Read<List<SavedOffset>>> queues = offsets(bucket, BackupKeys.QUEUES.prefix(clusterId));
        List<String> notes = new ArrayList<>(metadata.notes());
        long offsetsMs = 0;
        for (var shards : List.of(groups, queues)) {
            for (Read<List<SavedOffset>> shard : shards) {
                notes.addAll(shard.notes());
                offsetsMs = Math.max(offsetsMs, shard.timeMs());
            }
        }
        return new ClusterBackup(metadata.content().get(), joined(groups), joined(queues), offsetsMs, notes);
    }

    private static MetadataBackup decode(String key, byte[] bytes) throws StoreException {
        try {
            return MetadataBackup.read(key, new ByteArrayInputStream(bytes));
        } catch (IOException unreadable) {
            throw new StoreException(StoreException.Kind.DAMAGED, unreadable.getMessage(), unreadable);
        }
    }

    private static List<Read<List<SavedOffset>>> offsets(BucketReader bucket, String prefix) {
        var shards = BackupKeys.versions(bucket.list(prefix)).stream()
                .collect(Collectors.groupingBy(BackupKeys.Version::directory, TreeMap::new, Collectors.toList()));
        return bucket.each(List.copyOf(shards.values()), versions -> newest(bucket, versions, SavedOffset::decode));
    }

    private static List<SavedOffset> joined(List<Read<List<SavedOffset>>> shards) {
        return shards.stream()
                .flatMap(shard -> shard.content().orElse(List.of()).stream())
                .toList();
    }

    private static <T> Read<T> newest(BucketReader bucket, List<BackupKeys.Version> versions, Format<T> format) {
        List<String> notes = new ArrayList<>();
        for (BackupKeys.Version version : versions.reversed()) {
            try {
                T content = format.decode(version.key(), await(bucket.store().get(version.key())));
                return new Read<>(Optional.of(content), version.timeMs(), notes);
            } catch (StoreException damaged) {
                notes.add("a backup is ignored: " + damaged.getMessage());
            }
        }
        return new Read<>(Optional.empty(), 0, notes);
    }
}
