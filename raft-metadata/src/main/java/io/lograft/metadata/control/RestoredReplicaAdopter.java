package io.lograft.metadata.control;

import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Updates partition assignments after the cluster metadata is restored from a backup ({@link MetadataBackupRestorer}). A
 * replica may have moved to another broker or disk since the backup, so this class adds the location where its log is
 * found now.
 *
 * <p>A partition then lists both its old and its added replicas. Its next leader election keeps as many as the original
 * replication factor, and prefers live replicas with the most records. Does no I/O.
 */
public final class RestoredReplicaAdopter {
    private RestoredReplicaAdopter() {}

    /**
     * Returns true if the partition has had no leader since the restore. After that, a log from before the restore may
     * have diverged.
     */
    public static boolean acceptsAdoption(ClusterImage image, PartitionImage partition) {
        return MetadataBackupRestorer.awaitsResume(image, partition);
    }

    static MetadataCommandResult adopt(
            ClusterImage image, RestoreStep.AdoptReplicas step, PartitionChangeBuilder.Factory drafts) {
        if (image.broker(step.broker())
                .filter(broker -> !broker.isLive() && broker.hasDirectory(step.directory()))
                .isEmpty()) {
            // An unfenced broker has already deleted the logs that are not assigned to it.
            return new MetadataCommandResult(List.of(), MetadataCommandReply.OK);
        }
        ReplicaAssignment location = new ReplicaAssignment(step.broker(), step.directory());
        List<MetadataRecord> records = new ArrayList<>();
        for (LostReplica log : step.logs()) {
            image.hostedTopic(log.partition().topic())
                    .ifPresent(topic -> topic.partition(log.partition().partition())
                            .filter(partition -> acceptsAdoption(image, partition))
                            .ifPresent(partition -> records.add(with(topic, partition, location, log, drafts)
                                    .toRecord(topic.id()))));
        }
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    private static PartitionImage with(
            TopicImage topic,
            PartitionImage partition,
            ReplicaAssignment location,
            LostReplica log,
            PartitionChangeBuilder.Factory drafts) {
        PartitionChangeBuilder draft = drafts.begin(topic, partition);
        if (partition.isReplica(location.broker())) {
            draft.moveTo(location.broker(), location.directory());
        } else {
            List<BrokerId> former =
                    partition.reassignment().map(Reassignment::target).orElse(partition.replicaIds());
            draft.assign(
                    Stream.concat(partition.replicas().stream(), Stream.of(location))
                            .toList(),
                    reassignmentTo(former),
                    Optional.empty());
        }
        // Only the report of a member counts in the election.
        draft.changeIsr(Stream.concat(draft.isr().stream(), Stream.of(location.broker()))
                .toList());
        draft.markLost(location.broker(), log.asLostByDisk());
        return draft.build();
    }

    /**
     * Makes the best replicas the reassignment's target, before the election. The others are dropped only when these
     * are in sync.
     */
    static void keepBest(LeaderAndIsrSelector choice, PartitionChangeBuilder draft) {
        draft.reassignment().filter(move -> move.added().isEmpty()).ifPresent(move -> {
            Stream<BrokerId> reported = draft.reports().stream()
                    .sorted(ReplicaReport.MOST_RECORDS.reversed())
                    .map(ReplicaReport::broker);
            List<BrokerId> best = Stream.concat(reported, move.target().stream())
                    .distinct()
                    .sorted(Comparator.comparing(broker ->
                            draft.replica(broker).filter(choice::isLive).isEmpty()))
                    .limit(move.target().size())
                    .toList();
            draft.assign(draft.replicas(), reassignmentTo(best), Optional.empty());
        });
    }

    private static Optional<Reassignment> reassignmentTo(List<BrokerId> target) {
        return Optional.of(new Reassignment(target, List.of(), 0, MoveReason.OPERATOR));
    }
}
