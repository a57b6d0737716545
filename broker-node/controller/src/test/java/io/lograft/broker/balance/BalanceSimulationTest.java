package io.lograft.broker.balance;

import static io.lograft.broker.balance.SimulatedCluster.GB;
import static io.lograft.broker.balance.SimulatedCluster.HOUR;
import static io.lograft.broker.balance.SimulatedCluster.MINUTE;
import static io.lograft.broker.balance.SimulatedCluster.id;
import static io.lograft.broker.balance.SimulatedCluster.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataRecordFixture;
import io.lograft.broker.balance.BalanceSettings.Mode;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Long runs and large clusters. {@code -Dtests.seeds=N} tries more seeds. */
@Tag("slow")
final class BalanceSimulationTest {
    private static final int SEEDS = TestSize.of(1, 2);

    @Test
    @Tag("seeded")
    @Tag("long")
    void anUnevenSteadyLoadEndsInADayWithoutMoves() {
        for (long seed : TestSeeds.of(SEEDS).toArray()) {
            Random random = new Random(seed);
            SimulatedCluster cluster = new SimulatedCluster("aabbcc", BalanceMistake.NONE, seed);
            cluster.mode(Mode.EVEN);
            for (int topic = 0; topic < 6; topic++) {
                cluster.topic(
                        1 + random.nextInt(12),
                        2 + random.nextInt(2),
                        random.nextLong(10 * GB),
                        random.nextInt(1_000_000));
            }
            cluster.partitions(one -> one.isLedBy(id(1))).forEach(hot -> cluster.writeAt(hot, 10e6));
            int hotCount = cluster.preferredCount(1);
            List<PartitionId> hot = cluster.partitions(one -> one.isLedBy(id(1)));
            cluster.run(12 * HOUR);
            assertThat(cluster.takeMoves()).as("seed %d", seed).isNotEmpty();
            assertThat(hot)
                    .filteredOn(partition ->
                            cluster.partition(partition).replicaIds().getFirst().equals(id(1)))
                    .as("seed %d: the busy partitions that broker 1 still leads", seed)
                    .hasSizeLessThanOrEqualTo(hotCount / 2);
            cluster.run(24 * HOUR);
            assertThat(cluster.takeMoves()).as("seed %d", seed).isEmpty();
            assertThat(cluster.mostInOneRack()).isOne();
        }
    }

    /** Two brokers die for good at any moment, among restarts, elections, new brokers, old reports and lost commands. */
    @Test
    @Tag("seeded")
    void everyHistoryOfFailuresEndsWholeAndAtRest() {
        for (long seed : TestSeeds.of(4L * SEEDS).toArray()) {
            Random random = new Random(seed);
            SimulatedCluster cluster =
                    new SimulatedCluster(random.nextBoolean() ? "-------" : "abcabca", BalanceMistake.NONE, seed);
            cluster.mode(random.nextBoolean() ? Mode.HEAL : Mode.EVEN);
            cluster.topic(10, 3, 1 + random.nextLong(20 * GB), 1e6);
            cluster.topic(20, 3, 1 + random.nextLong(2 * GB), 1e5);
            cluster.run(MINUTE);
            cluster.reportEvery(MINUTE * (1 + random.nextInt(10)));
            cluster.loseEffects(0.2);
            cluster.voters.addAll(ids(1, 2, 3));
            Set<Integer> dead = new HashSet<>();
            for (int step = 0; step < 25; step++) {
                disturb(cluster, random, dead);
                cluster.run(MINUTE * random.nextInt(12));
            }
            cluster.run(8 * HOUR);
            cluster.assertWhole();
            assertThat(cluster.voters)
                    .as("seed %d", seed)
                    .hasSize(3)
                    .noneMatch(voter -> dead.contains(voter.value()))
                    .containsAll(ids(1, 2, 3).stream()
                            .filter(owner -> cluster.broker(owner.value()).acceptsNewReplicas())
                            .toList());
            cluster.takeMoves();
            cluster.run(2 * HOUR);
            assertThat(cluster.takeMoves()).as("seed %d", seed).isEmpty();
        }
    }

    private static void disturb(SimulatedCluster cluster, Random random, Set<Integer> dead) {
        int id = 1 + random.nextInt(7);
        switch (dead.contains(id) ? 0 : random.nextInt(8)) {
            case 0, 1 -> cluster.electController();
            case 2 -> cluster.add("abc".charAt(random.nextInt(3)), 1_000 * GB);
            case 3 -> cluster.retire(id, Optional.empty());
            case 4, 5 -> {
                // A partition whose only in-sync replica dies is lost, and no healing can help it.
                if (dead.size() < 2
                        && cluster.partitions(one -> one.isr().equals(ids(id))).isEmpty()) {
                    dead.add(id);
                    cluster.kill(id);
                }
            }
            default -> {
                cluster.kill(id);
                cluster.run(MINUTE * random.nextInt(25));
                cluster.start(id);
            }
        }
        while (cluster.image().brokers().values().stream()
                        .filter(BrokerImage::acceptsNewReplicas)
                        .count()
                < 4) {
            cluster.add('-', 1_000 * GB);
        }
    }

    @Test
    @Tag("long")
    void aHundredBrokersWithAHundredThousandPartitionsArePlanned() {
        ClusterImage image = largeCluster();
        ClusterBalancer balancer = new ClusterBalancer(0);
        BalanceSettings settings = new BalanceSettings(Mode.HEAL, 1_000, 80, 50_000_000);
        reports(image).forEach((broker, report) -> balancer.reported(broker, report, 0));
        assertThat(moves(balancer, image, settings, 1, "nothing")).isEmpty();

        assertThat(moves(balancer, image, settings, MINUTE, "the new broker"))
                .hasSize(20)
                .allMatch(move -> move.reason() == MoveReason.NEW_BROKER
                        && move.targetIds().contains(id(100)));

        ClusterImage fenced = after(
                image,
                new MetadataCommand.FenceBrokers(
                        List.of(image.brokers().get(id(7)).ref())));
        ClusterImage failed = after(fenced, new MetadataCommand.ObserveBroker(id(7), 2 * MINUTE, false, ""));
        assertThat(moves(balancer, failed, settings, 2 * MINUTE, "a broker that is down"))
                .isEmpty();
        List<PlannedMove> healing = moves(balancer, failed, settings, 3 * MINUTE, "a dead broker");
        assertThat(healing)
                .allMatch(move -> move.reason() == MoveReason.DEAD_BROKER
                        && !move.targetIds().contains(id(7)));
        assertThat(healing)
                .as("20 for each of the 33 other brokers of its rack")
                .hasSize(33 * 20);
    }

    private static ClusterImage after(ClusterImage image, MetadataCommand command) {
        return image.apply(
                image.index() + 1,
                MetadataCommandDispatcher.decide(image, image.index() + 1, command)
                        .records());
    }

    private static List<PlannedMove> moves(
            ClusterBalancer balancer, ClusterImage image, BalanceSettings settings, long nowMs, String what) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long beforeNs = threads.getCurrentThreadCpuTime();
        ClusterBalancer.Round round = balancer.decide(image, List.of(), settings, nowMs);
        System.out.println("the plan for " + what + " took "
                + (threads.getCurrentThreadCpuTime() - beforeNs) / 1_000_000 + " ms of CPU time");
        return round.effects().stream()
                .flatMap(effect ->
                        effect instanceof BalanceEffect.Submit(MetadataCommand.MoveReplicas(List<PlannedMove> moves))
                                ? moves.stream()
                                : Stream.empty())
                .toList();
    }

    /** Brokers 1 to 99 in three racks have all replicas, and broker 100 is new. */
    private static ClusterImage largeCluster() {
        List<MetadataRecord> records = new ArrayList<>(List.of(Founding.record("large")));
        for (int id = 1; id <= 100; id++) {
            records.add(MetadataRecordFixture.broker(
                    id(id),
                    1,
                    new UUID(1, id),
                    new BrokerAddress("host-" + id, 7400, ""),
                    BrokerDirectories.of(List.of(directory(id(id)))),
                    false,
                    false,
                    1));
            records.add(new MetadataRecord.SettingsRecord(
                    SettingsOwner.broker(id(id)), new TreeMap<>(Map.of("broker.rack", "zone-" + id % 3))));
        }
        for (int number = 0; number < 100_000; number++) {
            PartitionId partition = new PartitionId(new TopicId(1, number / 100), number % 100);
            if (partition.partition() == 0) {
                records.add(MetadataRecord.TopicRecord.neverRestored(
                        partition.topic(), "t" + number, 2, FlushMode.COMMIT, new TreeMap<>(), false));
            }
            List<BrokerId> brokers = ids(1 + number % 99, 1 + (number + 1) % 99, 1 + (number + 2) % 99);
            List<ReplicaAssignment> replicas = brokers.stream()
                    .map(broker -> new ReplicaAssignment(broker, directory(broker)))
                    .toList();
            records.add(MetadataRecord.PartitionRecord.unpinned(
                    partition,
                    replicas,
                    brokers,
                    List.of(),
                    List.of(),
                    brokers.getFirst().value(),
                    0,
                    0,
                    -1,
                    Optional.empty()));
        }
        return ClusterImage.empty().apply(1, records);
    }

    private static Map<BrokerId, BrokerLoadReport> reports(ClusterImage image) {
        Map<BrokerId, Map<PartitionId, Long>> sizes = new HashMap<>();
        image.brokers().keySet().forEach(broker -> sizes.put(broker, new HashMap<>()));
        image.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> partition
                                .replicaIds()
                                .forEach(broker -> sizes.get(broker)
                                        .put(
                                                new PartitionId(topic.id(), partition.partition()),
                                                GB / 10 + partition.partition() * 1_000_000L))));
        Map<BrokerId, BrokerLoadReport> reports = new HashMap<>();
        sizes.forEach((broker, held) -> reports.put(
                broker,
                new BrokerLoadReport(
                        List.of(new BrokerLoadReport.Disk(
                                directory(broker),
                                1_000 * GB,
                                1_000 * GB
                                        - held.values().stream()
                                                .mapToLong(Long::longValue)
                                                .sum(),
                                held)),
                        Map.of(),
                        false)));
        return reports;
    }

    private static DirectoryId directory(BrokerId broker) {
        return new DirectoryId(new UUID(2, broker.value()));
    }
}
