package io.lograft.table.lake;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/**
 * Deletes old data files that Lograft wrote for an Iceberg table and that no snapshot references. Such files are left
 * over when a commit is rejected, or when a worker dies.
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
        String anyFile = table.locationProvider().newDataLocation(IcebergDataFileName.PREFIX);
        String folder = anyFile.substring(0, anyFile.lastIndexOf('/'));
        lake.files()
                .store()
                .list(
                        folder,
                        IcebergDataFileName.PREFIX + table.uuid(),
                        name -> IcebergDataFileName.of(name)
                                .filter(file -> file.isOlderThan(IcebergDataFileName.ORPHAN_AGE, now))
                                .ifPresent(old -> consider(name)));
        IcebergDeletionCandidates orphans = new IcebergDeletionCandidates(lake);
        sample.forEach(name -> orphans.add(folder + "/" + name));
        table.refresh();
        // The current snapshot usually has all old files, and then no other one is read.
        if (table.currentSnapshot() != null) {
            orphans.keepFilesOf(table.currentSnapshot());
        }
        for (Snapshot snapshot : table.snapshots()) {
            orphans.keepFilesOf(snapshot);
        }
        orphans.delete();
    }

    private void consider(String name) {
        int place = ThreadLocalRandom.current().nextInt(++oldCount);
        if (sample.size() < NAMES_MAX) {
            sample.add(name);
        } else if (place < NAMES_MAX) {
            sample.set(place, name);
        }
    }
}
