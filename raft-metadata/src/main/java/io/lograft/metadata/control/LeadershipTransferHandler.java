package io.lograft.metadata.control;

import io.lograft.metadata.command.HandOverRequest;
import io.lograft.metadata.command.MetadataCommand.HandOverLeadership;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * Chooses, on the controller, a new leader for a partition whose leader has asked to be replaced, because its disk has
 * stalled or its ISR stays too small. It prefers an ISR member to an eligible replica, which is outside the ISR but has
 * every committed record.
 *
 * <pre>
 * first case that applies       outcome
 * another ISR member is live    The healthiest such member leads. The old leader leaves the ISR, if the ISR
 *                               stays large enough. It then neither delays commits nor leads again before
 *                               it has caught up and flushed.
 * an eligible replica is live   The healthiest such replica leads, alone in the ISR. The other candidates
 *                               and the old leader stay or become eligible.
 * neither is live               The request is refused.
 * </pre>
 *
 * <p>Among equally healthy replicas, the first in assignment order leads. Replicas on a broker that is being drained of
 * leaderships are skipped. So is a replica that is still slow or stalled, if the controller rates it less healthy than
 * the leader.
 *
 * <p>A leader that hands over also leaves the ISR, if the ISR stays large enough. It then does not hold up commits, and
 * cannot lead again before its flushes have caught up. The controller could remember hand-overs instead, but that
 * memory would not survive a change of controller.
 */
final class LeadershipTransferHandler {
    private final ClusterImage image;
    private final LeaderAndIsrSelector choice;
    private final PartitionChangeBatch changes;
    private final PartitionChangeBuilder.Factory drafts;

    private LeadershipTransferHandler(ClusterImage image, PartitionChangeBuilder.Factory drafts) {
        this.image = image;
        this.choice = new LeaderAndIsrSelector(image);
        this.changes = new PartitionChangeBatch(image);
        this.drafts = drafts;
    }

    static MetadataCommandResult decide(
            ClusterImage image, HandOverLeadership command, PartitionChangeBuilder.Factory drafts) {
        LeadershipTransferHandler handOver = new LeadershipTransferHandler(image, drafts);
        return handOver.changes.decideAll(
                command.requests(),
                request -> handOver.changes.decide(
                        request.partition(),
                        (code, why) -> handOver.refused(code, request, why),
                        (topic, partition) -> handOver.decide(request, topic, partition)));
    }

    private MetadataCommandReply decide(HandOverRequest request, TopicImage topic, PartitionImage partition) {
        Optional<MetadataCommandReply> refusal = CurrentLeaderValidator.check(
                image, partition, request.leader(), request.leaderEpoch(), (code, why) -> refused(code, request, why));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        BrokerId leader = request.leader().id();
        PartitionChangeBuilder draft = drafts.begin(topic, partition);
        SickReplicaPolicy sick = new SickReplicaPolicy(image, partition);
        List<BrokerId> inSync = sick.fitToSucceed(choice.successors(draft, partition.isr(), leader));
        List<BrokerId> eligible = sick.fitToSucceed(choice.successors(draft, partition.eligible(), leader));
        if (!inSync.isEmpty()) {
            List<BrokerId> others = partition.isr().stream()
                    .filter(member -> !member.equals(leader))
                    .toList();
            draft.changeIsr(others.size() >= topic.effectiveMinIsr(partition) ? others : partition.isr());
            draft.electLeader(inSync.get(0));
        } else if (!eligible.isEmpty()) {
            draft.changeIsr(List.of(eligible.get(0)));
            draft.electLeader(eligible.get(0));
        } else {
            return refused(
                    ErrorCode.NO_ELIGIBLE_LEADER,
                    request,
                    "no other live replica is in sync " + partition.isr() + " or eligible " + partition.eligible());
        }
        choice.finishReassignment(draft);
        return changes.put(request.partition(), draft.build());
    }

    private MetadataCommandReply refused(ErrorCode code, HandOverRequest request, String why) {
        return MetadataCommandReply.refused(
                code,
                "hand-over of " + image.nameOf(request.partition()) + " by " + request.leader() + " in leader epoch "
                        + request.leaderEpoch() + ": " + why);
    }
}
