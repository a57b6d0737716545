package io.lograft.cli.apply.file;

import io.lograft.cli.apply.model.FilePosition;
import java.io.IOException;
import java.io.InputStream;

/** Counts what the files of one run have, so that they fit the heap that the launcher gives {@code apply}. */
final class DeclarationSizeLimits {
    static final int BYTES_MAX = 32 << 20;

    /** Counts keys too, and each use of an alias in full. */
    static final long VALUES_MAX = 1_000_000;

    private static final String ADVICE = "; split them into several runs that own different names";

    private int byteCount;
    private long valueCount;

    /** Reads a file, unless it is too large. */
    byte[] read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX - byteCount + 1);
        byteCount += bytes.length;
        if (byteCount > BYTES_MAX) {
            throw new IOException("the files of a run may have " + (BYTES_MAX >> 20) + " MiB together" + ADVICE);
        }
        return bytes;
    }

    void addValues(long count, FilePosition position) {
        valueCount += count;
        if (valueCount > VALUES_MAX) {
            throw position.mistake("the files of a run may have " + VALUES_MAX
                    + " keys and values, with all that their aliases stand for" + ADVICE);
        }
    }

    long valueCount() {
        return valueCount;
    }
}
