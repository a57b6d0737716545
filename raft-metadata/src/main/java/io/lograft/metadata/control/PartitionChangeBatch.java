package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Collects the partition changes of one metadata command that covers several partitions. Each item is decided
 * independently, but sees earlier changes to the same partition. Used by one thread, for one command.
 */
final class PartitionChangeBatch {

    /** Decides one item of the command, for a partition that exists. */
    interface PartitionHandler {
        MetadataCommandReply decide(TopicImage topic, PartitionImage partition);
    }

    private final ClusterImage image;
    private final Map<PartitionId, PartitionImage> changed = new TreeMap<>();

    PartitionChangeBatch(ClusterImage image) {
        this.image = image;
    }

    /**
     * Looks up the partition and decides one item, or refuses it if the partition is unknown.
     *
     * @param refusal builds the error reply from a code and a reason
     */
    MetadataCommandReply decide(PartitionId id, RefusalFactory refusal, PartitionHandler part) {
        TopicImage topic = image.hostedTopic(id.topic()).orElse(null);
        if (topic == null) {
            return refusal.of(ErrorCode.UNKNOWN_TOPIC, "no topic has this id");
        }
        PartitionImage partition = changed.get(id);
        if (partition == null) {
            partition = topic.partition(id.partition()).orElse(null);
        }
        if (partition == null) {
            return refusal.of(
                    ErrorCode.UNKNOWN_PARTITION,
                    "topic " + topic.name() + " has "
                            + Amount.of(topic.partitions().size(), "partition"));
        }
        return part.decide(topic, partition);
    }

    /** Records the new state of a partition. */
    MetadataCommandReply put(PartitionId id, PartitionImage partition) {
        changed.put(id, partition);
        return MetadataCommandReply.OK;
    }

    /** Decides all items in order, and returns the command's result. */
    <T> MetadataCommandResult decideAll(List<T> parts, Function<T, MetadataCommandReply> decide) {
        List<MetadataCommandReply> replies = new ArrayList<>(parts.size());
        parts.forEach(part -> replies.add(decide.apply(part)));
        List<MetadataRecord> records = new ArrayList<>(changed.size());
        changed.forEach((id, partition) -> records.add(partition.toRecord(id.topic())));
        return new MetadataCommandResult(records, MetadataCommandReply.ok(new MetadataCommandReply.Parts(replies)));
    }

    /** Builds an error reply that names the item it is about. */
    interface RefusalFactory {
        MetadataCommandReply of(ErrorCode code, String why);
    }
}
