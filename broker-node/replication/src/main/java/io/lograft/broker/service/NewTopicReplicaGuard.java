package io.lograft.broker.service;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.placement.TopicPlacement;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Refuses new partitions that would get fewer replicas than {@code min.insync.replicas} only because brokers are down or
 * drained. Such a partition would acknowledge {@code acks=all} from fewer disks than its topic asks for. A number of replicas
 * that the user has chosen is not checked. Pure.
 *
 * <p>The broker that submits a command checks it. The voters do not, because they replay the commands of earlier versions,
 * and must reach the same result.
 */
public final class NewTopicReplicaGuard {
    private NewTopicReplicaGuard() {}

    /** Returns a refusal that the client may retry. A command with another fault is left to the quorum. */
    public static Optional<MetadataCommandReply> refusal(ClusterImage image, MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.CreateTopic create -> ofCreation(image, create);
            case MetadataCommand.AddPartitions add -> ofAddition(image, add);
            case MetadataCommand.AlterMirror(MirrorChange.LinkNew link) -> ofCreation(image, link.topic());
            case MetadataCommand.AlterMirror(MirrorChange.Grow(MetadataCommand.AddPartitions add)) ->
                ofAddition(image, add);
            case MetadataCommand.RestoreFromStorage(RestoreStep.Create create) -> ofRestore(image, create.topic());
            case MetadataCommand.RestoreFromStorage(RestoreStep.Undelete undelete) ->
                Optional.ofNullable(image.remote().deletedTopics().get(undelete.id()))
                        .flatMap(deleted -> ofRestore(image, deleted));
            default -> Optional.empty();
        };
    }

    private static Optional<MetadataCommandReply> ofCreation(ClusterImage image, MetadataCommand.CreateTopic create) {
        if (create.replicationFactor() != 0
                || image.topic(create.name()).isPresent()
                || TopicNameAndConfigValidator.checkName(create.name())
                        .or(() -> TopicNameAndConfigValidator.checkConfigs(create.configs(), image.metadataVersion()))
                        .isPresent()) {
            return Optional.empty();
        }
        int minimum = TopicSettingTable.MIN_INSYNC_REPLICAS
                .ofTopic(create.configs())
                .orElse(create.defaults().minInsyncReplicas());
        return ofShortage(
                image,
                create.name(),
                liveCount(image),
                Math.min(minimum, create.defaults().replicationFactor()));
    }

    /** New partitions get as many replicas as the others have, also while those still wait for more. */
    private static Optional<MetadataCommandReply> ofAddition(ClusterImage image, MetadataCommand.AddPartitions add) {
        return image.topic(add.name())
                .filter(topic -> add.partitionCount() > topic.partitions().size())
                .flatMap(topic -> ofShortage(
                        image,
                        topic.name(),
                        topic.replicationFactor(),
                        Math.min(topic.minInsyncReplicas(), topic.growth().wantedReplicaCount())));
    }

    /** A deleted topic whose replicas still exist comes back with those. */
    private static Optional<MetadataCommandReply> ofRestore(ClusterImage image, DeletedTopicRecord former) {
        if (image.hostedTopic(former.topic().id()).isPresent()) {
            return Optional.empty();
        }
        int minimum = TopicSettingTable.MIN_INSYNC_REPLICAS
                .ofTopic(former.topic().configs())
                .orElse(former.topic().minInsyncReplicas());
        return ofShortage(
                image, former.topic().name(), liveCount(image), Math.min(minimum, former.replicationFactor()));
    }

    private static int liveCount(ClusterImage image) {
        return TopicPlacement.candidates(image).size();
    }

    private static Optional<MetadataCommandReply> ofShortage(
            ClusterImage image, String topic, int replicaCount, int minimum) {
        // A broker that is being decommissioned will not come back.
        List<BrokerImage> staying = image.replicaBrokers().stream()
                .filter(broker -> !broker.isRetiring())
                .toList();
        int needed = Math.min(minimum, staying.size());
        if (replicaCount >= needed) {
            return Optional.empty();
        }
        String causes = staying.stream()
                .filter(broker -> !broker.isAvailable())
                .map(broker -> "; broker " + broker.id().value() + (broker.fenced() ? " is down" : " is drained"))
                .collect(Collectors.joining());
        return Optional.of(MetadataCommandReply.refused(
                ErrorCode.NOT_ENOUGH_REPLICAS,
                "new partitions of topic " + topic + " need " + needed
                        + " replicas for min.insync.replicas, but would get " + replicaCount + " now" + causes));
    }
}
