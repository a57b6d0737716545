package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a replica that was in sync or eligible has reported about its log. It is kept in the metadata for as long as an
 * election may need that log, and no record is committed meanwhile. The replica is in one of two states:
 *
 * <ul>
 *   <li>A <em>doubtful</em> replica has restarted, and knows of no loss of fsynced records. It counts in elections.
 *   <li>A <em>lost</em> replica knows of such a loss. Only an unclean election looks at its report.
 *       If its log is merely {@linkplain MissingLog missing}, that can return and make it doubtful.
 * </ul>
 *
 * @param lastRecordEpoch the leader epoch of its last record, or -1 if it has none
 * @param logEndOffset its log end offset, which is the start offset if the log is empty
 */
public record ReplicaReport(
        BrokerId broker,
        LostReplica.Cause cause,
        int lastRecordEpoch,
        long logEndOffset,
        Optional<MissingLog> missing) {
    public static final Comparator<ReplicaReport> MOST_RECORDS = Comparator.comparingInt(ReplicaReport::lastRecordEpoch)
            .thenComparingLong(ReplicaReport::logEndOffset)
            .thenComparing(ReplicaReport::broker, Comparator.reverseOrder());
    private static final Comparator<ReplicaReport> GREATEST_END =
            Comparator.comparingLong(ReplicaReport::logEndOffset).thenComparing(MOST_RECORDS);

    /** Returns true if the replica is lost only until its own log returns. */
    public boolean isMissing() {
        return missing.isPresent();
    }

    /** Returns true if the replica knows of no loss of records that it had fsynced. */
    public boolean isDoubtful() {
        return cause != LostReplica.Cause.DISK;
    }

    /** Returns true if the replica knows that it has lost records which it had fsynced. */
    public boolean isLost() {
        return !isDoubtful();
    }

    /**
     * Returns this report as a later one of the same replica changes it. The cause never gets less serious. And a doubtful
     * replica's log never counts as longer than before: nothing was committed meanwhile, and what it has appended since
     * must not outrank committed records that it lacks. While the log is missing, both rules apply to what is known of it.
     */
    public ReplicaReport updatedBy(ReplicaReport later) {
        ReplicaReport ofLog = ofOwnLog().merged(later.ofOwnLog());
        if (later.missing.isEmpty()) {
            return ofLog;
        }
        MissingLog first = missing.orElse(later.missing.get());
        MissingLog log = new MissingLog(
                first.directory(),
                ofLog.cause,
                ofLog.lastRecordEpoch,
                ofLog.logEndOffset,
                first.original().or(later.missing.get()::original));
        return new ReplicaReport(
                broker,
                later.cause,
                later.lastRecordEpoch,
                later.logEndOffset,
                ofLog.isLost() ? Optional.empty() : Optional.of(log));
    }

    private ReplicaReport ofOwnLog() {
        return missing.map(log -> log.asReportOf(broker)).orElse(this);
    }

    private ReplicaReport merged(ReplicaReport later) {
        LostReplica.Cause worst = cause.orWorse(later.cause);
        ReplicaReport end = worst != LostReplica.Cause.DISK && later.isLongerThan(this) ? this : later;
        return new ReplicaReport(broker, worst, end.lastRecordEpoch, end.logEndOffset, Optional.empty());
    }

    /** Compares the logs as {@link #longest} does. */
    public boolean isLongerThan(ReplicaReport other) {
        return (lastRecordEpoch != other.lastRecordEpoch || logEndOffset != other.logEndOffset)
                && longest(List.of(this, other)).orElseThrow().equals(this);
    }

    /**
     * Returns the report of the longest log. Logs are compared by (epoch of the last record, log end). An empty log has
     * no such epoch. If it starts above offset 0, everything below was deleted, and so had been committed. The empty log
     * therefore ranks above a log that ends below its start, and below one that ends there or later.
     */
    public static Optional<ReplicaReport> longest(List<ReplicaReport> reports) {
        Optional<ReplicaReport> withRecords =
                reports.stream().filter(report -> report.lastRecordEpoch() >= 0).max(MOST_RECORDS);
        return Stream.concat(withRecords.stream(), reports.stream().filter(report -> report.lastRecordEpoch() < 0))
                .max(GREATEST_END);
    }
}
