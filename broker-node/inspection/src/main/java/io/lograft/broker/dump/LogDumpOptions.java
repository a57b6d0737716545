package io.lograft.broker.dump;

/**
 * The options of {@code log dump}.
 *
 * @param path absolute
 * @param isVerifying checks everything, and shows the problems instead of the content
 * @param fromOffset the first offset that is shown or checked
 * @param toOffset the last one
 * @param showsRecords shows batches with their records
 * @param isJson prints one JSON document a line instead of text
 * @param isCompacted allows gaps between batches, even if the log is not marked as compacted
 */
public record LogDumpOptions(
        String path,
        boolean isVerifying,
        long fromOffset,
        long toOffset,
        boolean showsRecords,
        boolean isJson,
        boolean isCompacted) {
    public LogDumpOptions {
        if (fromOffset < 0 || toOffset < fromOffset) {
            throw new IllegalArgumentException("--from " + fromOffset + " --to " + toOffset
                    + ": offsets are at least 0, and the second is not below the first");
        }
    }

    /**
     * Returns true if entries and batches are printed. When verifying, they are printed only if the user requested
     * records.
     */
    boolean showsContent() {
        return !isVerifying || showsRecords;
    }

    boolean isInRange(long firstOffset, long lastOffset) {
        return lastOffset >= fromOffset && firstOffset <= toOffset;
    }

    boolean hasRange() {
        return fromOffset > 0 || toOffset < Long.MAX_VALUE;
    }
}
