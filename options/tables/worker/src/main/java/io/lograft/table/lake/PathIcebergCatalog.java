package io.lograft.table.lake;

import io.lograft.cli.table.IcebergTableKind;
import io.lograft.table.commit.IcebergCommittedOffsets;
import io.lograft.table.commit.TableSourceTopicId;
import java.io.IOException;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.TableMetadata;

/** Loads or creates an Iceberg table by its location alone, without a catalog service. */
public final class PathIcebergCatalog implements IcebergTableCatalog {
    private final TableFileStore store;
    private final String location;
    private final IcebergTableKind kind;
    private boolean isFenceTested;

    /** A new table gets the kind. */
    public PathIcebergCatalog(TableFileStore store, String location, IcebergTableKind kind) {
        this.store = store;
        this.location = location;
        this.kind = kind;
    }

    @Override
    public IcebergTable load(TableSourceTopicId origin) throws IOException {
        IcebergCommittedOffsets first = IcebergCommittedOffsets.ofNewTable(origin, kind);
        IcebergFileIo files = new IcebergFileIo(store);
        IcebergPathTableOperations versions = new IcebergPathTableOperations(files, location);
        if (versions.refresh() == null) {
            versions.commit(
                    null,
                    TableMetadata.newTableMetadata(
                            IcebergTableLayout.firstSchema(kind),
                            IcebergTableLayout.firstPartitioning(kind),
                            location,
                            IcebergTable.firstProperties(first, IcebergTableHost.ANY)));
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
        return new IcebergTable(new BaseTable(versions, location), files, first, IcebergTableHost.ANY);
    }
}
