package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.testing.TestSeeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Draws records instead of commands, so that no record hides behind another that a handler writes with it. */
final class ConcernedReplicasTest {
    private static final BrokerId SELF = FuzzedMetadata.SELF;
    private static final List<BrokerId> BROKERS = List.of(SELF, new BrokerId(2), new BrokerId(3));
    private static final DirectoryId DISK = new DirectoryId(new UUID(1, 1));
    private static final Map<String, String> SETTINGS = new TreeMap<>(Map.of(
            "log.retention.ms", "77",
            "producer.id.expiration.ms", "5000",
            "deletions.paused", "true",
            "logging.level", "debug"));

    private final Map<PartitionId, DesiredReplicaState> running = new HashMap<>();
    private ClusterImage image = new FuzzedMetadata().image();
    private final BrokerImage model = image.brokers().get(SELF);
    private final ReplicaDefaults defaults = new ReplicaDefaults(
            model.epoch(), LogConfig.DEFAULTS, ProduceRules.of(1 << 20), TopicTieredStorageConfig.DEFAULTS);

    private final class Host implements ReplicaAssignmentListener {
        @Override
        public void configure(DesiredReplicaState spec, DirectoryId directory) {
            running.put(spec.id(), spec);
        }

        @Override
        public void remove(PartitionId partition, TopicPartition name) {
            assertThat(running.remove(partition).name()).isEqualTo(name);
        }

        @Override
        public void topicRemoved(TopicId topic) {}

        @Override
        public void imageReplaced(ClusterImage whole) {}

        @Override
        public void removeUnknown(Map<PartitionId, DirectoryId> known) {}
    }

    static LongStream seeds() {
        return TestSeeds.of(3).stream();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("seeded")
    void visitingOnlyTheConcernedReplicasGivesTheStatesOfAll(long seed) {
        Random random = new Random(seed);
        ReplicaMetadataApplier applier = new ReplicaMetadataApplier(SELF, new Host(), defaults, () -> {});
        applier.imageChanged(ClusterImage.empty(), image, Optional.empty());
        for (int step = 0; step < 1_000; step++) {
            ClusterImage before = image;
            List<MetadataRecord> records = new ArrayList<>();
            do {
                records.add(draw(random));
                image = image.apply(image.index() + 1, List.of(records.getLast()));
            } while (random.nextInt(4) == 0);
            applier.imageChanged(before, image, random.nextInt(50) == 0 ? Optional.empty() : Optional.of(records));

            assertThat(running).as("after %s", records).isEqualTo(statesOfAll());
        }
    }

    private Map<PartitionId, DesiredReplicaState> statesOfAll() {
        Map<PartitionId, DesiredReplicaState> states = new HashMap<>();
        for (TopicImage topic : image.hostedTopics()) {
            TopicReplicaSettings settings = TopicReplicaSettings.of(image, topic, SELF, defaults);
            for (PartitionImage partition : topic.partitions()) {
                if (partition.isReplica(SELF)) {
                    DesiredReplicaState state =
                            DesiredReplicaStateFactory.spec(image, topic, settings, partition, SELF, defaults);
                    states.put(state.id(), state);
                }
            }
        }
        return states;
    }

    private MetadataRecord draw(Random random) {
        TopicId id = new TopicId(1, random.nextInt(3));
        Optional<TopicImage> topic = image.topic(id);
        if (topic.isEmpty()) {
            return topic(random, id);
        }
        int count = topic.get().partitions().size();
        PartitionId partition = new PartitionId(id, random.nextInt(Math.min(4, count + 1)));
        return switch (random.nextInt(16)) {
            case 0 -> random.nextInt(4) == 0 ? new MetadataRecord.RemoveTopicRecord(id, count) : topic(random, id);
            case 1, 2, 3 -> partition(random, partition);
            case 4 ->
                new MetadataRecord.RemoteLogRecord(
                        partition, 1, "manifest", new RemoteExtent(false, 0, random.nextInt(9), 1, 1, 1, List.of()));
            case 5 -> new MetadataRecord.RemoveDeletedTopicRecord(id, count);
            case 6 -> new MetadataRecord.LinkRecord(TopicLink.of(id, "old", new TopicLink.Origin(id, List.of("a"))));
            case 7 -> new MetadataRecord.RemoveLinkRecord(id);
            case 8 ->
                new MetadataRecord.MirrorRecord(new Mirror(
                        "old",
                        new Mirror.Source("source:9092", "", "source", ""),
                        Mirror.Selection.ALL,
                        0,
                        random.nextBoolean(),
                        Mirror.State.RUNNING));
            case 9 -> new MetadataRecord.RemoveMirrorRecord("old");
            case 10, 11, 12 -> broker(random, BROKERS.get(random.nextInt(BROKERS.size())));
            default -> settings(random);
        };
    }

    private static <T> T oneOf(Random random, T[] values) {
        return values[random.nextInt(values.length)];
    }

    private static MetadataRecord topic(Random random, TopicId id) {
        return MetadataRecord.TopicRecord.neverRestored(
                id,
                "topic-" + id.low(),
                1 + random.nextInt(2),
                oneOf(random, FlushMode.values()),
                new TreeMap<>(random.nextBoolean() ? Map.of() : Map.of("cleanup.policy", "compact")),
                id.low() == 0);
    }

    private static MetadataRecord partition(Random random, PartitionId id) {
        List<BrokerId> shuffled = new ArrayList<>(BROKERS);
        Collections.shuffle(shuffled, random);
        List<BrokerId> replicas = shuffled.subList(0, 1 + random.nextInt(shuffled.size()));
        return MetadataRecord.PartitionRecord.unpinned(
                id,
                replicas.stream()
                        .map(broker -> new ReplicaAssignment(broker, DISK))
                        .toList(),
                replicas,
                List.of(),
                List.of(),
                replicas.getFirst().value(),
                random.nextInt(9),
                random.nextInt(9),
                -1,
                Optional.empty());
    }

    /** Changes one property at a time. */
    private MetadataRecord broker(Random random, BrokerId id) {
        BrokerImage old = image.broker(id).orElse(model);
        int changed = random.nextInt(7);
        if (changed == 0 && image.broker(id).isPresent()) {
            return new MetadataRecord.RemoveBrokerRecord(id);
        }
        HealthVerdict sick = new HealthVerdict(
                DISK,
                oneOf(random, HealthVerdict.Kind.values()),
                "it ails",
                oneOf(random, HealthVerdict.Stage.values()),
                1,
                2);
        return new MetadataRecord.BrokerRecord(
                id,
                changed == 1 ? old.epoch() + 1 : old.epoch(),
                old.incarnation(),
                old.address(),
                changed == 2
                        ? BrokerDirectories.of(random.nextInt(4) == 0 ? List.of() : List.of(DISK))
                        : old.directories(),
                changed == 3 ? !old.fenced() : old.fenced(),
                changed == 4 ? !old.draining() : old.draining(),
                old.lastUnfencedEpoch(),
                old.kafkaAddresses(),
                changed >= 5 ? old.healing().withVerdicts(changed == 5 ? List.of(sick) : List.of()) : old.healing());
    }

    /** Sets or removes one setting. */
    private MetadataRecord settings(Random random) {
        SettingsOwner owner =
                random.nextBoolean() ? SettingsOwner.ALL_BROKERS : SettingsOwner.broker(BROKERS.get(random.nextInt(2)));
        String key = List.copyOf(SETTINGS.keySet()).get(random.nextInt(SETTINGS.size()));
        TreeMap<String, String> values = new TreeMap<>(image.settings(owner));
        values.compute(key, (same, value) -> value == null ? SETTINGS.get(key) : null);
        return values.isEmpty()
                ? new MetadataRecord.RemoveSettingsRecord(owner)
                : new MetadataRecord.SettingsRecord(owner, values);
    }
}
