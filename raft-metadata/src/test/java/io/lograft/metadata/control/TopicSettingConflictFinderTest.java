package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.testing.TestSeeds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class TopicSettingConflictFinderTest {
    private static final String DEFAULT_KEY = "log.cleanup.policy";
    private static final List<String> POLICIES = List.of("delete", "compact", "compact,delete");

    /** The quorum alone accepts most of these orders, because it sees only the topic's own setting. */
    @Test
    @Tag("seeded")
    void noOrderOfAcceptedChangesCompactsATier() {
        int refusedCount = 0;
        int acceptedCount = 0;
        for (long seed : TestSeeds.atLeast(200).toArray()) {
            Random random = new Random(seed);
            String inFile = POLICIES.get(random.nextInt(2));
            TopicSettingConflictFinder conflicts = new TopicSettingConflictFinder(setting -> Optional.of(inFile));
            MetadataWorld world = worldWithTier();
            for (int step = 0; step < 12; step++) {
                MetadataCommand change = change(random);
                if (conflicts.refusal(world.image(), change).isPresent()) {
                    refusedCount++;
                } else if (world.submit(change).isOk()) {
                    acceptedCount++;
                }
                for (int broker = 1; broker <= 2; broker++) {
                    assertThat(new SettingLayers(world.image(), new BrokerId(broker))
                                    .overrides(world.topic("orders").orElseThrow())
                                    .getOrDefault("cleanup.policy", inFile))
                            .as("seed %d at broker %d after %s", seed, broker, change)
                            .isEqualTo("delete");
                }
            }
        }
        assertThat(refusedCount).isGreaterThan(200);
        assertThat(acceptedCount).isGreaterThan(1_000);
    }

    @Test
    void aConflictThatAFileHasCausedStopsNoOtherChangeAndCanBeEnded() {
        MetadataWorld world = worldWithTier();
        world.submit(new MetadataCommand.AlterTopic(
                "orders", new TreeMap<>(), new TreeSet<>(Set.of("cleanup.policy")), false));
        TopicSettingConflictFinder conflicts = new TopicSettingConflictFinder(setting -> Optional.of("compact"));

        for (Map<String, String> set : List.of(Map.of("retention.ms", "5"), Map.of("cleanup.policy", "delete"))) {
            assertThat(conflicts.refusal(
                            world.image(),
                            new MetadataCommand.AlterTopic("orders", new TreeMap<>(set), new TreeSet<>(), false)))
                    .isEmpty();
        }
    }

    @Test
    void aDeletedTopicCountsWhileItCanBeRestored() {
        MetadataWorld world = worldWithTier();
        world.submit(new MetadataCommand.AlterTopic(
                "orders", new TreeMap<>(), new TreeSet<>(Set.of("cleanup.policy")), false));
        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        MetadataCommand compactAll = new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(Map.of(DEFAULT_KEY, "compact")), new TreeSet<>(), false);

        assertThat(TopicSettingConflictFinder.UNCONFIGURED
                        .refusal(world.image(), compactAll)
                        .orElseThrow()
                        .message())
                .contains("topic orders", "purge");
    }

    private static MetadataWorld worldWithTier() {
        MetadataWorld world = MetadataWorld.withBrokers(2);
        PartitionId id =
                world.topic("orders", 1, 1, Map.of("remote.storage.enable", "true", "cleanup.policy", "delete"));
        PartitionImage partition = world.partition(id);
        RemoteExtent tier = new RemoteExtent(false, 0, 10, 100, 1, 1, List.of());
        assertThat(world.submit(new MetadataCommand.CommitRemoteLog(
                                world.ref(partition.leader()),
                                partition.leaderEpoch(),
                                new MetadataRecord.RemoteLogRecord(id, 1, "manifest", tier)))
                        .isOk())
                .isTrue();
        return world;
    }

    private static MetadataCommand change(Random random) {
        int layer = random.nextInt(4);
        String key = layer == 0 ? "cleanup.policy" : DEFAULT_KEY;
        boolean removes = random.nextBoolean();
        SortedMap<String, String> set =
                new TreeMap<>(removes ? Map.of() : Map.of(key, POLICIES.get(random.nextInt(3))));
        TreeSet<String> removed = new TreeSet<>(removes ? Set.of(key) : Set.of());
        if (layer == 0) {
            return new MetadataCommand.AlterTopic("orders", set, removed, false);
        }
        SettingsOwner owner = layer == 3 ? SettingsOwner.ALL_BROKERS : SettingsOwner.broker(new BrokerId(layer));
        return new MetadataCommand.AlterSettings(owner, set, removed, false);
    }
}
