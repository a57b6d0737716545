package io.lograft.metadata.control;

import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Turns a metadata backup into an image from which a new quorum can safely start. The cluster may have changed in any
 * way since the backup, so epochs, Raft indexes and producer ids jump ahead, and no ISR is trusted.
 *
 * <p>Each log directory stores its broker's last epoch, which after the jump is older than that in the metadata. So the
 * broker treats its logs as out of date, reports the end of each log, and leaves the ISRs. Partitions have no leader
 * until an operator's unclean election picks the replica with the longest log.
 *
 * <p>With the saved ISRs, a replica that has fallen behind since the backup could lead. It would make the others drop
 * acknowledged records.
 *
 * <p>The backup's settings and topics may be out of date too, so deletions are paused until an operator resumes them.
 */
public final class MetadataBackupRestorer {
    /** The start of 2020. Seconds since then fit into an epoch until 2088. */
    private static final long ORIGIN_SECONDS = 1_577_836_800;

    /** Far more log indexes or producer ids than a cluster uses in a second. */
    private static final long NUMBERS_PER_SECOND = 100_000;

    /** In 2023, before any restore. A cluster that was never restored does not reach such an index. */
    private static final long EARLIEST_SECONDS = 100_000_000;

    /** Room for the epochs and producer ids that were used after a backup, if the clock does not provide it. */
    private static final long LEAD_SECONDS = 600;

    private MetadataBackupRestorer() {}

    /**
     * Returns the image that a new quorum starts with. Its epochs, index and producer ids are derived from the clock,
     * which advances faster than they do. So they exceed those of the lost quorum, and of any earlier restore from any
     * backup. Its metadata version is at least {@link MetadataVersion#OLDEST_SERVED}.
     */
    public static ClusterImage of(ClusterImage old, long wallMs) {
        int seconds = epochAt(wallMs);
        long index = seconds * NUMBERS_PER_SECOND;
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.ProducerIdsRecord(nextProducerId(old, wallMs)));
        old.brokers()
                .values()
                .forEach(broker -> records.add(fenced(broker, index).toRecord()));
        for (TopicImage topic : old.hostedTopics()) {
            topic.partitions()
                    .forEach(partition ->
                            records.add(leaderless(partition, seconds).toRecord(topic.id())));
        }
        old.remote().deletedTopics().values().forEach(deleted -> records.add(deleted.undated(seconds)));
        records.add(settingsAfterRestore(old, wallMs));
        if (old.metadataVersion() < MetadataVersion.OLDEST_SERVED) {
            records.add(new MetadataRecord.ClusterRecord(
                    old.clusterId(),
                    MetadataVersion.OLDEST_SERVED,
                    old.healsByDefault(),
                    old.defaultFlushMode() == FlushMode.QUORUM));
        }
        return old.apply(index, records);
    }

    /**
     * Pauses deletions and schema ids, and begins an {@link EarliestResetPeriod}. All are dynamic settings, which a
     * restore sets at any metadata version.
     */
    private static MetadataRecord settingsAfterRestore(ClusterImage old, long wallMs) {
        SortedMap<String, String> settings = new TreeMap<>(old.settings(SettingsOwner.ALL_BROKERS));
        settings.put(RetentionSettingTable.DELETIONS_PAUSED.key(), "true");
        settings.put(
                GroupSettingTable.EARLIEST_RESET.key(),
                EarliestResetPeriod.from(wallMs)
                        .including(old.earliestReset(wallMs))
                        .toString());
        // The registry's log may be missing from the backup, or survive only on a replica that was behind.
        settings.put(
                OperationsSettingTable.SCHEMA_IDS_PAUSED.key(),
                String.valueOf(Math.max(1, old.dueSchemaIdJumps().orElse(0))));
        return new MetadataRecord.SettingsRecord(SettingsOwner.ALL_BROKERS, settings);
    }

    /**
     * The time from which a restore of this backup derives its numbers. That is the clock's, unless the backup's time or
     * numbers show that the clock is not safely ahead, as after an earlier restore by a clock that was fast.
     *
     * @param uploadedEpoch the highest leader epoch in remote storage, which may be of a topic that the backup lacks
     */
    public static long numberingMs(ClusterImage old, int uploadedEpoch, long savedMs, long wallMs) {
        long reached = LongStream.concat(
                        old.hostedTopics().stream().mapToLong(RestoreMetadataCommandHandler::nextEpoch),
                        old.remote().deletedTopics().values().stream()
                                .mapToLong(MetadataRecord.DeletedTopicRecord::nextEpoch))
                .reduce(Math.max(uploadedEpoch, old.nextProducerId() / NUMBERS_PER_SECOND), Math::max);
        return Math.max(wallMs, savedMs) + 1_000 * Math.max(0, reached + LEAD_SECONDS - epochAt(savedMs));
    }

    /** An epoch that no partition has reached by this time. */
    public static int epochAt(long wallMs) {
        return Math.toIntExact(wallMs / 1_000 - ORIGIN_SECONDS);
    }

    /** A producer id that the cluster of this image has not reached by this time. */
    public static long nextProducerId(ClusterImage old, long wallMs) {
        return Math.max(epochAt(wallMs) * NUMBERS_PER_SECOND, old.nextProducerId());
    }

    /**
     * Returns true if some partition has had no leader since a restore. Such a partition still has the epoch that the
     * restore gave it. The image's index reveals that epoch, because both were derived from the same second.
     */
    public static boolean awaitsResume(ClusterImage image) {
        return image.hostedTopics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> awaitsResume(image, partition));
    }

    /** Returns true unless all partitions still wait for the elections that follow a restore. */
    public static boolean isResumed(ClusterImage image) {
        return !awaitsResume(image)
                || image.hostedTopics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> partition.lastUncleanEpoch() >= image.index() / NUMBERS_PER_SECOND);
    }

    public static boolean awaitsResume(ClusterImage image, PartitionImage partition) {
        long seconds = image.index() / NUMBERS_PER_SECOND;
        return seconds >= EARLIEST_SECONDS
                && !partition.hasLeader()
                && partition.leaderEpoch() == seconds
                && partition.lastUncleanEpoch() < seconds;
    }

    /** An order to retire the broker is dropped, because the operator may have taken it back since the backup. */
    private static BrokerImage fenced(BrokerImage broker, long index) {
        List<BrokerDirectories.Offline> offline = broker.directories().offline().stream()
                .map(directory -> new BrokerDirectories.Offline(directory.id(), index, directory.isRemoved()))
                .toList();
        BrokerDirectories directories =
                new BrokerDirectories(broker.directories().usable(), List.of(), offline);
        return new BrokerImage(
                broker.id(),
                index,
                broker.incarnation(),
                broker.address(),
                directories,
                true,
                false,
                index,
                List.of(),
                HealingState.NONE);
    }

    /**
     * Removes the leader and puts the replicas in the ISR, because a broker reports only logs that are in sync or
     * eligible.
     */
    private static PartitionImage leaderless(PartitionImage partition, int epoch) {
        // A broker drops a log for which the metadata name no directory, so its length must not count.
        List<BrokerId> reporting = partition.replicas().stream()
                .filter(replica -> replica.directory().isAssigned())
                .map(ReplicaAssignment::broker)
                .toList();
        return new PartitionImage(
                partition.partition(),
                partition.replicas(),
                reporting,
                List.of(),
                List.of(),
                MetadataRecord.PartitionRecord.NO_LEADER,
                Math.max(partition.leaderEpoch() + 1, epoch),
                Math.max(partition.partitionEpoch() + 1, epoch),
                partition.lastUncleanEpoch(),
                partition.reassignment(),
                partition.isPinned(),
                FlushMode.COMMIT,
                EpochGap.NONE);
    }
}
