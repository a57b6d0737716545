package io.lograft.broker.log.journal;

import java.util.HexFormat;
import java.util.Optional;

/**
 * Names a journal and its file. Each start of a broker draws a new one. Every block repeats it, and clients cannot know
 * it, so the bytes of a record are never taken for a block.
 */
public record JournalId(long value) {
    private static final String SUFFIX = ".journal";

    /** Empty for any other file. */
    public static Optional<JournalId> ofFile(String fileName) {
        return fileName.matches("[0-9a-f]{16}\\" + SUFFIX)
                ? Optional.of(new JournalId(HexFormat.fromHexDigitsToLong(fileName, 0, 16)))
                : Optional.empty();
    }

    public String fileName() {
        return this + SUFFIX;
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(value);
    }
}
