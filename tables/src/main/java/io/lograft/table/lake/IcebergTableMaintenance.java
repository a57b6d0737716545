package io.lograft.table.lake;

import java.io.IOException;
import java.time.InstantSource;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.util.PropertyUtil;

/**
 * Maintains an Iceberg table: merges small files, expires snapshots, and deletes orphan files. A step that fails or
 * conflicts with another writer leaves the table unchanged.
 */
public final class IcebergTableMaintenance {
    private IcebergTableMaintenance() {}

    public static void run(IcebergTable table, InstantSource clock) throws IOException {
        // From version 3 on, a rewrite has to carry the ids of rows over.
        if (TableUtil.formatVersion(table.iceberg()) <= 2) {
            new IcebergSmallFileMerger(table, clock).run();
        }
        if (PropertyUtil.propertyAsBoolean(table.iceberg().properties(), TableProperties.GC_ENABLED, true)) {
            IcebergSnapshotExpiry.run(table, clock.instant());
            new IcebergOrphanFileCleaner(table).run(clock.instant());
        }
    }
}
