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
 * Builds the next metadata state of a partition (replicas, leader and ISR), like Kafka's class of the same name. An
 * instance builds one change, and is not thread-safe. Broker lists are in assignment order. An election bumps the leader
 * epoch, and any change bumps the partition epoch. A change of these rules must wait for a new metadata version.
 *
 * <p>A replica that leaves the ISR may have the only intact copy of a committed record. So it stays eligible, or doubtful
 * once it has restarted, until the leader {@linkplain #acceptProposal confirms} the smaller ISR. The leader commits
 * nothing before that.
 *
 * <p>The report of a missing log stays until the next proposal, because the leader that the metadata names may be dead.
 * The leader commits nothing before that either.
 */
public class PartitionChangeBuilder {
    /** Begins the changes of one command, and so decides which election rules apply to it. */
    public interface Factory {
        PartitionChangeBuilder begin(TopicImage topic, PartitionImage before);
    }

    protected final TopicImage topic;
    private final PartitionImage before;
    /** The replicas that hold every committed record: members of both sets, before or during the change. */
    protected final Set<BrokerId> completeReplicas = new TreeSet<>();

    protected int minimum;
    private List<ReplicaAssignment> replicas;
    private Optional<Reassignment> reassignment;
    protected List<BrokerId> isr;
    protected List<BrokerId> eligible;
    protected List<ReplicaReport> reports;
    private int leader;
    private int leaderEpoch;
    private int lastUncleanEpoch;
    private boolean isPinned;
    protected FlushMode commitMode;
    private EpochGap epochGap;

    public PartitionChangeBuilder(TopicImage topic, PartitionImage before) {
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

    public List<ReplicaAssignment> replicas() {
        return replicas;
    }

    /** The replica at that broker. */
    public Optional<ReplicaAssignment> replica(BrokerId broker) {
        return replicas.stream()
                .filter(replica -> replica.broker().equals(broker))
                .findFirst();
    }

    public Optional<Reassignment> reassignment() {
        return reassignment;
    }

    public List<BrokerId> isr() {
        return isr;
    }

    public List<BrokerId> eligible() {
        return eligible;
    }

    public List<ReplicaReport> reports() {
        return reports;
    }

    public FlushMode commitMode() {
        return commitMode;
    }

    public boolean hasLeader() {
        return leader != PartitionRecord.NO_LEADER;
    }

    public boolean isLedBy(BrokerId broker) {
        return leader == broker.value();
    }

    public Optional<ReplicaReport> reportOf(BrokerId broker) {
        return reports.stream().filter(report -> report.broker().equals(broker)).findFirst();
    }

    /** Returns true if the replica has not reported its log, which may thus be longer than an empty one. */
    public boolean mayHaveUnreportedRecords(BrokerId broker) {
        return reportOf(broker).isEmpty();
    }

    /** Returns the replicas outside the ISR that an election relies on: the eligible and the doubtful ones. */
    public List<BrokerId> formerMembers() {
        Stream<BrokerId> doubtful =
                reports.stream().filter(ReplicaReport::isDoubtful).map(ReplicaReport::broker);
        return Stream.concat(eligible.stream(), doubtful.filter(broker -> !isr.contains(broker)))
                .toList();
    }

    /** See {@link PartitionImage#countsInElections}. */
    public boolean countsInElections(BrokerId broker) {
        return isr.contains(broker) || formerMembers().contains(broker);
    }

    /** Returns true if the broker may not give this replica another directory while its own cannot be used. */
    public boolean needsDirectoryOf(BrokerId broker) {
        return countsInElections(broker);
    }

    /**
     * Returns the report for which the only ISR member was elected, as long as a former member could still turn out to
     * have more records. A confirmation ends that time.
     */
    public Optional<ReplicaReport> unconfirmedWinner() {
        return formerMembers().isEmpty()
                ? Optional.empty()
                : isr.stream().flatMap(member -> reportOf(member).stream()).findFirst();
    }

    /**
     * Compares the logs of the doubtful replicas, for a partition without a live member of either set.
     *
     * @param live the live replicas, the most suitable leader first
     */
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

    /** Changes the in-sync set. A replica that leaves it is eligible, unless it is still doubtful. */
    public void changeIsr(Collection<BrokerId> members) {
        isr = inAssignmentOrder(members);
        completeReplicas.addAll(members);
        eligible = inAssignmentOrder(completeReplicas.stream()
                .filter(broker -> !members.contains(broker) && reportOf(broker).isEmpty())
                .toList());
    }

    /**
     * Takes the leader's ISR. The former members, the commit mode and the epoch gap stay as they are, unless the
     * {@link IsrConfirmationPolicy} takes the proposal as a confirmation.
     */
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

    protected boolean confirms(Collection<BrokerId> members, FlushMode mode) {
        boolean hasTarget =
                reassignment.filter(move -> members.containsAll(move.target())).isPresent();
        return IsrConfirmationPolicy.confirms(mode, members.size(), replicas.size(), minimum, hasTarget);
    }

    protected void dropReports(Predicate<ReplicaReport> isNeedless) {
        reports = reports.stream().filter(isNeedless.negate()).toList();
    }

    /**
     * Replaces the partition's replicas. The ISR and the eligible set keep the members that remain. No committed record
     * is lost as long as one ISR member remains.
     *
     * <p>If a replica is removed, a new leader epoch must begin, unless there is no leader. A leader keeps its state of
     * a follower for the whole epoch, and the replica could return with an empty log before the leader has seen its
     * removal.
     *
     * @param ongoing the reassignment that is still in progress, if any
     * @param leader the next leader; empty if the current leader epoch continues or there is no leader
     */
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

    /**
     * Starts a new leader epoch, even if the leader is unchanged. The leader must be in the ISR. Repeated calls bump
     * the epoch only once, and the last one wins.
     */
    public void electLeader(BrokerId newLeader) {
        if (!isr.contains(newLeader)) {
            throw new IllegalStateException("leader " + newLeader + " is not in the ISR " + isr);
        }
        leader = newLeader.value();
        leaderEpoch = before.leaderEpoch() + 1;
        dropReports(PartitionChangeBuilder::isOnlyForUncleanElection);
    }

    /** Elects a leader that may lack committed records. Its log is the truth now, and no other is known to equal it. */
    public void electUncleanLeader(BrokerId newLeader) {
        completeReplicas.clear();
        commitMode = FlushMode.COMMIT;
        epochGap = EpochGap.NONE;
        isr = List.of(newLeader);
        eligible = List.of();
        reports = List.of();
        beginUncleanEpoch(newLeader);
    }

    /** Starts a leader epoch in which followers give up the committed records that this ISR member lacks. */
    public void beginUncleanEpoch(BrokerId newLeader) {
        electLeader(newLeader);
        lastUncleanEpoch = leaderEpoch;
    }

    /** An operator's own choice of replicas pins the partition, and a rebalance hands it back to the controller. */
    public void updatePinning(MoveReason reason) {
        isPinned = reason == MoveReason.OPERATOR || (isPinned && reason != MoveReason.REBALANCE);
    }

    public void clearLeader() {
        leader = PartitionRecord.NO_LEADER;
    }

    /**
     * Takes a replica's report, which removes it from the ISR and the eligible set. A replica that knows of its loss does
     * not count in elections, so its report is kept only for an unclean one.
     */
    public void markLost(BrokerId broker, LostReplica lost) {
        ReplicaReport later = (epochGap.contains(lost.lastRecordEpoch()) ? lost.asLostByDisk() : lost).from(broker);
        takeReport(later);
    }

    /** Takes the report of a replica whose log is {@linkplain ReplicaReport#isMissing missing}, like {@link #markLost}. */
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

    protected void replaceReport(ReplicaReport report) {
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

    /** Notes that the broker recreates its replica in another directory. */
    public void moveTo(BrokerId broker, DirectoryId directory) {
        List<ReplicaAssignment> moved = new ArrayList<>(replicas);
        moved.replaceAll(
                replica -> replica.broker().equals(broker) ? new ReplicaAssignment(broker, directory) : replica);
        replicas = List.copyOf(moved);
    }

    /** Returns the new state with a bumped partition epoch, or the original object if nothing changed. */
    public PartitionImage build() {
        PartitionImage after = imageWithEpoch(before.partitionEpoch());
        return after.equals(before) ? before : buildWithNewEpoch();
    }

    /** Returns the new state with a bumped partition epoch, even if nothing changed. */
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

    protected List<BrokerId> inAssignmentOrder(Collection<BrokerId> members) {
        return replicas.stream()
                .map(ReplicaAssignment::broker)
                .filter(members::contains)
                .toList();
    }

    private static List<BrokerId> without(List<BrokerId> members, BrokerId broker) {
        return members.stream().filter(member -> !member.equals(broker)).toList();
    }
}
