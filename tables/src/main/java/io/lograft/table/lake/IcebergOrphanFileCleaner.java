package io.lograft.table.lake;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.CloseableIterable;

/**
 * Deletes old data files that Lograft wrote for an Iceberg table and that no snapshot references. Such files are left
 * over when files are merged, or when a commit is rejected.
 */
final class IcebergOrphanFileCleaner {
    /** In a larger table, each sweep looks at a random part. */
    private static final int NAMES_MAX = 100_000;

    private final IcebergTable lake;
    private final Table table;
    private final List<String> sample = new ArrayList<>();
    private int oldCount;

    IcebergOrphanFileCleaner(IcebergTable lake) {
        this.lake = lake;
        this.table = lake.iceberg();
    }

    void run(Instant now) throws IOException {
        String folder = table.location() + "/data";
        TableFileStore store = lake.files().store();
        store.list(
                folder,
                IcebergDataFileName.PREFIX + table.uuid(),
                name -> IcebergDataFileName.of(name)
                        .filter(file -> file.isOlderThan(IcebergDataFileName.ORPHAN_AGE, now))
                        .ifPresent(old -> consider(name)));
        // Names are compared and not URLs, because one file can be written as s3://, s3a://, file:/ or file:///.
        Set<String> orphans = new HashSet<>(sample);
        table.refresh();
        removeReferenced(orphans);
        for (String name : orphans) {
            store.delete(folder + "/" + name);
        }
    }

    private void consider(String name) {
        int place = ThreadLocalRandom.current().nextInt(++oldCount);
        if (sample.size() < NAMES_MAX) {
            sample.add(name);
        } else if (place < NAMES_MAX) {
            sample.set(place, name);
        }
    }

    /** Throws if any manifest cannot be read, so that nothing is deleted then. */
    private void removeReferenced(Set<String> names) throws IOException {
        Set<String> seen = new HashSet<>();
        for (Snapshot snapshot : table.snapshots()) {
            if (names.isEmpty()) {
                return;
            }
            for (ManifestFile manifest : snapshot.dataManifests(table.io())) {
                if (seen.add(manifest.path())) {
                    try (CloseableIterable<String> urls =
                            ManifestFiles.readPaths(manifest, table.io(), table.specs())) {
                        urls.forEach(url -> names.remove(IcebergDataFileName.lastPartOf(url)));
                    }
                }
            }
        }
    }
}
