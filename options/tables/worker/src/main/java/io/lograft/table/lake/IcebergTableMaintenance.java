package io.lograft.table.lake;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.PropertyUtil;

/**
 * Maintains an Iceberg table: merges small files, expires snapshots, and deletes orphan files. A step that fails or
 * conflicts with another writer leaves the table unchanged.
 */
public final class IcebergTableMaintenance {
    private IcebergTableMaintenance() {}

    /**
     * Holds one of the {@code writers} permits while it merges a group of files, and at no other time.
     *
     * @param caughtUpTo the table has all records that its topic had at this time
     * @return true if the table has more files to merge than one run merges, so that the next should follow soon
     */
    public static boolean run(IcebergTable table, InstantSource clock, Semaphore writers, Instant caughtUpTo)
            throws IOException, InterruptedException {
        try {
            return new IcebergSmallFileMerger(table, clock, writers, IcebergSmallFileMerger.CANDIDATES_MAX)
                    .run(caughtUpTo);
        } finally {
            // A file that cannot be merged must not let the metadata grow.
            if (PropertyUtil.propertyAsBoolean(table.iceberg().properties(), TableProperties.GC_ENABLED, true)) {
                IcebergSnapshotExpiry.run(table, clock.instant());
                new IcebergOrphanFileCleaner(table).run(clock.instant());
            }
        }
    }
}
