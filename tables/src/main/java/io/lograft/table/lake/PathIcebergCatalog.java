package io.lograft.table.lake;

import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.commit.TableSourceTopicId;
import java.io.IOException;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.TableMetadata;

/** Loads or creates an Iceberg table by its location alone, without a catalog service. */
public final class PathIcebergCatalog implements IcebergTableCatalog {
    private final IcebergFileIo files;
    private final IcebergPathTableOperations versions;
    private final String location;

    public PathIcebergCatalog(TableFileStore store, String location) {
        this.files = new IcebergFileIo(store);
        this.versions = new IcebergPathTableOperations(files, location);
        this.location = location;
    }

    @Override
    public IcebergTable load(TableSourceTopicId origin) throws IOException {
        if (versions.refresh() == null) {
            versions.commit(
                    null,
                    TableMetadata.newTableMetadata(
                            IcebergMetadataColumns.SCHEMA,
                            IcebergMetadataColumns.BY_DAY,
                            location,
                            IcebergTable.firstProperties(origin)));
        }
        String written = versions.current().location();
        // Iceberg's metadata has absolute paths, so a copy would expire and delete the files of its original.
        if (!written.equals(location)) {
            throw new IOException("the table at " + location + " was written at " + written
                    + ", and an Iceberg table cannot be moved; use that location, or an empty one");
        }
        return new IcebergTable(new BaseTable(versions, location), files);
    }
}
