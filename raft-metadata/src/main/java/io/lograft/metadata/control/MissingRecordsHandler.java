package io.lograft.metadata.control;

import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand.ReportMissingRecords;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * Handles a follower's report that its leader lacks committed records. That takes faults on two disks, or one fault and
 * an election that has stopped waiting for this follower.
 *
 * <p>If the follower still counts in elections, nothing was committed without it. The leader then counts as lost, and the
 * election is repeated. Otherwise nothing changes while the leader is an unconfirmed winner, because a member with those
 * records would still take over. After that it is too late. The leader goes on in an unclean epoch, which raises the
 * alarm, tells consumers, and lets the follower save its records.
 */
final class MissingRecordsHandler {
    private MissingRecordsHandler() {}

    static MetadataCommandResult decide(ClusterImage image, ReportMissingRecords report) {

        return BrokerFencingHandler.checkRegistration(image, report.follower())
                .orElseGet(() -> image.hostedPartition(report.partition())
                        .filter(partition -> isCurrent(partition, report))
                        .map(partition -> handle(image, partition, report))
                        .orElseGet(() -> MetadataCommandResult.refused(
                                ErrorCode.FENCED_LEADER_EPOCH,
                                image.nameOf(report.partition()) + ": broker "
                                        + report.follower().id() + " follows no leader of epoch "
                                        + report.leaderEpoch())));
    }

    private static boolean isCurrent(PartitionImage partition, ReportMissingRecords report) {
        BrokerId follower = report.follower().id();
        return partition.hasLeader()
                && partition.leaderEpoch() == report.leaderEpoch()
                && partition.isReplica(follower)
                && !partition.isLedBy(follower);
    }

    private static MetadataCommandResult handle(
            ClusterImage image, PartitionImage partition, ReportMissingRecords report) {
        TopicImage topic = image.hostedTopic(report.partition().topic()).orElseThrow();
        BrokerId leader = new BrokerId(partition.leader());
        PartitionChangeBuilder draft = new PartitionChangeBuilder(topic, partition);
        if (partition.countsInElections(report.follower().id())) {
            draft.markLost(leader, LostReplica.withoutMissingLog(report.partition(), LostReplica.Cause.DISK, -1, 0));
            new LeaderAndIsrSelector(image).reconcile(draft);
        } else if (draft.unconfirmedWinner().isPresent()) {
            return MetadataCommandResult.refused(
                    ErrorCode.UNSAFE_CHANGE,
                    image.nameOf(report.partition()) + " waits for the brokers " + draft.formerMembers()
                            + ", which may have those records; to give the records up, set min.insync.replicas=1 until"
                            + " the replicas are in sync");
        } else {
            draft.beginUncleanEpoch(leader);
        }
        return new MetadataCommandResult(List.of(draft.build().toRecord(topic.id())), MetadataCommandReply.OK);
    }
}
