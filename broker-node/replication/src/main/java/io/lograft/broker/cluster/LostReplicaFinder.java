package io.lograft.broker.cluster;

import io.lograft.broker.log.PartitionLog;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.control.LogElection;
import io.lograft.metadata.control.TopicNameExchange;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds this broker's replicas that may lack records that they once had. After a restart that is every one, because a
 * log that has lost its end looks whole. It is used at startup and later, and does no I/O.
 *
 * <p>Each replica is searched for only in the log directory that the metadata assigns to it. When its log is not found,
 * there are three cases:
 *
 * <ul>
 *   <li>The log directory is unavailable. The replica counts as merely offline while any configured directory is
 *       missing, and otherwise as lost.
 *   <li>The log directory is new, although the broker has registered before. The replica is lost.
 *   <li>The broker already had the log directory. If its checkpoints name the partition, the folder was removed by
 *       hand, and the replica is lost. If not, nothing is lost: a partition's folder is created durably before the
 *       first append, so this replica never had a record. Otherwise a new topic would go offline if all brokers died
 *       just after its creation.
 * </ul>
 */
public final class LostReplicaFinder {

    /**
     * The state of a log directory at startup.
     *
     * @param isNew the directory had never been used
     * @param brokerEpoch the broker epoch recorded in it, -1 for none
     * @param tailsAreSafe the previous process's writes to the page cache have survived
     */
    public record StartupState(boolean isNew, long brokerEpoch, boolean tailsAreSafe) {}

    /** The state of one replica's log after recovery. */
    public record LogState(FlushMode mode, int lastEpoch, long logEndOffset) {
        /** Reads the state of a log, which must not change during the call. */
        public static LogState of(PartitionLog log) {
            return new LogState(log.flushMode(), log.lastEpoch(), log.logEndOffset());
        }
    }

    /** A usable log directory and its logs. A log that is both recovered and damaged has been repaired. */
    public record Directory(
            DirectoryId id, StartupState found, Map<PartitionId, LogState> recovered, Set<PartitionId> damaged) {}

    private LostReplicaFinder() {}

    /**
     * Returns true if the directory was replaced, or restored from an old copy, since the broker was last unfenced. The
     * new broker epoch must not be recorded in it before the loss is reported, because a crash in between would hide
     * the loss.
     */
    public static boolean isStaleDirectory(
            ClusterImage image, BrokerId self, DirectoryId directory, StartupState found) {
        long lastUnfenced = image.broker(self)
                .map(own -> own.directories().lastUnfencedEpoch(directory, own.lastUnfencedEpoch()))
                .orElse(-1L);
        return found.brokerEpoch() < lastUnfenced;
    }

    /** Resolves names to current partitions, for partition directories that have lost their topic id. */
    public static Set<PartitionId> byName(ClusterImage image, Set<TopicPartition> names) {
        Set<PartitionId> found = new HashSet<>();
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (names.contains(new TopicPartition(topic.name(), partition.partition()))) {
                    found.add(new PartitionId(topic.id(), partition.partition()));
                }
            }
        }
        return found;
    }

    /**
     * Returns the partitions that had this name before they were sealed, restored or replaced. Files without a topic id
     * cannot follow such a rename.
     */
    public static Stream<PartitionId> byFormerName(ClusterImage image, TopicPartition name) {
        return image.hostedTopics().stream()
                .filter(topic -> !topic.name().equals(name.topic()))
                .filter(topic -> SealedNames.belongsTo(name.topic(), topic.id())
                        || topic.name().equals(SealedNames.of(name.topic(), topic.id()))
                        || TopicNameExchange.hadName(topic, name.topic()))
                .map(topic -> new PartitionId(topic.id(), name.partition()));
    }

    /**
     * Returns true if another live broker has every committed record. If not, a damaged replica is better than none.
     */
    public static boolean hasLiveCompleteCopy(ClusterImage image, BrokerId self, PartitionId id) {
        Predicate<BrokerId> isOtherLive = broker -> !broker.equals(self)
                && image.broker(broker).filter(BrokerImage::isLive).isPresent();
        return image.hostedPartition(id)
                .filter(partition -> Stream.concat(partition.isr().stream(), partition.eligible().stream())
                                .anyMatch(isOtherLive)
                        || LogElection.suffice(
                                partition.reports().stream()
                                        .filter(report -> report.isDoubtful() && isOtherLive.test(report.broker()))
                                        .toList(),
                                partition.commitMode()))
                .isPresent();
    }

    /** Returns the replicas found damaged since startup that still count in elections. */
    public static List<LostReplica> ofDamaged(ClusterImage image, BrokerId self, Set<PartitionId> damaged) {
        List<LostReplica> lost = new ArrayList<>();
        for (PartitionId id : damaged) {
            image.hostedPartition(id)
                    .filter(partition -> partition.countsInElections(self))
                    .ifPresent(partition -> lost.add(new LostReplica(id, LostReplica.Cause.DISK, -1, 0)));
        }
        return lost;
    }

    /**
     * Returns this broker's replicas that may lack records, if an election relies on them and the metadata does not say so.
     *
     * @param isComplete the list has all configured directories, so a replica in any other is permanently lost
     */
    public static List<LostReplica> find(
            ClusterImage image, BrokerId self, List<Directory> directories, boolean isComplete) {
        List<LostReplica> lost = new ArrayList<>();
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                // The next leader is chosen from the loss reports, so an outdated report must be replaced.
                boolean hasReported = partition.reports().stream()
                        .anyMatch(member -> member.broker().equals(self));
                if (hasReported || partition.countsInElections(self)) {
                    PartitionId id = new PartitionId(topic.id(), partition.partition());
                    DirectoryId named = partition
                            .replica(self)
                            .map(ReplicaAssignment::directory)
                            .orElse(DirectoryId.UNASSIGNED);
                    loss(image, self, id, candidates(directories, named, id), isComplete)
                            .filter(found -> !isReported(image, partition, found.from(self)))
                            .ifPresent(lost::add);
                }
            }
        }
        return lost;
    }

    /** A long list is reported in parts, which ends only because each part is then left out. */
    private static boolean isReported(ClusterImage image, PartitionImage partition, ReplicaReport found) {
        return partition.reports().stream()
                .filter(known -> known.broker().equals(found.broker())
                        && !partition.isr().contains(known.broker()))
                .anyMatch(known -> known.updatedBy(found).equals(known)
                        && (image.supports(Feature.COMPARED_LOGS) || !found.isLongerThan(known)));
    }

    /**
     * Returns the directory assigned in the metadata. For an unassigned replica, returns the directory that has its
     * log, or else all directories.
     */
    private static List<Directory> candidates(List<Directory> directories, DirectoryId named, PartitionId id) {
        if (named.isAssigned()) {
            return directories.stream()
                    .filter(directory -> directory.id().equals(named))
                    .toList();
        }
        Optional<Directory> found = directories.stream()
                .filter(directory -> directory.recovered().containsKey(id))
                .findFirst();
        return found.map(List::of).orElse(directories);
    }

    private static Optional<LostReplica> loss(
            ClusterImage image, BrokerId self, PartitionId id, List<Directory> candidates, boolean isComplete) {
        LostReplica whole = new LostReplica(id, LostReplica.Cause.DISK, -1, 0);
        boolean comparesLogs = image.supports(Feature.COMPARED_LOGS);
        if (candidates.isEmpty()) {
            return isComplete ? Optional.of(whole) : Optional.empty();
        }
        PartitionImage partition = image.hostedPartition(id).orElseThrow();
        LogState log = candidates.get(0).recovered().get(id);
        if (log == null) {
            boolean isDamaged = candidates.stream()
                    .anyMatch(directory -> directory.damaged().contains(id));
            boolean isForgotten = candidates.stream()
                    .allMatch(directory -> isStaleDirectory(image, self, directory.id(), directory.found()));
            // The log was never created, or cannot be read now. It counts as empty, so that any other log beats it.
            boolean hadTail = partition.commitMode() != FlushMode.COMMIT
                    && !candidates.get(0).found().tailsAreSafe();
            return isDamaged || isForgotten
                    ? Optional.of(whole)
                    : Optional.of(doubtful(id, hadTail, -1, 0)).filter(empty -> comparesLogs);
        }
        if (log.lastEpoch() > partition.leaderEpoch()) {
            // Only a log without epoch marks opens with a damaged epoch, which would win any election.
            return Optional.of(whole);
        }
        StartupState found = candidates.get(0).found();
        boolean isOldCopy = isStaleDirectory(image, self, candidates.get(0).id(), found) && !found.isNew();
        if (isOldCopy || candidates.get(0).damaged().contains(id)) {
            return Optional.of(new LostReplica(id, LostReplica.Cause.DISK, log.lastEpoch(), log.logEndOffset()));
        }
        boolean hadTail =
                (log.mode() == FlushMode.OS || partition.commitMode() == FlushMode.QUORUM) && !found.tailsAreSafe();
        return Optional.of(doubtful(id, hadTail, log.lastEpoch(), log.logEndOffset()))
                .filter(report -> hadTail || comparesLogs);
    }

    private static LostReplica doubtful(PartitionId id, boolean hadTail, int lastEpoch, long endOffset) {
        return new LostReplica(
                id, hadTail ? LostReplica.Cause.UNFLUSHED_TAIL : LostReplica.Cause.RESTART, lastEpoch, endOffset);
    }
}
