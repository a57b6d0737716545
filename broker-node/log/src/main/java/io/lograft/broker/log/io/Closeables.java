package io.lograft.broker.log.io;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** Closes several files at once. */
public final class Closeables {
    private Closeables() {}

    /** Closes all, even if some fail, because a later one may have a buffer to write. Then throws the first failure. */
    public static void closeAll(List<? extends Closeable> files) throws IOException {
        IOException first = null;
        for (Closeable file : files) {
            try {
                file.close();
            } catch (IOException failed) {
                first = first == null ? failed : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
