package io.lograft.metadata.image;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.PartitionRecord;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An unclean leader election, detected by comparing two metadata images so that it can be reported once. The new leader
 * was neither in the ISR nor otherwise known to have every committed record, so committed records may be lost. This
 * happens on an operator's command, after a power loss with {@code flush.mode=os}, or when a replica returns with
 * committed records that the leader has lost.
 *
 * @param topic the topic's name
 */
public record UncleanElection(PartitionId partition, String topic, PartitionImage state) {

    /**
     * Returns the unclean elections between two images.
     *
     * @param records the records that led from one image to the other; empty if the second was loaded as a snapshot. A
     *     partition that the first image lacks then counts too, if its unclean leader still leads
     */
    public static List<UncleanElection> between(
            ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        List<UncleanElection> found = new ArrayList<>();
        if (records.isPresent()) {
            for (MetadataRecord record : records.get()) {
                if (record instanceof PartitionRecord changed) {
                    now.hostedTopic(changed.id().topic())
                            .ifPresent(topic -> addIfUnclean(before, topic, changed.id(), found));
                }
            }
            return found;
        }
        for (TopicImage topic : now.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                addIfUnclean(before, topic, new PartitionId(topic.id(), partition.partition()), found);
            }
        }
        return found;
    }

    private static void addIfUnclean(
            ClusterImage before, TopicImage topic, PartitionId id, List<UncleanElection> found) {
        PartitionImage state = topic.partition(id.partition()).orElse(null);
        if (state == null || !state.isUnclean()) {
            return;
        }
        int known =
                before.hostedPartition(id).map(PartitionImage::lastUncleanEpoch).orElse(-1);
        if (state.lastUncleanEpoch() > known) {
            found.add(new UncleanElection(id, topic.name(), state));
        }
    }

    /** Returns true if the broker has a replica of the partition. */
    public boolean concerns(BrokerId broker) {
        return state.isReplica(broker);
    }

    /** Returns the warning to log. */
    public String describe() {
        return "UNCLEAN LEADER ELECTION: " + topic + "-" + partition.partition() + " is led by broker " + state.leader()
                + " in epoch " + state.leaderEpoch() + ", which is not known to have every committed record;"
                + " some may be lost, and the other replicas " + state.replicaIds()
                + " drop what it does not have";
    }
}
