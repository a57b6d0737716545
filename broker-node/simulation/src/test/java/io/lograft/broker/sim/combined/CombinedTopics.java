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

    /** Tiered. One stage reads it, and deletes what it has read or loses it to a short retention. */
    static final String REPARTITION = "repartition";

    /** Compacted, with tombstones that expire soon. One stage reads it, and may delete what it has read. */
    static final String CHANGELOG = "changelog";

    /** Those that producers write, and that an operator deletes. */
    static final List<String> OF_PRODUCERS = List.of(ORDERS, RESULTS, PRICES, JOBS);

    private final SimWorld world;
    private long lastId;

    private final CombinedMistake mistake;
    private final Input input;

    /** What removes the input of the {@link PurgingStage} in a run. */
    enum Input {
        PURGED(REPARTITION),
        EXPIRING(REPARTITION),
        COMPACTED(CHANGELOG),
        COMPACTED_AND_PURGED(CHANGELOG);

        final String topic;

        Input(String topic) {
            this.topic = topic;
        }

        boolean isPurged() {
            return this == PURGED || this == COMPACTED_AND_PURGED;
        }
    }

    Input input() {
        return input;
    }

    CombinedTopics(SimWorld world, CombinedMistake mistake) {
        this.world = world;
        this.mistake = mistake;
        Input drawn = Input.values()[world.between(0, Input.values().length - 1)];
        this.input = mistake.needsLateReader() ? Input.EXPIRING : drawn;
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
        return Stream.concat(OF_PRODUCERS.stream(), Stream.of(DEAD_LETTERS, input.topic))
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
        if (name.equals(RESULTS) && (mistake.needsLaggingResults() || world.chance(0.5))) {
            // The results lag behind their input, unless a restore point asks for them.
            settings.put("remote.upload.interval.ms", Integer.toString(world.between(6_000, 20_000)));
        }
        // Without a hold, the tombstones of the prices expire within a run.
        if (name.equals(PRICES) || !mistake.holdsRecordsOf(name, input)) {
            settings.put("remote.restore.hold.ms", "0");
        }
        if (isCompacted(name)) {
            settings.put("cleanup.policy", name.equals(CHANGELOG) && input.isPurged() ? "compact,delete" : "compact");
            settings.put("min.cleanable.dirty.ratio", "0." + world.between(0, 5));
            settings.put("delete.retention.ms", Integer.toString(world.between(0, name.equals(PRICES) ? 4_000 : 200)));
        } else {
            settings.put("local.retention.bytes", Integer.toString(world.between(1, 4_000)));
        }
        if (name.equals(DEAD_LETTERS)) {
            settings.put("errors.deadletterqueue.group.enable", "true");
        } else if (name.equals(input.topic)) {
            settings.put("retention.bytes", input == Input.EXPIRING ? "1000" : "-1");
        } else if (!name.equals(PRICES) && world.chance(0.3)) {
            settings.put("retention.bytes", Integer.toString(world.between(1_000, 6_000)));
        }
        return settings;
    }

    static boolean isCompacted(String name) {
        return name.equals(PRICES) || name.equals(CHANGELOG);
    }

    static List<PartitionId> partitions(TopicImage topic) {
        return topic.partitions().stream()
                .map(partition -> new PartitionId(topic.id(), partition.partition()))
                .toList();
    }
}
