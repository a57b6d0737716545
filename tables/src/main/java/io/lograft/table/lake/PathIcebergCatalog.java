package io.lograft.table.lake;

import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.commit.TableSourceTopicId;
import java.io.IOException;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.TableMetadata;

/** Loads or creates an Iceberg table by its location alone, without a catalog service. */
public final class PathIcebergCatalog implements IcebergTableCatalog {
    private final TableFileStore store;
    private final String location;
    private boolean isFenceTested;

    public PathIcebergCatalog(TableFileStore store, String location) {
        this.store = store;
        this.location = location;
    }

    @Override
    public IcebergTable load(TableSourceTopicId origin) throws IOException {
        IcebergFileIo files = new IcebergFileIo(store);
        IcebergPathTableOperations versions = new IcebergPathTableOperations(files, location);
        if (versions.refresh() == null) {
            versions.commit(
                    null,
                    TableMetadata.newTableMetadata(
                            IcebergMetadataColumns.SCHEMA,
                            IcebergMetadataColumns.BY_DAY,
                            location,
                            IcebergTable.firstProperties(origin)));
        }
        // Iceberg's metadata has absolute paths, so a copy would expire and delete the files of its original.
        if (!versions.isAtItsLocation()) {
            throw new IOException("the table at " + location + " was written at "
                    + versions.current().location()
                    + ", and an Iceberg table cannot be moved; use that location, or an empty one");
        }
        versions.repairHint();
        if (!isFenceTested) {
            versions.requireFencing();
            isFenceTested = true;
        }
        return new IcebergTable(new BaseTable(versions, location), files, origin);
    }
}
