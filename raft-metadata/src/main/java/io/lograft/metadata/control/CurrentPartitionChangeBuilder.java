package io.lograft.metadata.control;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataRecord.PartitionRecord;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The election rules from metadata version 9 on. A change of them must wait for a new metadata version, which {@code
 * LegacyElectionTest} checks.
 *
 * <p>A replica that leaves the ISR may have the only intact copy of a committed record. So it stays eligible, or doubtful
 * once it has restarted, until the leader {@linkplain #acceptProposal confirms} the smaller ISR. The leader commits
 * nothing before that.
 *
 * <p>The report of a missing log stays until the next proposal, because the leader that the metadata names may be dead.
 * The leader commits nothing before that either.
 */
final class CurrentPartitionChangeBuilder implements PartitionChangeBuilder {
    private final TopicImage topic;
    private final PartitionImage before;
    /** The replicas that hold every committed record: members of both sets, before or during the change. */
    private final Set<BrokerId> completeReplicas = new TreeSet<>();

    private int minimum;
    private List<ReplicaAssignment> replicas;
    private Optional<Reassignment> reassignment;
    private List<BrokerId> isr;
    private List<BrokerId> eligible;
    private List<ReplicaReport> reports;
    private int leader;
    private int leaderEpoch;
    private int lastUncleanEpoch;
    private boolean isPinned;
    private FlushMode commitMode;
    private EpochGap epochGap;

    CurrentPartitionChangeBuilder(TopicImage topic, PartitionImage before) {
        this.topic = topic;
        this.before = before;
        this.minimum = topic.effectiveMinIsr(before);
        this.completeReplicas.addAll(before.isr());
        this.completeReplicas.addAll(before.eligible());
        this.replicas = before.replicas();
        this.reassignment = before.reassignment();
        this.isr = before.isr();
        this.eligible = before.eligible();
        this.reports = before.reports();
        this.leader = before.leader();
        this.leaderEpoch = before.leaderEpoch();
        this.lastUncleanEpoch = before.lastUncleanEpoch();
        this.isPinned = before.isPinned();
        this.commitMode = before.commitMode();
        this.epochGap = before.epochGap();
    }

    @Override
    public List<ReplicaAssignment> replicas() {
        return replicas;
    }

    @Override
    public Optional<ReplicaAssignment> replica(BrokerId broker) {
        return replicas.stream()
                .filter(replica -> replica.broker().equals(broker))
                .findFirst();
    }

    @Override
    public Optional<Reassignment> reassignment() {
        return reassignment;
    }

    @Override
    public List<BrokerId> isr() {
        return isr;
    }

    @Override
    public List<BrokerId> eligible() {
        return eligible;
    }

    @Override
    public List<ReplicaReport> reports() {
        return reports;
    }

    @Override
    public FlushMode commitMode() {
        return commitMode;
    }

    @Override
    public boolean hasLeader() {
        return leader != PartitionRecord.NO_LEADER;
    }

    @Override
    public boolean isLedBy(BrokerId broker) {
        return leader == broker.value();
    }

    @Override
    public Optional<ReplicaReport> reportOf(BrokerId broker) {
        return reports.stream().filter(report -> report.broker().equals(broker)).findFirst();
    }

    @Override
    public List<BrokerId> formerMembers() {
        Stream<BrokerId> doubtful =
                reports.stream().filter(ReplicaReport::isDoubtful).map(ReplicaReport::broker);
        return Stream.concat(eligible.stream(), doubtful.filter(broker -> !isr.contains(broker)))
                .toList();
    }

    @Override
    public boolean countsInElections(BrokerId broker) {
        return isr.contains(broker) || formerMembers().contains(broker);
    }

    @Override
    public boolean needsDirectoryOf(BrokerId broker) {
        return countsInElections(broker);
    }

    @Override
    public Optional<ReplicaReport> unconfirmedWinner() {
        return formerMembers().isEmpty()
                ? Optional.empty()
                : isr.stream().flatMap(member -> reportOf(member).stream()).findFirst();
    }

    @Override
    public LogElection.Result compareLogs(List<BrokerId> live, boolean hasWaited) {
        List<ReplicaReport> doubtful = live.stream()
                .flatMap(broker -> reportOf(broker).stream())
                .filter(ReplicaReport::isDoubtful)
                .toList();
        boolean isComplete = isr.isEmpty() && formerMembers().size() == doubtful.size();
        boolean lacksWholeLog = reports.stream()
                .flatMap(report -> report.missing().stream())
                .anyMatch(log -> log.cause() == LostReplica.Cause.RESTART);
        return new LogElection(doubtful, isComplete, lacksWholeLog, commitMode).decide(hasWaited);
    }

    @Override
    public void changeIsr(Collection<BrokerId> members) {
        isr = inAssignmentOrder(members);
        completeReplicas.addAll(members);
        eligible = inAssignmentOrder(completeReplicas.stream()
                .filter(broker -> !members.contains(broker) && reportOf(broker).isEmpty())
                .toList());
    }

    @Override
    public void acceptProposal(Collection<BrokerId> members, FlushMode mode, EpochGap gap) {
        dropReports(ReplicaReport::isMissing);
        if (confirms(members, mode)) {
            completeReplicas.retainAll(members);
            reports = List.of();
            commitMode = mode;
            epochGap = gap.isEmpty() ? epochGap : gap;
        } else if (unconfirmedWinner().isPresent()) {
            // A copy of the winner's log would be trusted more than the winner itself.
            return;
        }
        dropReports(report -> members.contains(report.broker()));
        changeIsr(members);
    }

    private boolean confirms(Collection<BrokerId> members, FlushMode mode) {
        boolean hasTarget =
                reassignment.filter(move -> members.containsAll(move.target())).isPresent();
        return IsrConfirmationPolicy.confirms(mode, members.size(), replicas.size(), minimum, hasTarget);
    }

    private void dropReports(Predicate<ReplicaReport> isNeedless) {
        reports = reports.stream().filter(isNeedless.negate()).toList();
    }

    @Override
    public void assign(List<ReplicaAssignment> next, Optional<Reassignment> ongoing, Optional<BrokerId> leader) {
        Set<BrokerId> ids = next.stream().map(ReplicaAssignment::broker).collect(Collectors.toCollection(TreeSet::new));
        boolean dropsReplica = replicas.stream().anyMatch(replica -> !ids.contains(replica.broker()));
        if (dropsReplica && hasLeader() && leader.isEmpty()) {
            throw new IllegalStateException("the leadership continues, though only " + ids + " remain of " + replicas);
        }
        replicas = List.copyOf(next);
        reassignment = ongoing;
        minimum = topic.effectiveMinIsr(
                next.size() - ongoing.map(change -> change.added().size()).orElse(0));
        completeReplicas.retainAll(ids);
        dropReports(report -> !ids.contains(report.broker()));
        changeIsr(isr.stream().filter(ids::contains).toList());
        leader.ifPresent(this::electLeader);
    }

    @Override
    public void electLeader(BrokerId newLeader) {
        if (!isr.contains(newLeader)) {
            throw new IllegalStateException("leader " + newLeader + " is not in the ISR " + isr);
        }
        leader = newLeader.value();
        leaderEpoch = before.leaderEpoch() + 1;
        dropReports(CurrentPartitionChangeBuilder::isOnlyForUncleanElection);
    }

    @Override
    public void electUncleanLeader(BrokerId newLeader) {
        completeReplicas.clear();
        commitMode = FlushMode.COMMIT;
        epochGap = EpochGap.NONE;
        isr = List.of(newLeader);
        eligible = List.of();
        reports = List.of();
        beginUncleanEpoch(newLeader);
    }

    @Override
    public void beginUncleanEpoch(BrokerId newLeader) {
        electLeader(newLeader);
        lastUncleanEpoch = leaderEpoch;
    }

    @Override
    public void updatePinning(MoveReason reason) {
        isPinned = reason == MoveReason.OPERATOR || (isPinned && reason != MoveReason.REBALANCE);
    }

    @Override
    public void clearLeader() {
        leader = PartitionRecord.NO_LEADER;
    }

    @Override
    public void markLost(BrokerId broker, LostReplica lost) {
        ReplicaReport later = (epochGap.contains(lost.lastRecordEpoch()) ? lost.asLostByDisk() : lost).from(broker);
        takeReport(later);
    }

    @Override
    public void markMissing(ReplicaReport report) {
        takeReport(report);
    }

    private void takeReport(ReplicaReport later) {
        replaceReport(
                reportOf(later.broker()).map(former -> former.updatedBy(later)).orElse(later));
        dropReports(report -> hasLeader() && isOnlyForUncleanElection(report));
    }

    private static boolean isOnlyForUncleanElection(ReplicaReport report) {
        return report.isLost() && !report.isMissing();
    }

    private void replaceReport(ReplicaReport report) {
        BrokerId broker = report.broker();
        if (isr.contains(broker)
                || eligible.contains(broker)
                || reportOf(broker).isPresent()) {
            dropReports(former -> former.broker().equals(broker));
            reports = Stream.concat(reports.stream(), Stream.of(report))
                    .sorted(Comparator.comparing(ReplicaReport::broker))
                    .toList();
        }
        isr = without(isr, broker);
        eligible = without(eligible, broker);
        completeReplicas.remove(broker);
        if (isLedBy(broker)) {
            clearLeader();
        }
    }

    @Override
    public void moveTo(BrokerId broker, DirectoryId directory) {
        List<ReplicaAssignment> moved = new ArrayList<>(replicas);
        moved.replaceAll(
                replica -> replica.broker().equals(broker) ? new ReplicaAssignment(broker, directory) : replica);
        replicas = List.copyOf(moved);
    }

    @Override
    public PartitionImage build() {
        PartitionImage after = imageWithEpoch(before.partitionEpoch());
        return after.equals(before) ? before : buildWithNewEpoch();
    }

    @Override
    public PartitionImage buildWithNewEpoch() {
        return imageWithEpoch(before.partitionEpoch() + 1);
    }

    private PartitionImage imageWithEpoch(int partitionEpoch) {
        // A winner's report is needed only while another replica could beat it.
        dropReports(report -> isr.contains(report.broker()) && formerMembers().isEmpty());
        return new PartitionImage(
                before.partition(),
                replicas,
                isr,
                eligible,
                reports,
                leader,
                leaderEpoch,
                partitionEpoch,
                lastUncleanEpoch,
                reassignment,
                isPinned,
                commitMode,
                epochGap);
    }

    private List<BrokerId> inAssignmentOrder(Collection<BrokerId> members) {
        return replicas.stream()
                .map(ReplicaAssignment::broker)
                .filter(members::contains)
                .toList();
    }

    private static List<BrokerId> without(List<BrokerId> members, BrokerId broker) {
        return members.stream().filter(member -> !member.equals(broker)).toList();
    }
}
