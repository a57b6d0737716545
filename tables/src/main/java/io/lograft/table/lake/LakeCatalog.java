package io.lograft.table.lake;

import io.lograft.table.commit.TopicOrigin;
import java.io.Closeable;
import java.io.IOException;

/** Loads or creates the Iceberg table of one topic. */
public interface LakeCatalog extends Closeable {
    /** Loads the current table, and creates it for this topic if it does not exist. */
    LakeTable load(TopicOrigin origin) throws IOException;

    @Override
    default void close() throws IOException {}
}
