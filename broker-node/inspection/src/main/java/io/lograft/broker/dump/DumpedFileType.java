package io.lograft.broker.dump;

import java.io.IOException;

/** A type of file that {@code log dump} knows only through an option. */
public interface DumpedFileType {
    /** Returns true if a file of this name, without its directory, has this type. */
    boolean matches(String name);

    /** Dumps or verifies the file, and reports its damage to {@code out}. */
    void dump(LogDumpOutput out, String path) throws IOException;
}
