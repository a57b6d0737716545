package io.lograft.metadata.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataWorld;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.testing.TestSeeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Holds the planners of this package to the rule for racks, on clusters drawn from seeds. The check does not use
 * {@link RackPlacementPolicy}.
 */
class RackRuleTest {
    private static final int SEEDS = 200;
    /** The number of clusters whose placement was recorded. */
    private static final int RELEASED_CLUSTERS = 200;

    @Test
    @Tag("slow")
    @Tag("seeded")
    void newPartitionsAndTheirMissingReplicasKeepTheRule() {
        TestSeeds.of(SEEDS).stream().forEach(RackRuleTest::placeAndCheck);
    }

    @Test
    @Tag("slow")
    void replicasArePlacedAsInReleasedVersions() {
        List<List<Integer>> all = new ArrayList<>();
        for (int cluster = 0; cluster < RELEASED_CLUSTERS; cluster++) {
            all.addAll(placeAndCheck(cluster));
        }
        assertThat(all.hashCode())
                .as("version 0.2.0 gives this, and a voter that replays its log must place every replica as it did")
                .isEqualTo(1_682_287_487);
    }

    /** Returns the replicas of each partition of two topics, of which one was created while brokers were down. */
    private static List<List<Integer>> placeAndCheck(long seed) {
        List<List<Integer>> all = new ArrayList<>();
        Random random = new Random(seed);
        SortedMap<Integer, String> racks = racks(random);
        MetadataWorld world = world(racks);
        create(world, "whole", 1 + random.nextInt(12), 1 + random.nextInt(racks.size()), random.nextLong());
        int[] down =
                racks.keySet().stream().filter(id -> id > 1).mapToInt(id -> id).toArray();
        world.fence(down);
        create(world, "short", 1 + random.nextInt(12), 0, random.nextLong());
        for (int id : down) {
            world.start(id);
        }
        world.submit(new MetadataCommand.AddMissingReplicas());

        assertThat(placed(world, "short")).allMatch(replicas -> replicas.size() == 3);
        for (String topic : List.of("whole", "short")) {
            for (List<Integer> replicas : placed(world, topic)) {
                checkRule(seed, racks, replicas, replicas);
                all.add(replicas);
            }
        }
        return all;
    }

    @Test
    @Tag("seeded")
    void thePlanOfAReassignmentKeepsTheRule() {
        for (long seed : TestSeeds.of(SEEDS).toArray()) {
            Random random = new Random(seed);
            SortedMap<Integer, String> racks = racks(random);
            SortedMap<TopicPartition, List<Integer>> current = assignment(racks, random);
            SortedMap<Integer, String> staying = racks.headMap(racks.lastKey());
            checkSpread(seed, current, staying, random.nextBoolean() ? null : 1 + random.nextInt(staying.size()));
        }
    }

    @Test
    void brokersOfEqualRacksGetEqualSharesOfANewTopic() {
        MetadataWorld world = world(new TreeMap<>(Map.of(1, "a", 2, "a", 3, "b", 4, "b", 5, "c", 6, "c")));
        create(world, "t", 24, 3, 7);

        assertThat(counts(placed(world, "t")).values()).hasSize(6).containsOnly(12L);
    }

    private static void checkSpread(
            long seed,
            SortedMap<TopicPartition, List<Integer>> current,
            SortedMap<Integer, String> racks,
            Integer replication) {
        SortedMap<TopicPartition, List<Integer>> spread = EvenReplicaPlanner.of(current, racks, replication);
        spread.values().forEach(replicas -> checkRule(seed, racks, replicas, replicas));
        Map<Integer, Long> counts = counts(spread.values());
        racks.forEach((one, rack) -> racks.forEach((other, otherRack) -> {
            if (rack.equals(otherRack)) {
                assertThat(counts.getOrDefault(one, 0L) - counts.getOrDefault(other, 0L))
                        .as("seed %d", seed)
                        .isLessThan(2);
            }
        }));
        EvenReplicaPlanner.of(spread, racks, null)
                .forEach((name, again) -> assertThat(again).as("seed %d", seed).hasSameElementsAs(spread.get(name)));
    }

    /** None of the placed replicas would share its rack with fewer of the others on a broker that is free. */
    private static void checkRule(long seed, Map<Integer, String> racks, List<Integer> replicas, List<Integer> placed) {
        assertThat(racks.keySet()).containsAll(Set.of(replicas.toArray(Integer[]::new)));
        for (int replica : placed) {
            List<String> others = replicas.stream()
                    .filter(id -> id != replica)
                    .map(racks::get)
                    .toList();
            int fewest = racks.keySet().stream()
                    .filter(id -> id == replica || !replicas.contains(id))
                    .mapToInt(id -> Collections.frequency(others, racks.get(id)))
                    .min()
                    .orElseThrow();
            assertThat(Collections.frequency(others, racks.get(replica)))
                    .as("seed %d: neighbours of %d in %s, with racks %s", seed, replica, replicas, racks)
                    .isEqualTo(fewest);
        }
    }

    /** Brokers 1 to at least 3, in racks of any sizes. Some have no rack. */
    private static SortedMap<Integer, String> racks(Random random) {
        SortedMap<Integer, String> racks = new TreeMap<>();
        int rackCount = 1 + random.nextInt(4);
        for (int id = 3 + random.nextInt(6); id > 0; id--) {
            racks.put(id, List.of("b", "a", "", "c").get(random.nextInt(rackCount)));
        }
        return racks;
    }

    private static SortedMap<TopicPartition, List<Integer>> assignment(
            SortedMap<Integer, String> racks, Random random) {
        SortedMap<TopicPartition, List<Integer>> current = new TreeMap<>();
        List<Integer> brokers = new ArrayList<>(racks.keySet());
        for (int number = random.nextInt(20); number >= 0; number--) {
            Collections.shuffle(brokers, random);
            current.put(
                    new TopicPartition("t" + random.nextInt(3), number),
                    List.copyOf(brokers.subList(0, 1 + random.nextInt(brokers.size() - 1))));
        }
        return current;
    }

    private static MetadataWorld world(SortedMap<Integer, String> racks) {
        MetadataWorld world = MetadataWorld.withBrokers(racks.size());
        racks.forEach((id, rack) -> {
            if (!rack.isEmpty()) {
                world.submit(new MetadataCommand.AlterSettings(
                        SettingsOwner.broker(new BrokerId(id)),
                        new TreeMap<>(Map.of("broker.rack", rack)),
                        new TreeSet<>(),
                        false));
            }
        });
        return world;
    }

    private static void create(MetadataWorld world, String name, int partitions, int replicas, long seed) {
        world.submit(new MetadataCommand.CreateTopic(
                new TopicId(1, name.hashCode()),
                name,
                partitions,
                replicas,
                new TreeMap<>(),
                TopicDefaults.STANDARD,
                seed,
                false,
                false,
                false));
    }

    private static List<List<Integer>> placed(MetadataWorld world, String topic) {
        return world.topic(topic).orElseThrow().partitions().stream()
                .map(PartitionImage::replicaIds)
                .map(ids -> ids.stream().map(BrokerId::value).toList())
                .toList();
    }

    private static Map<Integer, Long> counts(Collection<List<Integer>> partitions) {
        return partitions.stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }
}
