package io.lograft.table.lake;

import io.lograft.table.column.TableColumns;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.TableProperties;

/** The service that keeps a table, as far as it has rules beyond Iceberg's. */
enum IcebergTableHost {
    ANY,

    /**
     * Amazon S3 Tables merges and deletes files itself. It refuses a table whose metadata exceed a few megabytes, and
     * Athena and Glue refuse one with a capital in the name of a column.
     */
    S3_TABLES;

    /** A table bucket is reached at its own endpoint, or as a catalog of Glue. */
    static IcebergTableHost of(Map<String, String> catalogProperties) {
        return catalogProperties.getOrDefault(SigV4AuthManager.SERVICE, "").equals("s3tables")
                        || catalogProperties.getOrDefault("warehouse", "").contains(":s3tablescatalog/")
                ? S3_TABLES
                : ANY;
    }

    TableColumns.Naming naming() {
        return this == S3_TABLES ? TableColumns.Naming.LOWER_CASE : TableColumns.Naming.AS_FIELDS;
    }

    /** Returns the properties with which the service expires no snapshot of a table, whatever their values are. */
    Set<String> harmfulProperties() {
        return this == S3_TABLES
                ? Set.of(TableProperties.MAX_SNAPSHOT_AGE_MS, TableProperties.MIN_SNAPSHOTS_TO_KEEP)
                : Set.of();
    }
}
