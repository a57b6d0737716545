package io.lograft.table.lake;

import io.lograft.table.commit.TableSourceTopicId;
import java.io.Closeable;
import java.io.IOException;

/** Loads or creates the Iceberg table of one topic. */
public interface IcebergTableCatalog extends Closeable {
    /** Loads the current table, and creates it for this topic if it does not exist. The catalog keeps no metadata. */
    IcebergTable load(TableSourceTopicId origin) throws IOException;

    @Override
    default void close() throws IOException {}
}
