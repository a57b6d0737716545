package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand.ElectLeaders;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.Optional;

/**
 * Handles the metadata command for explicit elections of partition leaders, like Kafka's ElectLeaders. A preferred
 * election picks the preferred replica. An unclean election picks the live replica that probably lacks the fewest
 * records. With an unclean election, an operator overrides guarantee P6 (durability comes before availability).
 */
final class ElectLeadersCommandHandler {
    private final ClusterImage image;
    private final LeaderAndIsrSelector choice;
    private final PartitionChangeBatch changes;
    private final PartitionChangeBuilder.Factory drafts;

    private ElectLeadersCommandHandler(ClusterImage image, PartitionChangeBuilder.Factory drafts) {
        this.image = image;
        this.choice = new LeaderAndIsrSelector(image);
        this.changes = new PartitionChangeBatch(image);
        this.drafts = drafts;
    }

    static MetadataCommandResult decide(
            ClusterImage image, ElectLeaders command, PartitionChangeBuilder.Factory drafts) {
        ElectLeadersCommandHandler elections = new ElectLeadersCommandHandler(image, drafts);
        return elections.changes.decideAll(
                command.partitions(),
                id -> elections.changes.decide(
                        id,
                        (code, why) -> MetadataCommandReply.refused(code, elections.image.nameOf(id) + ": " + why),
                        (topic, partition) -> elections.decide(id, topic, partition, command.election())));
    }

    private MetadataCommandReply decide(
            PartitionId id, TopicImage topic, PartitionImage partition, PartitionElectionKind election) {
        String name = topic.name() + "-" + id.partition();
        return switch (election) {
            case PREFERRED -> preferred(id, name, topic, partition);
            case UNCLEAN, AFTER_WAIT -> withoutLeader(id, name, topic, partition, election);
        };
    }

    private MetadataCommandReply preferred(PartitionId id, String name, TopicImage topic, PartitionImage partition) {
        BrokerId preferred = partition.replicas().get(0).broker();
        if (partition.isLedBy(preferred)) {
            return MetadataCommandReply.refused(
                    ErrorCode.ELECTION_NOT_NEEDED, name + " is led by its preferred replica, broker " + preferred);
        }
        if (!partition.hasLeader()) {
            return MetadataCommandReply.refused(
                    ErrorCode.NO_ELIGIBLE_LEADER,
                    name + " has no leader, as no live replica is in sync " + partition.isr() + " or eligible "
                            + partition.eligible());
        }
        if (!PreferredLeaderElector.isMisplaced(image, partition)) {
            return MetadataCommandReply.refused(
                    ErrorCode.NO_ELIGIBLE_LEADER,
                    name + ": its preferred replica, broker " + preferred + ", "
                            + (partition.isr().contains(preferred)
                                    ? "is fenced, draining or sick"
                                    : "is not in the ISR " + partition.isr()));
        }
        PartitionChangeBuilder draft = drafts.begin(topic, partition);
        draft.electLeader(preferred);
        return changes.put(id, draft.build());
    }

    /** An operator who accepts a loss has waited long enough too, and gets a clean election if that is possible. */
    private MetadataCommandReply withoutLeader(
            PartitionId id, String name, TopicImage topic, PartitionImage partition, PartitionElectionKind election) {
        if (partition.hasLeader()) {
            return MetadataCommandReply.refused(
                    ErrorCode.ELECTION_NOT_NEEDED, name + " is led by broker " + partition.leader());
        }
        PartitionChangeBuilder draft = drafts.begin(topic, partition);
        if (choice.electLongestLog(draft, true)) {
            choice.finishReassignment(draft);
            return changes.put(id, draft.build());
        }
        if (election == PartitionElectionKind.AFTER_WAIT) {
            return MetadataCommandReply.refused(
                    ErrorCode.NO_ELIGIBLE_LEADER, name + ": its live replicas may lack committed records");
        }
        Optional<BrokerId> candidate = choice.bestUncleanCandidate(draft);
        if (candidate.isEmpty()) {
            return MetadataCommandReply.refused(
                    ErrorCode.NO_ELIGIBLE_LEADER, name + ": none of its replicas is live " + partition.replicaIds());
        }
        if (RestoredReplicaAdopter.acceptsAdoption(image, partition)) {
            RestoredReplicaAdopter.keepBest(choice, draft);
        }
        draft.electUncleanLeader(candidate.get());
        choice.finishReassignment(draft);
        return changes.put(id, draft.build());
    }
}
