package io.lograft.metadata.control;

import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses a partition's leader and ISR in the controller, given the brokers that are currently live. The rules are the
 * same for all flush modes. The first matching row applies:
 *
 * <pre>
 * an ISR member is live            the ISR shrinks to its live members; the leader stays if it is among them,
 *                                  and otherwise the first in assignment order leads
 * an eligible replica is live      the first in assignment order leads, alone in the ISR
 * the {@link LogElection} has a winner     the doubtful replica with the longest log leads, alone in the ISR
 * otherwise                        no leader; the ISR is unchanged, because all its members have every
 *                                  committed record
 * </pre>
 *
 * <p>An eligible replica has left the ISR, but has every committed record. A doubtful replica was in either set until its
 * broker restarted. The first two rows leave out replicas whose broker is draining (being taken out of service) or whose
 * disk is full, unless no other is left.
 *
 * <p>The winner of the third row stays doubtful until it confirms an ISR. Until then it can commit nothing, and gives way
 * to a replica that returns with a better claim.
 */
final class LeaderAndIsrSelector {
    private final ClusterImage image;

    /** Creates a selector for an image that already has the command's changes to brokers. */
    LeaderAndIsrSelector(ClusterImage image) {
        this.image = image;
    }

    /**
     * Updates the leader and ISR in the builder, and completes a reassignment whose target replicas are all in sync.
     */
    void reconcile(PartitionChangeBuilder draft) {
        reconcileLeaderAndIsr(draft);
        finishReassignment(draft);
    }

    private void reconcileLeaderAndIsr(PartitionChangeBuilder draft) {
        List<BrokerId> members = members(draft, draft.isr());
        Optional<BrokerId> eligible = members(draft, draft.eligible()).stream().findFirst();
        if (!members.isEmpty()) {
            draft.changeIsr(draft.unconfirmedWinner()
                    .flatMap(winner -> eligible.or(() -> longerLog(draft, winner)))
                    .map(List::of)
                    .orElse(members));
            if (draft.isr().stream().noneMatch(draft::isLedBy)) {
                draft.electLeader(draft.isr().get(0));
            }
        } else if (eligible.isPresent()) {
            electAlone(draft, eligible.get());
        } else {
            draft.clearLeader();
            electLongestLog(draft, false);
        }
    }

    /** Elects the winner of the {@link LogElection} of a partition without a leader, and returns false if it has none. */
    boolean electLongestLog(PartitionChangeBuilder draft, boolean hasWaited) {
        LogElection.Result result = compareLogs(draft, hasWaited);
        result.winner().ifPresent(winner -> {
            if (result.outcome() == LogElection.Outcome.CLEAN) {
                electAlone(draft, winner);
            } else {
                draft.electUncleanLeader(winner);
            }
        });
        return result.winner().isPresent();
    }

    /** Returns what the {@link LogElection} of a partition without a leader would decide, and changes nothing. */
    LogElection.Result compareLogs(PartitionChangeBuilder draft, boolean hasWaited) {
        List<BrokerId> live = draft.replicas().stream()
                .filter(this::isLive)
                .sorted(Comparator.comparing(replica -> !canTakeWrites(replica)))
                .map(ReplicaAssignment::broker)
                .toList();
        return draft.compareLogs(live, hasWaited);
    }

    private static void electAlone(PartitionChangeBuilder draft, BrokerId leader) {
        draft.changeIsr(List.of(leader));
        draft.electLeader(leader);
    }

    private Optional<BrokerId> longerLog(PartitionChangeBuilder draft, ReplicaReport winner) {
        return ReplicaReport.longest(
                        liveReports(draft).filter(ReplicaReport::isDoubtful).toList())
                .filter(longest -> longest.isLongerThan(winner))
                .map(ReplicaReport::broker);
    }

    /**
     * Once all target replicas are in sync, drops the others in one step; if any is dropped, the first target replica
     * that can lead does so.
     */
    void finishReassignment(PartitionChangeBuilder draft) {
        List<BrokerId> target = draft.reassignment().map(Reassignment::target).orElse(List.of());
        if (target.isEmpty()
                || !draft.hasLeader()
                || !draft.isr().containsAll(target)
                || draft.unconfirmedWinner().isPresent()) {
            return;
        }
        List<ReplicaAssignment> next = target.stream()
                .map(broker -> draft.replica(broker).orElseThrow())
                .toList();
        boolean dropsReplica = next.size() < draft.replicas().size();
        Optional<BrokerId> leader = dropsReplica
                ? next.stream()
                        .filter(replica -> isLive(replica) && canTakeWrites(replica))
                        .map(ReplicaAssignment::broker)
                        .findFirst()
                : Optional.empty();
        // The partition stays as it is until a target replica can lead, and the target has fsynced what is committed.
        if (!dropsReplica || (leader.isPresent() && draft.commitMode() != FlushMode.QUORUM)) {
            draft.assign(next, Optional.empty(), leader);
        }
    }

    /** Returns true if the replica's broker is live, and its log directory is usable. */
    boolean isLive(ReplicaAssignment replica) {
        return image.broker(replica.broker())
                .filter(broker -> broker.isLive() && broker.hasDirectory(replica.directory()))
                .isPresent();
    }

    /** The possible successors of the leader: the candidates, in assignment order, that live and do not drain. */
    List<BrokerId> successors(PartitionChangeBuilder draft, List<BrokerId> candidates, BrokerId leader) {
        return filtered(
                draft,
                candidates,
                replica -> !replica.broker().equals(leader) && isLive(replica) && canTakeWrites(replica));
    }

    /**
     * Returns the best leader for an unclean election, or empty if no replica is live. That is the live replica that
     * reported the longest log. Without reports, it is the first live one in assignment order, preferably not draining.
     * A replica without a report may lag, but that is better than a log which is known to have nothing.
     */
    Optional<BrokerId> bestUncleanCandidate(PartitionChangeBuilder draft) {
        List<BrokerId> live = members(
                draft, draft.replicas().stream().map(ReplicaAssignment::broker).toList());
        Optional<ReplicaReport> longest =
                ReplicaReport.longest(liveReports(draft).toList());
        Optional<BrokerId> unreported =
                live.stream().filter(draft::mayHaveUnreportedRecords).findFirst();
        boolean hasNothing = longest.filter(report -> report.logEndOffset() > 0).isEmpty();
        return unreported
                .filter(any -> hasNothing)
                .or(() -> longest.map(ReplicaReport::broker))
                .or(() -> live.stream().findFirst());
    }

    /** Returns the live candidates in assignment order. Draining and full ones are omitted unless no other is left. */
    private List<BrokerId> members(PartitionChangeBuilder draft, List<BrokerId> candidates) {
        List<BrokerId> live = filtered(draft, candidates, this::isLive);
        List<BrokerId> available = filtered(draft, live, this::canTakeWrites);
        return available.isEmpty() ? live : available;
    }

    private static List<BrokerId> filtered(
            PartitionChangeBuilder draft, List<BrokerId> candidates, Predicate<ReplicaAssignment> condition) {
        return draft.replicas().stream()
                .filter(replica -> candidates.contains(replica.broker()))
                .filter(condition)
                .map(ReplicaAssignment::broker)
                .toList();
    }

    /**
     * Returns true if the replica's broker is not draining and its directory has room, so that it is suitable as a
     * leader or ISR member.
     */
    boolean canTakeWrites(ReplicaAssignment replica) {
        return image.broker(replica.broker())
                .filter(broker -> !broker.draining() && broker.directories().hasRoom(replica.directory()))
                .isPresent();
    }

    private Stream<ReplicaReport> liveReports(PartitionChangeBuilder draft) {
        return draft.reports().stream().filter(member -> isLive(draft, member.broker()));
    }

    private boolean isLive(PartitionChangeBuilder draft, BrokerId broker) {
        return draft.replica(broker).filter(this::isLive).isPresent();
    }
}
