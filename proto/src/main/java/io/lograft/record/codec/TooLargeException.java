package io.lograft.record.codec;

import java.io.IOException;

/** Thrown when decompressing a record batch would exceed a size or memory limit. */
public final class TooLargeException extends IOException {
    private static final long serialVersionUID = 1;

    /** The message names the part that exceeds its limit. */
    public TooLargeException(String message) {
        super(message);
    }

    /** Creates the exception for data that decompresses to more than {@code bytesMax} bytes. */
    static TooLargeException above(int bytesMax) {
        return new TooLargeException("expands to more than the bound of " + bytesMax + " bytes");
    }
}
