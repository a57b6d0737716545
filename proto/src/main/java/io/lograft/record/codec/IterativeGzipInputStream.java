package io.lograft.record.codec;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/**
 * Reads gzip with any number of members. The JDK's stream calls itself for each member that has no bytes, so a client
 * could overflow the stack with a few thousand of them. Not thread-safe.
 */
public class IterativeGzipInputStream extends GZIPInputStream {
    private boolean isReading;

    public IterativeGzipInputStream(InputStream compressed, int bufferBytes) throws IOException {
        super(compressed, bufferBytes);
    }

    @Override
    public int read(byte[] target, int offset, int count) throws IOException {
        if (isReading) {
            // The superclass has moved to the next member, which the loop below reads.
            return 0;
        }
        isReading = true;
        try {
            int size;
            do {
                size = super.read(target, offset, count);
            } while (size == 0 && count > 0);
            return size;
        } finally {
            isReading = false;
        }
    }
}
