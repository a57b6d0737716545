package io.lograft.metadata.legacy;

import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.control.LogElection;
import io.lograft.metadata.control.PartitionChangeBuilder;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The election rules of the metadata versions up to 8.
 *
 * <p>With the commit mode COMMIT, a restarted replica keeps its place, and former members stay eligible only while the ISR
 * is below its minimum. Logs are compared only after a power cut with {@code flush.mode=quorum} or {@code os}.
 *
 * <p>The handlers that only begin a new epoch for the present leader use today's rules. The result is the same, because a
 * partition with a leader has no reports that these rules would drop.
 */
class LegacyElection extends PartitionChangeBuilder {
    private final ClusterImage image;

    private LegacyElection(ClusterImage image, TopicImage topic, PartitionImage before) {
        super(topic, before);
        this.image = image;
    }

    /** Returns the rules of the image's version. Those of version 9 differ from today's only in unclean elections. */
    static Factory rulesOf(ClusterImage image) {
        if (LegacyFeature.COMPARED_LOGS.isMissingIn(image)) {
            return (topic, before) -> new LegacyElection(image, topic, before);
        }
        return (topic, before) -> new PartitionChangeBuilder(topic, before) {
            @Override
            public boolean mayHaveUnreportedRecords(BrokerId broker) {
                return false;
            }
        };
    }

    /** Returns the rules for replacing sick replicas. At first, that left a reassignment to the next command. */
    static Factory rulesForVerdicts(ClusterImage image) {
        if (!LegacyFeature.SICK_LEADER_ENDS_MOVE.isMissingIn(image)) {
            return rulesOf(image);
        }
        return (topic, before) -> new LegacyElection(image, topic, before) {
            @Override
            public Optional<Reassignment> reassignment() {
                return Optional.empty();
            }
        };
    }

    private boolean keepsFormerMembers() {
        return commitMode != FlushMode.COMMIT;
    }

    @Override
    public boolean mayHaveUnreportedRecords(BrokerId broker) {
        return false;
    }

    @Override
    public List<BrokerId> formerMembers() {
        return eligible;
    }

    @Override
    public boolean countsInElections(BrokerId broker) {
        return isr.contains(broker)
                || eligible.contains(broker)
                || (keepsFormerMembers()
                        && reportOf(broker).filter(ReplicaReport::isDoubtful).isPresent());
    }

    @Override
    public boolean needsDirectoryOf(BrokerId broker) {
        return commitMode == FlushMode.QUORUM
                ? countsInElections(broker)
                : isr.contains(broker) || eligible.contains(broker);
    }

    /** An election that a command asks for compares no logs. The reason for a wait is not stored, so any will do. */
    @Override
    public LogElection.Result compareLogs(List<BrokerId> live, boolean hasWaited) {
        List<ReplicaReport> doubtful = reports.stream()
                .filter(member -> member.isDoubtful() && live.contains(member.broker()))
                .toList();
        boolean isQuorum = commitMode == FlushMode.QUORUM;
        boolean isDue = isQuorum
                ? doubtful.size() >= 2
                : topic.flushMode() == FlushMode.OS && isr.isEmpty() && eligible.isEmpty() && doubtful.equals(reports);
        if (hasWaited || !isDue || doubtful.isEmpty()) {
            return new LogElection.Result(LogElection.Outcome.WAITING_FOR_OPERATOR, Optional.empty());
        }
        return new LogElection.Result(
                isQuorum ? LogElection.Outcome.CLEAN : LogElection.Outcome.UNCLEAN,
                ReplicaReport.longest(doubtful).map(ReplicaReport::broker));
    }

    @Override
    public void changeIsr(Collection<BrokerId> members) {
        boolean keepsOthers = Set.copyOf(members).size() < minimum || keepsFormerMembers();
        dropReports(member -> keepsFormerMembers() && members.contains(member.broker()));
        eligible = inAssignmentOrder(completeReplicas.stream()
                .filter(broker -> keepsOthers && !members.contains(broker))
                .toList());
        completeReplicas.addAll(members);
        isr = inAssignmentOrder(members);
    }

    @Override
    public void acceptProposal(Collection<BrokerId> members, FlushMode mode, EpochGap gap) {
        if (confirms(members, mode) && (keepsFormerMembers() || mode != FlushMode.COMMIT)) {
            completeReplicas.retainAll(members);
            reports = List.of();
            commitMode = mode;
        }
        changeIsr(members);
    }

    @Override
    public void assign(List<ReplicaAssignment> next, Optional<Reassignment> ongoing, Optional<BrokerId> leader) {
        super.assign(
                next,
                LegacyFeature.PINNED_PARTITIONS.isMissingIn(image)
                        ? ongoing.map(move -> new Reassignment(
                                move.target(), move.added(), move.throttleBytesPerSecond(), MoveReason.OPERATOR))
                        : ongoing,
                leader);
    }

    @Override
    public void updatePinning(MoveReason reason) {
        if (!LegacyFeature.PINNED_PARTITIONS.isMissingIn(image)) {
            super.updatePinning(reason);
        }
    }

    @Override
    public void electLeader(BrokerId newLeader) {
        super.electLeader(newLeader);
        dropReports(member -> !keepsFormerMembers());
    }

    @Override
    public void electUncleanLeader(BrokerId newLeader) {
        if (keepsFormerMembers()) {
            super.electUncleanLeader(newLeader);
            return;
        }
        isr = List.of(newLeader);
        eligible = List.of();
        reports = List.of();
        beginUncleanEpoch(newLeader);
    }

    @Override
    public void markLost(BrokerId broker, LostReplica lost) {
        boolean hasTails = topic.flushMode() == FlushMode.OS || commitMode == FlushMode.QUORUM;
        boolean wasLost = reportOf(broker).filter(ReplicaReport::isLost).isPresent();
        replaceReport((hasTails && !wasLost ? lost : lost.asLostByDisk()).from(broker));
        dropReports(member ->
                member.broker().equals(broker) && hasLeader() && !(keepsFormerMembers() && member.isDoubtful()));
    }
}
