package io.lograft.metadata.placement;

import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.ReplicaCounts;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Assigns the replicas of new partitions to live brokers, round robin, so that a topic's leader counts differ by at
 * most one.
 *
 * <p>The rotation starts at the broker that is the preferred leader of the fewest partitions, which also spreads many
 * small topics. With each pass over the broker list, followers are taken from further behind their leader in that list,
 * so that a broker does not always have the same followers. A candidate follower is skipped if another candidate is in
 * a {@linkplain RackPlacementPolicy rack} with fewer replicas of the partition.
 */
public final class TopicPlacement {
    private TopicPlacement() {}

    /** Brokers that may get replicas: those that live and neither drain nor retire, in the order of their ids. */
    public static List<BrokerImage> candidates(ClusterImage image) {
        return image.replicaBrokers().stream()
                .filter(broker -> broker.isAvailable() && !broker.isRetiring())
                .toList();
    }

    /**
     * The replicas of each partition, the preferred leader first. A broker whose share would exceed its {@link
     * ReplicaLimit} gets none, if the others can take them all.
     *
     * @param replicationFactor at most the number of candidates
     * @param seed turns the start of the round among equals, and the first distance to followers
     */
    public static List<List<BrokerId>> place(ClusterImage image, int partitionCount, int replicationFactor, long seed) {
        List<BrokerId> some = withRoom(image);
        // Brokers that are sick or have no room get replicas only if there are too few others.
        List<BrokerId> brokers = new ArrayList<>(
                some.size() >= replicationFactor
                        ? some
                        : candidates(image).stream().map(BrokerImage::id).toList());
        List<List<BrokerId>> onAll = rotate(image, brokers, partitionCount, replicationFactor, seed);
        List<List<BrokerId>> placed = onAll;
        while (brokers.removeAll(ReplicaLimit.exceeded(image, placed).keySet())) {
            if (brokers.size() < replicationFactor) {
                return onAll;
            }
            placed = rotate(image, brokers, partitionCount, replicationFactor, seed);
        }
        return placed;
    }

    private static List<List<BrokerId>> rotate(
            ClusterImage image, List<BrokerId> receivers, int partitionCount, int replicationFactor, long seed) {
        RackPlacementPolicy<BrokerId> racks = new RackPlacementPolicy<>(image::rack);
        List<BrokerId> some = withRoom(image);
        List<BrokerId> brokers = racks.alternating(receivers);
        int count = brokers.size();
        int start = start(image, brokers, seed);
        long distance = Math.floorMod(Long.rotateRight(seed, 32), Math.max(1, count - 1));
        List<List<BrokerId>> partitions = new ArrayList<>(partitionCount);
        for (int partition = 0; partition < partitionCount; partition++) {
            int first = (start + partition) % count;
            long shift = distance + partition / count;
            List<BrokerId> followers = new ArrayList<>(count - 1);
            for (int follower = 0; follower < count - 1; follower++) {
                int step = 1 + (int) ((shift + follower) % (count - 1));
                followers.add(brokers.get((first + step) % count));
            }
            List<BrokerId> replicas = racks.fill(List.of(brokers.get(first)), followers, replicationFactor);
            // A broker that is sick or has no room leads only if no other can.
            replicas.sort(Comparator.comparing(broker -> !some.contains(broker)));
            partitions.add(replicas);
        }
        return partitions;
    }

    /** The replicas of a partition that has too few, followed by as many of the missing ones as brokers can take. */
    public static List<BrokerId> complete(ClusterImage image, TopicImage topic, PartitionImage partition) {
        List<BrokerId> free = new ArrayList<>(withRoom(image));
        free.removeIf(
                broker -> partition.isReplica(broker) || (!topic.internal() && ReplicaLimit.room(image, broker) == 0));
        Collections.rotate(free, partition.partition());
        return new RackPlacementPolicy<>(image::rack)
                .fill(partition.replicaIds(), free, topic.growth().wantedReplicaCount());
    }

    private static List<BrokerId> withRoom(ClusterImage image) {
        return image.replicaBrokers().stream()
                .filter(BrokerImage::acceptsNewReplicas)
                .map(BrokerImage::id)
                .toList();
    }

    private static int start(ClusterImage image, List<BrokerId> brokers, long seed) {
        ReplicaCounts counts = image.replicaCounts();
        int turn = Math.floorMod(seed, brokers.size());
        int best = turn;
        for (int offset = 1; offset < brokers.size(); offset++) {
            int candidate = (turn + offset) % brokers.size();
            if (counts.preferredLeadersOf(brokers.get(candidate)) < counts.preferredLeadersOf(brokers.get(best))) {
                best = candidate;
            }
        }
        return best;
    }
}
