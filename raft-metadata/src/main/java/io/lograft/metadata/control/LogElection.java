package io.lograft.metadata.control;

import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the reports of restarted replicas justify an election, and who wins it. Pure.
 *
 * <p>Each of these replicas had every committed record before its restart, and can only have lost the end of its log.
 * So if any of them still has those records, the longest log has them too. Reports <em>suffice</em> if that is certain
 * as long as no disk has a fault:
 *
 * <ul>
 *   <li>One replica has lost no unflushed records, because it had fsynced them or its machine has kept running.
 *   <li>Or the commit mode is QUORUM, in which at most one replica lacks an fsync, and there are two.
 * </ul>
 *
 * <p>No replica is believed on its own word, so an election waits for a spare report: the others must still suffice if
 * any one is wrong. It does without the spare if nobody else could report, or after the controller's wait.
 *
 * @param reports those of the live replicas that know of no loss. Of equal logs, the first wins
 * @param isComplete no other replica counts in elections
 */
public record LogElection(List<ReplicaReport> reports, boolean isComplete, FlushMode commitMode) {
    /** The next leader. An unclean one may lack committed records. */
    record Winner(BrokerId broker, boolean isClean) {}

    /** Returns the next leader, or empty if the partition must wait for another replica. */
    Optional<Winner> winner(boolean hasWaited) {
        boolean hasSpare = reports.stream()
                .allMatch(wrong -> suffice(
                        reports.stream().filter(other -> !other.equals(wrong)).toList()));
        boolean isClean = suffice(reports) && (hasSpare || isComplete || hasWaited);
        // With flush.mode=os, a power cut of all replicas may lose records, and no wait brings them back.
        boolean isUnavoidable = isComplete && commitMode != FlushMode.QUORUM;
        return isClean || isUnavoidable
                ? ReplicaReport.longest(reports)
                        .flatMap(longest -> reports.stream()
                                .filter(report -> !longest.isLongerThan(report))
                                .findFirst())
                        .map(report -> new Winner(report.broker(), isClean))
                : Optional.empty();
    }

    private boolean suffice(List<ReplicaReport> some) {
        return suffice(some, commitMode);
    }

    /** Returns true if one of these doubtful replicas has every committed record, unless its disk has a fault. */
    public static boolean suffice(List<ReplicaReport> some, FlushMode commitMode) {
        return some.stream().anyMatch(report -> report.cause() == LostReplica.Cause.RESTART)
                || (commitMode == FlushMode.QUORUM && some.size() >= 2);
    }
}
