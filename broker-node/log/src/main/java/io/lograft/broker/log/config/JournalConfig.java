package io.lograft.broker.log.config;

/**
 * Settings of each log directory's journal.
 *
 * @param sizeBytes the most that it takes of the disk ({@code log.journal.bytes}); 0 for no journal
 * @param ageMs a journal with few writes turns to its other half this often, which erases old records
 */
public record JournalConfig(int sizeBytes, long ageMs) {
    private static final long AGE_MS = 600_000;

    public JournalConfig(int sizeBytes) {
        this(sizeBytes, AGE_MS);
    }
}
