package io.lograft.metadata.image;

import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.MetadataRecord.PartitionRecord;
import io.lograft.metadata.command.MissingLog;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * The immutable metadata of a partition: replicas, ISR, leader and epochs. {@link PartitionRecord} describes the
 * components. {@code partition} is its number in the topic.
 */
public record PartitionImage(
        int partition,
        List<ReplicaAssignment> replicas,
        List<BrokerId> isr,
        List<BrokerId> eligible,
        List<ReplicaReport> reports,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        int lastUncleanEpoch,
        Optional<Reassignment> reassignment,
        boolean isPinned,
        FlushMode commitMode,
        EpochGap epochGap) {

    static PartitionImage of(PartitionRecord record) {
        return new PartitionImage(
                record.id().partition(),
                record.replicas(),
                record.isr(),
                record.eligible(),
                record.reports(),
                record.leader(),
                record.leaderEpoch(),
                record.partitionEpoch(),
                record.lastUncleanEpoch(),
                record.reassignment(),
                record.isPinned(),
                record.commitMode(),
                record.epochGap());
    }

    public PartitionRecord toRecord(TopicId topic) {
        return new PartitionRecord(
                new PartitionId(topic, partition),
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

    public boolean hasLeader() {
        return leader != PartitionRecord.NO_LEADER;
    }

    public boolean isLedBy(BrokerId broker) {
        return leader == broker.value();
    }

    /** Returns true if the replica has restarted without a known loss, and an election would compare its log. */
    public boolean isDoubtful(BrokerId broker) {
        return reports.stream().anyMatch(member -> member.broker().equals(broker) && member.isDoubtful());
    }

    /** Returns the replicas whose logs are missing and may return. */
    public List<BrokerId> missingLogs() {
        return reports.stream()
                .filter(ReplicaReport::isMissing)
                .map(ReplicaReport::broker)
                .toList();
    }

    /** Returns what is known of the replica's log, if that is missing and may return. */
    public Optional<MissingLog> missingLogOf(BrokerId broker) {
        return reports.stream()
                .filter(report -> report.broker().equals(broker))
                .flatMap(report -> report.missing().stream())
                .findFirst();
    }

    /** Returns the doubtful replicas outside the ISR, in assignment order. */
    public List<BrokerId> doubtful() {
        if (reports.isEmpty()) {
            return List.of();
        }
        return replicaIds().stream()
                .filter(broker -> isDoubtful(broker) && !isr.contains(broker))
                .toList();
    }

    /**
     * Returns true if an election relies on the replica's log, because it is in sync, eligible or doubtful. Its broker
     * must report any loss of that log.
     */
    public boolean countsInElections(BrokerId broker) {
        return isr.contains(broker) || eligible.contains(broker) || isDoubtful(broker);
    }

    /**
     * Returns true if the current leader was neither in sync nor eligible when elected, so that committed records may
     * be lost.
     */
    public boolean isUnclean() {
        return hasLeader() && lastUncleanEpoch == leaderEpoch;
    }

    /**
     * Returns true if the ISR is smaller than the number of replicas, not counting those that a reassignment is adding.
     */
    public boolean isUnderReplicated() {
        return isr.size() < formerReplicaCount();
    }

    /** How many replicas it has, without those that a reassignment adds. */
    public int formerReplicaCount() {
        return replicas.size()
                - reassignment.map(change -> change.added().size()).orElse(0);
    }

    /** The replicas without those that a reassignment adds, in assignment order. */
    public List<ReplicaAssignment> formerReplicas() {
        return replicas.subList(0, formerReplicaCount());
    }

    /** Returns the number of replicas after any ongoing reassignment. */
    public int wantedReplicaCount() {
        return reassignment.map(change -> change.target().size()).orElse(replicas.size());
    }

    /** Ids of the replicas in assignment order. */
    public List<BrokerId> replicaIds() {
        return replicas.stream().map(ReplicaAssignment::broker).toList();
    }

    /** The replica at that broker. */
    public Optional<ReplicaAssignment> replica(BrokerId broker) {
        return replicas.stream()
                .filter(replica -> replica.broker().equals(broker))
                .findFirst();
    }

    public boolean isReplica(BrokerId broker) {
        for (ReplicaAssignment replica : replicas) {
            if (replica.broker().equals(broker)) {
                return true;
            }
        }
        return false;
    }
}
