package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand.ConfirmTail;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.PartitionRecord;
import io.lograft.metadata.command.MetadataRecord.RemoveTopicRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.SealedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Keeps a deleted topic that uses remote storage until its replicas have uploaded all records. Such a topic is called
 * <i>sealed</i>. It is hidden from clients under an internal name ({@link SealedNames}), and the original name is saved
 * in the topic's {@link DeletedTopicRecord}.
 */
final class DeletedTopicSealer {
    private DeletedTopicSealer() {}

    /** Returns the records that seal a deleted topic if it uses remote storage, and otherwise remove it. */
    static List<MetadataRecord> sealOrRemove(TopicImage topic) {
        boolean isKept = RemoteStorageSettingTable.REMOTE_STORAGE
                .ofTopic(topic.configs())
                .orElse(false);
        return isKept ? renamed(topic, SealedNames.of(topic.name(), topic.id())) : List.of(removal(topic));
    }

    static RemoveTopicRecord removal(TopicImage topic) {
        return new RemoveTopicRecord(topic.id(), topic.partitions().size());
    }

    /** Gives a sealed topic back to clients. That needs no remote storage. */
    static MetadataCommandResult unseal(TopicImage sealed, String name) {
        List<MetadataRecord> records = renamed(sealed, name);
        records.add(new MetadataRecord.RemoveDeletedTopicRecord(sealed.id(), 0));
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    /** No leader epoch spans a change of the name. So no client can write in an epoch in which a tail is confirmed. */
    private static List<MetadataRecord> renamed(TopicImage topic, String name) {
        return renamed(topic, name, topic.configs());
    }

    /** Returns the records that give a topic another name and these settings, and each leader a new epoch. */
    static List<MetadataRecord> renamed(TopicImage topic, String name, SortedMap<String, String> configs) {
        List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.TopicRecord(
                topic.id(),
                name,
                topic.minInsyncReplicas(),
                topic.flushMode(),
                configs,
                topic.internal(),
                topic.growth(),
                topic.restoredEpoch(),
                0)));
        topic.partitions().stream()
                .filter(PartitionImage::hasLeader)
                .forEach(partition -> records.add(inNextEpoch(topic, partition)));
        return records;
    }

    private static PartitionRecord inNextEpoch(TopicImage topic, PartitionImage partition) {
        PartitionChangeBuilder draft = new PartitionChangeBuilder(topic, partition);
        draft.electLeader(new BrokerId(partition.leader()));
        return draft.buildWithNewEpoch().toRecord(topic.id());
    }

    /**
     * Records that a sealed partition is fully uploaded. The last confirmation removes the replicas of all partitions.
     */
    static MetadataCommandResult confirmTail(ClusterImage image, ConfirmTail command) {
        PartitionId id = command.partition();
        PartitionChangeBatch.RefusalFactory refusal = (code, why) -> MetadataCommandReply.refused(
                code, "last upload of " + image.nameOf(id) + " by " + command.leader() + ": " + why);
        Optional<TopicImage> sealed = image.hostedTopic(id.topic()).filter(TopicImage::isSealed);
        Optional<MetadataCommandReply> refused = sealed.flatMap(topic -> topic.partition(id.partition()))
                .map(partition -> CurrentLeaderValidator.check(
                        image, partition, command.leader(), command.leaderEpoch(), refusal))
                .orElseGet(() -> Optional.of(refusal.of(ErrorCode.UNKNOWN_PARTITION, "it is not sealed")));
        if (refused.isPresent()) {
            return new MetadataCommandResult(List.of(), refused.get());
        }
        DeletedTopicRecord marker = image.remote()
                .deletedTopics()
                .get(id.topic())
                .withTail(id.partition(), RestoreMetadataCommandHandler.nextEpoch(sealed.orElseThrow()));
        return new MetadataCommandResult(
                marker.hasAllTails() ? List.of(removal(sealed.orElseThrow()), marker) : List.of(marker),
                MetadataCommandReply.OK);
    }
}
