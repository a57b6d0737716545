package io.lograft.metadata.control;

import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The election rules of the metadata versions up to 8. They must never change, because voters replay the commands of
 * those versions, and may run beside voters of an earlier release. {@code LegacyElectionTest} holds them in place.
 *
 * <p>With the commit mode COMMIT, a restarted replica keeps its place, and former members stay eligible only while the ISR
 * is below its minimum. Logs are compared only after a power cut with {@code flush.mode=quorum} or {@code os}.
 */
final class LegacyPartitionChangeBuilder extends PartitionChangeBuilder {
    LegacyPartitionChangeBuilder(TopicImage topic, PartitionImage before) {
        super(topic, before);
    }

    private boolean keepsFormerMembers() {
        return commitMode != FlushMode.COMMIT;
    }

    @Override
    List<BrokerId> formerMembers() {
        return eligible;
    }

    @Override
    boolean countsInElections(BrokerId broker) {
        return super.countsInElections(broker)
                || (keepsFormerMembers()
                        && reportOf(broker).filter(ReplicaReport::isDoubtful).isPresent());
    }

    @Override
    boolean needsDirectoryOf(BrokerId broker) {
        return commitMode == FlushMode.QUORUM ? countsInElections(broker) : super.countsInElections(broker);
    }

    @Override
    Optional<LogElection.Winner> compareLogs(List<BrokerId> live, boolean hasWaited) {
        List<ReplicaReport> doubtful = reports.stream()
                .filter(member -> member.isDoubtful() && live.contains(member.broker()))
                .toList();
        boolean isQuorum = commitMode == FlushMode.QUORUM;
        boolean isDue = isQuorum
                ? doubtful.size() >= 2
                : topic.flushMode() == FlushMode.OS && isr.isEmpty() && eligible.isEmpty() && doubtful.equals(reports);
        return isDue
                ? ReplicaReport.longest(doubtful).map(report -> new LogElection.Winner(report.broker(), isQuorum))
                : Optional.empty();
    }

    @Override
    void changeIsr(Collection<BrokerId> members) {
        boolean keepsOthers = Set.copyOf(members).size() < minimum || keepsFormerMembers();
        dropReports(member -> keepsFormerMembers() && members.contains(member.broker()));
        eligible = inAssignmentOrder(completeReplicas.stream()
                .filter(broker -> keepsOthers && !members.contains(broker))
                .toList());
        completeReplicas.addAll(members);
        isr = inAssignmentOrder(members);
    }

    @Override
    void acceptProposal(Collection<BrokerId> members, FlushMode mode, EpochGap gap) {
        if (confirms(members, mode) && (keepsFormerMembers() || mode != FlushMode.COMMIT)) {
            completeReplicas.retainAll(members);
            reports = List.of();
            commitMode = mode;
        }
        changeIsr(members);
    }

    @Override
    void electLeader(BrokerId newLeader) {
        super.electLeader(newLeader);
        dropReports(member -> !keepsFormerMembers());
    }

    @Override
    void electUncleanLeader(BrokerId newLeader) {
        if (keepsFormerMembers()) {
            super.electUncleanLeader(newLeader);
        } else {
            leadAlone(newLeader);
        }
    }

    @Override
    void markLost(BrokerId broker, LostReplica lost) {
        boolean hasTails = topic.flushMode() == FlushMode.OS || commitMode == FlushMode.QUORUM;
        boolean wasLost =
                reportOf(broker).filter(former -> !former.isDoubtful()).isPresent();
        replaceReport((hasTails && !wasLost ? lost : lost.asLostByDisk()).from(broker));
        dropReports(member ->
                member.broker().equals(broker) && hasLeader() && !(keepsFormerMembers() && member.isDoubtful()));
    }
}
