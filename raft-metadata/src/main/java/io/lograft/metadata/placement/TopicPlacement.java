package io.lograft.metadata.placement;

import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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
     * The replicas of each partition, the preferred leader first.
     *
     * @param replicationFactor at most the number of candidates
     * @param seed turns the start of the round among equals, and the first distance to followers
     */
    public static List<List<BrokerId>> place(ClusterImage image, int partitionCount, int replicationFactor, long seed) {
        RackPlacementPolicy<BrokerId> racks = new RackPlacementPolicy<>(image::rack);
        List<BrokerId> some = withRoom(image);
        // Brokers that are sick or have no room get replicas only if there are too few others.
        List<BrokerId> brokers = racks.alternating(
                some.size() >= replicationFactor
                        ? some
                        : candidates(image).stream().map(BrokerImage::id).toList());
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
            // Such a broker leads only if no other can.
            replicas.sort(Comparator.comparing(broker -> !some.contains(broker)));
            partitions.add(replicas);
        }
        return partitions;
    }

    /** The replicas of a partition that has too few, followed by as many of the missing ones as brokers can take. */
    public static List<BrokerId> complete(ClusterImage image, PartitionImage partition, int replicationFactor) {
        List<BrokerId> free = new ArrayList<>(withRoom(image));
        free.removeIf(partition::isReplica);
        Collections.rotate(free, partition.partition());
        return new RackPlacementPolicy<>(image::rack).fill(partition.replicaIds(), free, replicationFactor);
    }

    private static List<BrokerId> withRoom(ClusterImage image) {
        return image.replicaBrokers().stream()
                .filter(BrokerImage::acceptsNewReplicas)
                .map(BrokerImage::id)
                .toList();
    }

    private static int start(ClusterImage image, List<BrokerId> brokers, long seed) {
        Map<BrokerId, Integer> preferred = new HashMap<>();
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                preferred.merge(partition.replicas().get(0).broker(), 1, Integer::sum);
            }
        }
        int turn = Math.floorMod(seed, brokers.size());
        int best = turn;
        for (int offset = 1; offset < brokers.size(); offset++) {
            int candidate = (turn + offset) % brokers.size();
            if (preferred.getOrDefault(brokers.get(candidate), 0) < preferred.getOrDefault(brokers.get(best), 0)) {
                best = candidate;
            }
        }
        return best;
    }
}
