package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The topics that the parts share. All of them use remote storage, and some have a retention by size. */
final class CombinedTopics {
    /** Tiered. The groups and the stage read it. */
    static final String ORDERS = "orders";
    /** Tiered. The stage writes it. */
    static final String RESULTS = "results";
    /** Compacted, with a backup. */
    static final String PRICES = "prices";
    /** Tiered. The queue reads it. */
    static final String JOBS = "jobs";
    /** Tiered. The queue writes it. */
    static final String DEAD_LETTERS = "dlq.work";

    /** Those that producers write, and that an operator deletes. */
    static final List<String> OF_PRODUCERS = List.of(ORDERS, RESULTS, PRICES, JOBS);

    private final SimWorld world;
    private long lastId;

    CombinedTopics(SimWorld world) {
        this.world = world;
    }

    /** Unique in the run, and the same in each run of the seed. */
    TopicId freshId() {
        return new TopicId(1, ++lastId);
    }

    /** Deletes the topics that an older backup has brought back after their purge. Returns false if it cannot yet. */
    boolean deleteForfeited(CombinedCluster cluster) {
        return cluster.image().topics().stream()
                .filter(topic -> cluster.run().ledger().isForfeited(topic.id()))
                .allMatch(topic -> cluster.administer(new MetadataCommand.DeleteTopic(topic.name(), Optional.empty())));
    }

    /** Returns false if that is not possible yet. */
    boolean createMissing(CombinedCluster cluster) {
        return Stream.concat(OF_PRODUCERS.stream(), Stream.of(DEAD_LETTERS))
                .allMatch(name -> cluster.image().topic(name).isPresent() || create(cluster, name));
    }

    /** Returns false if there is no controller, too few brokers live, or the name is taken. */
    boolean create(CombinedCluster cluster, String name) {
        int partitionCount = name.equals(ORDERS) || name.equals(JOBS) ? world.between(1, 2) : 1;
        return cluster.administer(new MetadataCommand.CreateTopic(
                freshId(),
                name,
                partitionCount,
                3,
                settings(name),
                TopicDefaults.STANDARD,
                world.nextLong(),
                false,
                false));
    }

    private SortedMap<String, String> settings(String name) {
        SortedMap<String, String> settings = new TreeMap<>(Map.of(
                "remote.storage.enable", "true",
                "remote.upload.interval.ms", Integer.toString(world.between(1_000, 3_000)),
                "segment.bytes", "1024",
                "retention.ms", "-1",
                "retention.bytes", "-1"));
        if (name.equals(RESULTS) && world.chance(0.5)) {
            // The results lag behind their input, unless a restore point asks for them.
            settings.put("remote.upload.interval.ms", Integer.toString(world.between(6_000, 20_000)));
        }
        if (name.equals(PRICES)) {
            settings.put("cleanup.policy", "compact");
            settings.put("min.cleanable.dirty.ratio", "0." + world.between(0, 5));
            settings.put("delete.retention.ms", Integer.toString(world.between(0, 4_000)));
        } else {
            settings.put("local.retention.bytes", Integer.toString(world.between(1, 4_000)));
        }
        if (name.equals(DEAD_LETTERS)) {
            settings.put("errors.deadletterqueue.group.enable", "true");
        } else if (!name.equals(PRICES) && world.chance(0.3)) {
            settings.put("retention.bytes", Integer.toString(world.between(1_000, 6_000)));
        }
        return settings;
    }

    static List<PartitionId> partitions(TopicImage topic) {
        return topic.partitions().stream()
                .map(partition -> new PartitionId(topic.id(), partition.partition()))
                .toList();
    }
}
