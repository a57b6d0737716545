package io.lograft.metadata.control;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.IsrProposal;
import io.lograft.metadata.command.MetadataCommand.AlterIsr;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Handles leaders' ISR proposals in the controller, like Kafka's AlterPartition. A proposal based on an outdated
 * partition state is refused. An accepted one always bumps the partition epoch, even if the ISR is unchanged, because
 * that invalidates earlier proposals.
 */
final class AlterIsrHandler {
    private final ClusterImage image;
    private final LeaderAndIsrSelector choice;
    private final PartitionChangeBatch changes;
    private final PartitionChangeBuilder.Factory drafts;

    private AlterIsrHandler(ClusterImage image, PartitionChangeBuilder.Factory drafts) {
        this.image = image;
        this.choice = new LeaderAndIsrSelector(image);
        this.changes = new PartitionChangeBatch(image);
        this.drafts = drafts;
    }

    static MetadataCommandResult decide(ClusterImage image, AlterIsr command, PartitionChangeBuilder.Factory drafts) {
        AlterIsrHandler change = new AlterIsrHandler(image, drafts);
        return change.changes.decideAll(
                command.proposals(),
                proposal -> change.changes.decide(
                        proposal.partition(),
                        (code, why) -> change.refused(code, proposal, why),
                        (topic, partition) -> change.decide(proposal, topic, partition)));
    }

    private MetadataCommandReply decide(IsrProposal proposal, TopicImage topic, PartitionImage partition) {
        Optional<MetadataCommandReply> refusal =
                checkLeader(proposal, partition).or(() -> checkMembers(proposal, partition));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        PartitionChangeBuilder draft = drafts.begin(topic, partition);
        draft.acceptProposal(
                proposal.members().stream().map(BrokerRef::id).toList(), proposal.commitMode(), proposal.epochGap());
        // A draining broker that had to stay can go now, if another is in sync.
        choice.reconcile(draft);
        return changes.put(proposal.partition(), draft.buildWithNewEpoch());
    }

    private Optional<MetadataCommandReply> checkLeader(IsrProposal proposal, PartitionImage partition) {
        Optional<MetadataCommandReply> refusal = CurrentLeaderValidator.check(
                image,
                partition,
                proposal.leader(),
                proposal.leaderEpoch(),
                (code, why) -> refused(code, proposal, why));
        if (refusal.isEmpty() && proposal.partitionEpoch() != partition.partitionEpoch()) {
            return Optional.of(refused(
                    ErrorCode.STALE_PARTITION_EPOCH, proposal, "the partition epoch is " + partition.partitionEpoch()));
        }
        return refusal;
    }

    private Optional<MetadataCommandReply> checkMembers(IsrProposal proposal, PartitionImage partition) {
        Set<BrokerId> members = new TreeSet<>();
        for (BrokerRef member : proposal.members()) {
            if (!members.add(member.id())) {
                return Optional.of(
                        refused(ErrorCode.INVALID_REQUEST, proposal, "member " + member.id() + " is named twice"));
            }
            if (!partition.isReplica(member.id())) {
                return Optional.of(refused(
                        ErrorCode.INVALID_REQUEST,
                        proposal,
                        "member " + member.id() + " is not one of the replicas " + partition.replicaIds()));
            }
            Optional<MetadataCommandReply> refusal = checkMember(proposal, partition, member);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return members.contains(proposal.leader().id())
                ? Optional.empty()
                : Optional.of(refused(ErrorCode.INVALID_REQUEST, proposal, "the leader is not a member"));
    }

    private Optional<MetadataCommandReply> checkMember(
            IsrProposal proposal, PartitionImage partition, BrokerRef member) {
        BrokerImage broker = image.broker(member.id()).orElse(null);
        if (broker == null || broker.epoch() != member.epoch()) {
            String epoch = broker == null ? "none" : Long.toString(broker.epoch());
            return Optional.of(refused(
                    ErrorCode.INELIGIBLE_REPLICA, proposal, "member " + member + " has the broker epoch " + epoch));
        }
        boolean isNew = !partition.isr().contains(member.id());
        if (isNew && !broker.isAvailable()) {
            String why = broker.fenced() ? " is fenced" : " is draining";
            return Optional.of(refused(ErrorCode.INELIGIBLE_REPLICA, proposal, "new member " + member + why));
        }
        if (isNew && !choice.isLive(partition.replica(member.id()).orElseThrow())) {
            return Optional.of(refused(
                    ErrorCode.INELIGIBLE_REPLICA, proposal, "the log directory of new member " + member + " is gone"));
        }
        if (isNew && !choice.canTakeWrites(partition.replica(member.id()).orElseThrow())) {
            return Optional.of(
                    refused(ErrorCode.INELIGIBLE_REPLICA, proposal, "the disk of new member " + member + " is full"));
        }
        return Optional.empty();
    }

    private MetadataCommandReply refused(ErrorCode code, IsrProposal proposal, String why) {
        return MetadataCommandReply.refused(
                code,
                "ISR " + proposal.members() + " for " + image.nameOf(proposal.partition()) + ", proposed by "
                        + proposal.leader() + " in leader epoch " + proposal.leaderEpoch() + " and partition epoch "
                        + proposal.partitionEpoch() + ": " + why);
    }
}
