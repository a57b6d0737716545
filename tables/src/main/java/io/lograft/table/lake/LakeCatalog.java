package io.lograft.table.lake;

import io.lograft.table.commit.TopicOrigin;
import java.io.Closeable;
import java.io.IOException;

/** The way to the table of one topic. */
public interface LakeCatalog extends Closeable {
    /** The table as it is now. If there is none, it is created for this topic. */
    LakeTable load(TopicOrigin origin) throws IOException;

    @Override
    default void close() throws IOException {}
}
