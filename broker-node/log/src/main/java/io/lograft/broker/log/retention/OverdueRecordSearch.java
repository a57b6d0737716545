package io.lograft.broker.log.retention;

import io.lograft.broker.log.state.AppendTimes;
import io.lograft.record.BatchHeader;

/**
 * Finds the expired batches at the start of a segment or remote object that spans too much time to expire whole. Copies,
 * mirrors, imports and compactions make such files. A batch expires by the rules of {@link RetentionPolicy}.
 *
 * <p>The search finds nothing until the first record is <em>overdue</em>, which means that it has been expired for a given
 * delay. An ordinary segment is deleted before that, and is never cut. Each instance does one search, and no I/O.
 */
public final class OverdueRecordSearch {
    /**
     * The settings and times that a search goes by.
     *
     * @param retentionMs negative if no record expires
     * @param delayMs for how long a record may be expired before it is overdue
     */
    public record Rules(long retentionMs, long delayMs, AppendTimes appendTimes, long nowMs) {
        /** Returns true if a whole file with this greatest timestamp has expired. */
        public boolean hasExpired(long maxTimestampMs, long writtenMs) {
            return retentionMs >= 0 && RetentionPolicy.expiredForMs(maxTimestampMs, writtenMs, retentionMs, nowMs) >= 0;
        }

        /** Returns false if the record at an offset came too recently to be overdue, whatever its timestamp is. */
        public boolean mayBeOverdue(long offset, long writtenMs) {
            return retentionMs >= 0
                    && RetentionPolicy.expiredForMs(0, appendTimes.timeOf(-1, offset, writtenMs), retentionMs, nowMs)
                            >= delayMs;
        }
    }

    private final Rules rules;
    private long expiredBelow;

    public OverdueRecordSearch(Rules rules) {
        this.rules = rules;
    }

    /**
     * Takes the next batch, and returns false if the search has ended.
     *
     * @param writtenMs a time at which the batch's file was complete
     */
    public boolean accept(BatchHeader batch, long writtenMs) {
        if (batch.isControl() || batch.recordCount() == 0) {
            return true;
        }
        long expiredForMs = RetentionPolicy.expiredForMs(
                batch.maxTimestampMs(),
                rules.appendTimes().timeOf(batch, writtenMs),
                rules.retentionMs(),
                rules.nowMs());
        if (rules.retentionMs() < 0 || expiredForMs < (expiredBelow == 0 ? rules.delayMs() : 0)) {
            return false;
        }
        expiredBelow = batch.nextOffset();
        return true;
    }

    /** Returns the offset after the expired batches, or 0 if no record is overdue. */
    public long expiredBelow() {
        return expiredBelow;
    }
}
