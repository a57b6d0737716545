package io.lograft.metadata.control;

import io.lograft.metadata.command.LostMember;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses a partition's leader and ISR in the controller, given the brokers that are currently live. An eligible
 * replica is outside the ISR, but known to have every committed record. The first matching row applies:
 *
 * <pre>
 * an ISR member is live            the ISR shrinks to its live members; the leader stays if it is among them,
 *                                  and otherwise the first in assignment order leads
 * an eligible replica is live      the first in assignment order leads, alone in the ISR
 * two doubtful replicas are live,  the one with the longest log leads, alone in the ISR
 * and the commit mode is QUORUM
 * ISR and eligible set are empty   see below
 * otherwise                        no leader; the ISR is unchanged, because all its members have every
 *                                  committed record, and the first to return leads
 * </pre>
 *
 * <p>The first two rows leave out replicas whose broker is draining (being taken out of service) or whose disk is full,
 * unless no other is left.
 *
 * <p>A doubtful replica was in sync or eligible until it lost power. With the commit mode QUORUM, at most one replica
 * had not fsynced a committed record. So at most one of two doubtful replicas lacks any, and its log is the shorter.
 *
 * <p>The ISR and the eligible set can both be empty because each former member may have lost records that
 * {@code flush.mode=os} had not flushed. The partition then waits until all these replicas are live, and elects the one
 * with the longest log. If any of them lost its disk, only an operator can elect a leader.
 *
 * <p>Logs are compared by (epoch of the last record, log end). An empty log has no such epoch. If it starts above
 * offset 0, everything below was deleted, and so had been committed. The empty log therefore ranks above a log that
 * ends below its start, and below one that ends there or later.
 */
final class LeaderAndIsrSelector {
    static final Comparator<LostMember> MOST_RECORDS = Comparator.comparingInt(LostMember::lastRecordEpoch)
            .thenComparingLong(LostMember::logEndOffset)
            .thenComparing(LostMember::broker, Comparator.reverseOrder());
    private static final Comparator<LostMember> GREATEST_END =
            Comparator.comparingLong(LostMember::logEndOffset).thenComparing(MOST_RECORDS);

    private final ClusterImage image;

    /** Creates a selector for an image that already has the command's changes to brokers. */
    LeaderAndIsrSelector(ClusterImage image) {
        this.image = image;
    }

    /** Returns the partition with its leader and ISR updated, or the same object if nothing changes. */
    PartitionImage reconcile(TopicImage topic, PartitionImage partition) {
        PartitionChangeBuilder draft = new PartitionChangeBuilder(topic, partition);
        reconcile(topic, draft);
        return draft.build();
    }

    /**
     * Updates the leader and ISR in the builder, and completes a reassignment whose target replicas are all in sync.
     */
    void reconcile(TopicImage topic, PartitionChangeBuilder draft) {
        reconcileLeaderAndIsr(topic, draft);
        finishReassignment(draft);
    }

    private void reconcileLeaderAndIsr(TopicImage topic, PartitionChangeBuilder draft) {
        List<BrokerId> members = members(draft, draft.isr());
        if (!members.isEmpty()) {
            draft.changeIsr(members);
            if (members.stream().noneMatch(draft::isLedBy)) {
                draft.electLeader(draft.isr().get(0));
            }
            return;
        }
        Optional<BrokerId> complete =
                members(draft, draft.eligible()).stream().findFirst().or(() -> completeDoubtfulReplica(draft));
        if (complete.isPresent()) {
            draft.changeIsr(List.of(complete.get()));
            draft.electLeader(complete.get());
            return;
        }
        draft.clearLeader();
        afterPowerLoss(topic, draft).ifPresent(draft::electUncleanLeader);
    }

    /**
     * Once all target replicas are in sync, drops the others in one step; if any is dropped, the first target replica
     * that can lead does so.
     */
    void finishReassignment(PartitionChangeBuilder draft) {
        List<BrokerId> target = draft.reassignment().map(Reassignment::target).orElse(List.of());
        if (target.isEmpty() || !draft.hasLeader() || !draft.isr().containsAll(target)) {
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
     */
    Optional<BrokerId> bestUncleanCandidate(PartitionChangeBuilder draft) {
        List<BrokerId> live = members(
                draft, draft.replicas().stream().map(ReplicaAssignment::broker).toList());
        List<LostMember> reported = draft.lostMembers().stream()
                .filter(member -> isLive(draft, member))
                .toList();
        return withLongestLog(reported)
                .map(LostMember::broker)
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

    private Optional<BrokerId> completeDoubtfulReplica(PartitionChangeBuilder draft) {
        List<LostMember> doubtful = draft.lostMembers().stream()
                .filter(member -> member.isDoubtful() && isLive(draft, member))
                .toList();
        return draft.commitMode() == FlushMode.QUORUM && doubtful.size() >= 2
                ? withLongestLog(doubtful).map(LostMember::broker)
                : Optional.empty();
    }

    private boolean isLive(PartitionChangeBuilder draft, LostMember member) {
        return draft.replica(member.broker()).filter(this::isLive).isPresent();
    }

    private Optional<BrokerId> afterPowerLoss(TopicImage topic, PartitionChangeBuilder draft) {
        List<LostMember> lost = draft.lostMembers();
        if (topic.flushMode() != FlushMode.OS
                || draft.commitMode() == FlushMode.QUORUM
                || lost.isEmpty()
                || !draft.isr().isEmpty()
                || !draft.eligible().isEmpty()) {
            return Optional.empty();
        }
        for (LostMember member : lost) {
            if (!isLive(draft, member) || !member.isDoubtful()) {
                return Optional.empty();
            }
        }
        return withLongestLog(lost).map(LostMember::broker);
    }

    private static Optional<LostMember> withLongestLog(List<LostMember> members) {
        Optional<LostMember> withRecords =
                members.stream().filter(member -> member.lastRecordEpoch() >= 0).max(MOST_RECORDS);
        return Stream.concat(withRecords.stream(), members.stream().filter(member -> member.lastRecordEpoch() < 0))
                .max(GREATEST_END);
    }
}
