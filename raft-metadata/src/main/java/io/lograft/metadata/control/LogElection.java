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
 *   <li>One replica has lost no unflushed records, because it had fsynced them or the page cache has kept them.
 *   <li>Or the commit mode is QUORUM, in which at most one replica lacks an fsync, and there are two.
 * </ul>
 *
 * <p>No replica is believed on its own word, so an election waits for a spare report: the others must still suffice if
 * any one is wrong. It does without the spare if no other replica could report, or after the controller's wait.
 *
 * <pre>
 * the reports are      all members have reported    a member is away
 * WITH_SPARE           CLEAN                        CLEAN
 * SUFFICIENT           CLEAN                        WAITING_FOR_SPARE_REPORT, and CLEAN after the wait
 * UNFLUSHED            UNCLEAN                      WAITING_FOR_MEMBER
 * TOO_FEW              WAITING_FOR_OPERATOR         WAITING_FOR_MEMBER
 * </pre>
 *
 * @param reports those of the live replicas that know of no loss. Of equal logs, the first wins
 * @param isComplete no other replica counts in elections
 * @param lacksWholeLog a missing log has lost no unflushed records, so its return would make the election clean
 */
public record LogElection(
        List<ReplicaReport> reports, boolean isComplete, boolean lacksWholeLog, FlushMode commitMode) {
    /** What the reports prove. */
    private enum Evidence {
        /** They suffice, even if any one of them is wrong. */
        WITH_SPARE,
        /** They suffice, unless one of them is wrong. */
        SUFFICIENT,
        /** All of them may have lost unflushed records, which {@code flush.mode=os} allows. */
        UNFLUSHED,
        /** There is none, or all may have lost unflushed records although QUORUM or a missing log promises better. */
        TOO_FEW
    }

    /** How an election ends, or what it waits for. */
    public enum Outcome {
        /** The winner has every committed record. */
        CLEAN,
        /** The winner may lack committed records, and no wait would bring them back. */
        UNCLEAN,
        /** One more report is wanted, but only for {@code leader.election.wait.ms}. */
        WAITING_FOR_SPARE_REPORT,
        /** A member that is away has to lead or to report its log. */
        WAITING_FOR_MEMBER,
        /** No replica is known to have every committed record, and no member is away. */
        WAITING_FOR_OPERATOR
    }

    /** The outcome, with the next leader if that is CLEAN or UNCLEAN. */
    public record Result(Outcome outcome, Optional<BrokerId> winner) {}

    Result decide(boolean hasWaited) {
        Outcome outcome = switch (evidence()) {
            case WITH_SPARE -> Outcome.CLEAN;
            case SUFFICIENT -> isComplete || hasWaited ? Outcome.CLEAN : Outcome.WAITING_FOR_SPARE_REPORT;
            case UNFLUSHED -> isComplete ? Outcome.UNCLEAN : Outcome.WAITING_FOR_MEMBER;
            case TOO_FEW -> isComplete ? Outcome.WAITING_FOR_OPERATOR : Outcome.WAITING_FOR_MEMBER;
        };
        boolean isDecided = outcome == Outcome.CLEAN || outcome == Outcome.UNCLEAN;
        return new Result(outcome, isDecided ? Optional.of(longestLog()) : Optional.empty());
    }

    private Evidence evidence() {
        if (!suffice(reports)) {
            return reports.isEmpty() || commitMode == FlushMode.QUORUM || lacksWholeLog
                    ? Evidence.TOO_FEW
                    : Evidence.UNFLUSHED;
        }
        boolean hasSpare = reports.stream()
                .allMatch(wrong -> suffice(
                        reports.stream().filter(other -> !other.equals(wrong)).toList()));
        return hasSpare ? Evidence.WITH_SPARE : Evidence.SUFFICIENT;
    }

    private BrokerId longestLog() {
        ReplicaReport longest = ReplicaReport.longest(reports).orElseThrow();
        return reports.stream()
                .filter(report -> !longest.isLongerThan(report))
                .findFirst()
                .orElseThrow()
                .broker();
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
