package io.lograft.cli.migration.files;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a log segment that is being imported is corrupt. */
public final class DamagedImportSegmentException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Names the place and the kind of the damage. */
    DamagedImportSegmentException(Path file, long position, long offset, String what) {
        super(file + " is damaged at position " + position + ", offset " + offset + ": " + what);
    }
}
