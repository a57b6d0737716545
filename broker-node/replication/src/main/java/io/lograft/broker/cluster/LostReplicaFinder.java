package io.lograft.broker.cluster;

import io.lograft.broker.log.PartitionLog;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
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
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds this broker's replicas that may lack records that they once had. After a restart that is every one, because a
 * log that has lost its end looks whole. It is used at startup and later, and does no I/O.
 *
 * <p>{@link ReplicaLogSearch} decides about each replica after a start.
 */
public final class LostReplicaFinder {

    /**
     * The state of a log directory at startup.
     *
     * @param isNew the directory had never been used
     * @param brokerEpoch the broker epoch recorded in it, -1 for none
     * @param loss what the end of the previous process may have taken of the records that were not flushed
     */
    public record StartupState(boolean isNew, long brokerEpoch, UnflushedLoss loss) {}

    /** Which unflushed records a log directory may have lost. */
    public enum UnflushedLoss {
        NONE,
        /** Those in write buffers, because the process ended while it had some. A log with {@code flush.mode=os} has none. */
        BUFFERED,
        /** All, because the page cache may be gone. */
        ALL
    }

    /** The state of one replica's log after recovery. */
    public record LogState(FlushMode mode, int lastEpoch, long logEndOffset) {
        /** Reads the state of a log, which must not change during the call. */
        public static LogState of(PartitionLog log) {
            return new LogState(log.flushMode(), log.lastEpoch(), log.logEndOffset());
        }
    }

    /**
     * A usable log directory and its logs.
     *
     * @param damaged the logs that are listed without a folder, that are refused or set aside, or that have been repaired
     * @param unopened the logs whose folders are there, but that could not be opened
     * @param missingEnds how far each log that is listed without a folder had come by its last checkpoint
     * @param arrived the logs that an operator has put here
     */
    public record Directory(
            DirectoryId id,
            StartupState found,
            Map<PartitionId, LogState> recovered,
            Set<PartitionId> damaged,
            Set<PartitionId> unopened,
            Map<PartitionId, Long> missingEnds,
            Set<PartitionId> arrived) {}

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
                    .ifPresent(partition -> lost.add(LostReplica.withoutMissingLog(id, LostReplica.Cause.DISK, -1, 0)));
        }
        return lost;
    }

    /**
     * Returns the reports that the metadata lacks: of this broker's replicas that may lack records, if an election relies
     * on them, and of those whose logs are in another directory.
     *
     * @param isComplete the list has all configured directories, so a replica in any other has lost its log
     */
    public static List<LostReplica> find(
            ClusterImage image, BrokerId self, List<Directory> directories, boolean isComplete) {
        List<LostReplica> lost = new ArrayList<>();
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.isReplica(self)) {
                    new ReplicaLogSearch(image, self, new PartitionId(topic.id(), partition.partition()), directories)
                            .report(isComplete)
                            .filter(found -> found.foundIn().isPresent() || !isReported(self, partition, found))
                            .ifPresent(lost::add);
                }
            }
        }
        return lost;
    }

    /** At metadata version 10, a report in parts ends only because each part is then left out. */
    private static boolean isReported(BrokerId self, PartitionImage partition, LostReplica lost) {
        // An update keeps the directory and the epochs of an earlier report, so any will do here.
        ReplicaReport found = lost.from(new BrokerRef(self, 1), DirectoryId.UNASSIGNED, 0);
        return partition.reports().stream()
                .filter(known -> known.broker().equals(self) && !partition.isr().contains(self))
                .anyMatch(known -> known.updatedBy(found).equals(known));
    }
}
