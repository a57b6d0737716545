package io.lograft.broker.log.config;

/**
 * The settings of the write-ahead journal, through which all partitions of a log directory share one fsync.
 *
 * @param sizeBytes the journal's maximum size on disk ({@code log.journal.bytes}); 0 for no journal
 * @param ageMs how often a journal with few writes switches between the two halves of its file, which erases old
 *     records
 */
public record JournalConfig(int sizeBytes, long ageMs) {
    private static final long AGE_MS = 600_000;

    /** Creates a configuration with the usual age of ten minutes. */
    public static JournalConfig ofSize(int sizeBytes) {
        return new JournalConfig(sizeBytes, AGE_MS);
    }
}
