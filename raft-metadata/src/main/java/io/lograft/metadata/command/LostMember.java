package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The report of a replica that was in sync or eligible, but may have lost records since. It is kept in the metadata for
 * as long as an election may need its log, and no record is committed meanwhile.
 *
 * @param lastRecordEpoch the leader epoch of its last record, or -1 if it has none
 * @param logEndOffset its log end offset, which is the start offset if the log is empty
 */
public record LostMember(BrokerId broker, LostReplica.Cause cause, int lastRecordEpoch, long logEndOffset) {
    public static final Comparator<LostMember> MOST_RECORDS = Comparator.comparingInt(LostMember::lastRecordEpoch)
            .thenComparingLong(LostMember::logEndOffset)
            .thenComparing(LostMember::broker, Comparator.reverseOrder());
    private static final Comparator<LostMember> GREATEST_END =
            Comparator.comparingLong(LostMember::logEndOffset).thenComparing(MOST_RECORDS);

    /** Returns true if the replica knows of no loss of records that it had fsynced. */
    public boolean isDoubtful() {
        return cause != LostReplica.Cause.DISK;
    }

    /**
     * Returns this report as a later one of the same replica changes it. The cause never gets less serious. And a doubtful
     * replica's log never counts as longer than before: nothing was committed meanwhile, and what it has appended since
     * must not outrank committed records that it lacks.
     */
    public LostMember updatedBy(LostMember later) {
        LostReplica.Cause worst = cause.orWorse(later.cause);
        LostMember end = worst != LostReplica.Cause.DISK && later.isLongerThan(this) ? this : later;
        return new LostMember(broker, worst, end.lastRecordEpoch, end.logEndOffset);
    }

    /** Compares the logs as {@link #longest} does. */
    public boolean isLongerThan(LostMember other) {
        return (lastRecordEpoch != other.lastRecordEpoch || logEndOffset != other.logEndOffset)
                && longest(List.of(this, other)).orElseThrow().equals(this);
    }

    /**
     * Returns the report of the longest log. Logs are compared by (epoch of the last record, log end). An empty log has
     * no such epoch. If it starts above offset 0, everything below was deleted, and so had been committed. The empty log
     * therefore ranks above a log that ends below its start, and below one that ends there or later.
     */
    public static Optional<LostMember> longest(List<LostMember> reports) {
        Optional<LostMember> withRecords =
                reports.stream().filter(report -> report.lastRecordEpoch() >= 0).max(MOST_RECORDS);
        return Stream.concat(withRecords.stream(), reports.stream().filter(report -> report.lastRecordEpoch() < 0))
                .max(GREATEST_END);
    }
}
