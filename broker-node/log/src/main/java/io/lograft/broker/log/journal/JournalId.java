package io.lograft.broker.log.journal;

import java.util.HexFormat;
import java.util.Optional;

/**
 * The id of a write-ahead journal, which also names its file. It is chosen randomly at each broker startup. Every block
 * of the journal contains the id. Clients cannot know the id, so bytes inside a produced record are never mistaken for
 * a block.
 */
public record JournalId(long value) {
    private static final String SUFFIX = ".journal";

    /** Parses a journal's file name, or returns empty for any other file. */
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
