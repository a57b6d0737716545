package io.lograft.metadata.control;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.CopyRestoreRecord;
import io.lograft.metadata.command.MetadataRecord.PartitionRecord;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Handles the metadata commands of a cluster that has gone back to a copy of its files. The cluster ran on after the copy
 * was made, so its offsets, leader epochs, producer ids and schema ids must jump as in any other restore. Pure.
 *
 * <p>Only the brokers know where the logs end. Each reports that before it is unfenced, so a partition has its gap before
 * its next leader is elected. Until that election, the report of a longer log moves the gap.
 */
final class CopyRestoreHandler {
    private CopyRestoreHandler() {}

    static MetadataCommandResult skipLost(ClusterImage image, RestoreStep.SkipLost step) {
        List<MetadataRecord> records = new ArrayList<>();
        long index = image.index() + 1;
        if (step.number() > image.remote().copyRestore().number()) {
            // The copy may show brokers as live. Electing one of them would make the reports of longer logs come too
            // late.
            List<BrokerRef> stale =
                    image.brokers().values().stream().map(BrokerImage::ref).toList();
            records.addAll(BrokerFencingHandler.fence(
                            image, index, new MetadataCommand.FenceBrokers(stale), PartitionChangeBuilder::new)
                    .records());
        }
        records.addAll(jump(records.isEmpty() ? image : image.apply(index, records), step));
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    private static List<MetadataRecord> jump(ClusterImage image, RestoreStep.SkipLost step) {
        List<MetadataRecord> records = new ArrayList<>();
        CopyRestoreRecord restore = image.remote().copyRestore();
        if (step.number() > restore.number()) {
            long numberingMs = MetadataBackupRestorer.numberingMs(image, 0, step.timeMs(), step.timeMs());
            int epoch = MetadataBackupRestorer.epochAt(numberingMs);
            int jumpCount = step.number() - restore.number();
            restore = new CopyRestoreRecord(
                    step.number(),
                    step.identity(),
                    epoch,
                    jumpCount,
                    Math.max(jumpCount, restore.highestJumpCount()),
                    restore.dueSchemaJumpCount() + OffsetGapPlanner.schemaJumpCount(image, jumpCount),
                    restore.schemaIdFloor());
            records.add(restore);
            records.add(
                    new MetadataRecord.ProducerIdsRecord(MetadataBackupRestorer.nextProducerId(image, numberingMs)));
            records.addAll(
                    DynamicSettings.beginEarliestReset(image, step.timeMs(), EarliestResetPeriod.from(step.timeMs())));
            // A deleted topic may have been restored and written to since the copy.
            image.remote().deletedTopics().values().forEach(deleted -> records.add(deleted.undated(epoch)));
        }
        Map<TopicId, Map<Integer, Long>> ends = new TreeMap<>();
        for (LostReplica log : step.logs()) {
            int epoch = restore.leaderEpoch();
            image.hostedPartition(log.partition())
                    .filter(partition -> partition.leaderEpoch() <= epoch)
                    .ifPresent(partition -> ends.computeIfAbsent(log.partition().topic(), topic -> new TreeMap<>())
                            .merge(partition.partition(), log.logEndOffset(), Math::max));
        }
        for (Map.Entry<TopicId, Map<Integer, Long>> reported : ends.entrySet()) {
            TopicImage topic = image.hostedTopic(reported.getKey()).orElseThrow();
            // No client stores offsets of an internal topic, and a mirror copies the same records to the same offsets.
            if (!topic.internal() && image.mirrors().readOnlyLink(topic.id()).isEmpty()) {
                records.add(RestoreMetadataCommandHandler.withUnconfirmedChangelog(
                        image, withGaps(image, topic, reported.getValue(), restore, step.timeMs())));
            }
            for (int number : reported.getValue().keySet()) {
                PartitionImage partition = topic.partitions().get(number);
                if (partition.leaderEpoch() < restore.leaderEpoch()) {
                    records.add(continuedAt(topic.id(), partition, restore.leaderEpoch()));
                }
            }
        }
        return records;
    }

    private static MetadataRecord.TopicRecord withGaps(
            ClusterImage image, TopicImage topic, Map<Integer, Long> ends, CopyRestoreRecord restore, long timeMs) {
        int partitionCount = topic.partitions().size();
        return topic.withGrowth(topic.growth().resumedAt(timeMs).withGaps(partitionCount, number -> {
                    OffsetGaps gaps = topic.growth().gapsOf(number);
                    if (!ends.containsKey(number)) {
                        return gaps;
                    }
                    long uploadedEnd = image.remote()
                            .log(new PartitionId(topic.id(), number))
                            .extent()
                            .endOffset();
                    long end = Math.max(ends.get(number), uploadedEnd);
                    boolean hasGap = topic.partitions().get(number).leaderEpoch() == restore.leaderEpoch();
                    return (hasGap ? gaps.withoutLast() : gaps)
                            .followedBy(
                                    Math.max(end, gaps.lastStart()),
                                    restore.jumpCount(),
                                    OffsetGapPlanner.keptCount(partitionCount));
                }))
                .toRecord();
    }

    /** The epoch before it counts as unclean, so that a reader with an epoch of the lost records learns of the loss. */
    private static PartitionRecord continuedAt(TopicId topic, PartitionImage partition, int epoch) {
        return new PartitionImage(
                        partition.partition(),
                        partition.replicas(),
                        partition.isr(),
                        partition.eligible(),
                        partition.reports(),
                        partition.leader(),
                        epoch,
                        Math.max(partition.partitionEpoch() + 1, epoch),
                        epoch - 1,
                        partition.reassignment(),
                        partition.isPinned(),
                        partition.commitMode(),
                        partition.epochGap())
                .toRecord(topic);
    }

    static MetadataCommandResult setSchemaIdFloor(ClusterImage image, int floor) {
        CopyRestoreRecord restore = image.remote().copyRestore();
        return new MetadataCommandResult(
                restore.dueSchemaJumpCount() == 0 ? List.of() : List.of(restore.withSchemaIdFloor(floor)),
                MetadataCommandReply.OK);
    }
}
