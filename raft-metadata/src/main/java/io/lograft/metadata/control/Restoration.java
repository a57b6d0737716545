package io.lograft.metadata.control;

import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes old metadata fit to go on with. The cluster may have changed in any way since, so no number that it may have given
 * out is used again, and no in-sync set is believed.
 *
 * <p>Each broker finds its log directories older than its last registration, and so reports how far each of its logs goes
 * and leaves the in-sync sets. Partitions have no leader until an operator's unclean election takes the replica with most.
 */
public final class Restoration {
    /** Epochs leap by this and by one for each second of age, so that a second restore of one backup is ahead of the first. */
    private static final int LEAP_MIN = 100_000;

    private static final long AGE_SECONDS_MAX = 5L * 365 * 24 * 3_600;
    /** Indexes and producer ids rise faster than the epochs of one partition. */
    private static final long NUMBERS_PER_EPOCH = 10_000;

    private Restoration() {}

    /** The image that a new quorum begins with. */
    public static ClusterImage of(ClusterImage old, long ageMs) {
        int leap = LEAP_MIN + (int) Math.clamp(ageMs / 1_000, 0, AGE_SECONDS_MAX);
        long index = old.index() + leap * NUMBERS_PER_EPOCH;
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.ProducerIdsRecord(old.nextProducerId() + leap * NUMBERS_PER_EPOCH));
        old.brokers()
                .values()
                .forEach(broker -> records.add(fenced(broker, index).toRecord()));
        for (TopicImage topic : old.topics()) {
            topic.partitions()
                    .forEach(
                            partition -> records.add(leaderless(partition, leap).toRecord(topic.id())));
        }
        return old.apply(index, records);
    }

    private static BrokerImage fenced(BrokerImage broker, long index) {
        List<BrokerDirectories.Offline> offline = broker.directories().offline().stream()
                .map(directory -> new BrokerDirectories.Offline(directory.id(), index))
                .toList();
        BrokerDirectories directories =
                new BrokerDirectories(broker.directories().usable(), List.of(), offline);
        return new BrokerImage(
                broker.id(), index, broker.incarnation(), broker.address(), directories, true, false, index, List.of());
    }

    /** All replicas are in the in-sync set, as a broker reports only the logs that a set counts on. */
    private static PartitionImage leaderless(PartitionImage partition, int leap) {
        return new PartitionImage(
                partition.partition(),
                partition.replicas(),
                partition.replicaIds(),
                List.of(),
                List.of(),
                MetadataRecord.PartitionRecord.NO_LEADER,
                Math.addExact(partition.leaderEpoch(), leap),
                Math.addExact(partition.partitionEpoch(), leap),
                partition.lastUncleanEpoch(),
                partition.reassignment());
    }
}
