package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessEntry;
import io.lograft.access.BlockedUser;
import io.lograft.access.RoleMember;
import io.lograft.broker.IsrProposalFixture;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.balance.BalanceSettings;
import io.lograft.broker.balance.BrokerLoadReport;
import io.lograft.broker.balance.ClusterBalancer;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.health.BrokerHealthEvaluator;
import io.lograft.broker.health.BrokerHealthSample;
import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.PreferredLeaderElector;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.Voter;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Ages the metadata by the real rules, while the controller's tasks see each change. Afterwards neither the metadata nor
 * any task may keep more than before.
 */
@Tag("slow")
final class ControllerGrowthTest {
    private static final long ROUND_MS = 600_000;
    private static final PartitionId ORDERS = new PartitionId(new TopicId(1, 1), 0);
    private static final List<BrokerId> LASTING = List.of(FuzzedMetadata.SELF, FuzzedMetadata.OTHER);

    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final BrokerLivenessTracker liveness = new BrokerLivenessTracker(BrokerLivenessSettings.of(3_000, 300));
    private final BrokerClockSkewDetector clocks = new BrokerClockSkewDetector();
    private final StalledVoterMonitor voters = new StalledVoterMonitor(10_000);
    private final BrokerHealthEvaluator health = new BrokerHealthEvaluator(FuzzedMetadata.SELF, 3_000);
    private final PreferredLeaderScheduler leaders =
            new PreferredLeaderScheduler(new PreferredLeaderSettings(true, 5_000, 0), 0);
    private final ClusterBalancer balancer = new ClusterBalancer(0);
    private long nowMs;

    @Test
    void brokersTopicsAndUsersThatCameAndWentLeaveNothing() {
        metadata.topic(ORDERS.topic(), "orders", 1);
        liveness.elected(metadata.image(), Optional.empty(), nowMs, new ArrayList<>());

        Growth.assertNone(10, this::age, this::costs);
    }

    private Map<String, Long> costs() {
        List<MetadataRecord> snapshot = metadata.image().toRecords();
        return Map.of(
                "records of a snapshot", (long) snapshot.size(),
                "bytes of a snapshot",
                        snapshot.stream()
                                .mapToLong(record -> MetadataRecordCodec.toBytes(record).length)
                                .sum(),
                "image", ReachableObjects.count(metadata.image()),
                "liveness", ReachableObjects.count(liveness),
                "clocks", ReachableObjects.count(clocks),
                "voters", ReachableObjects.count(voters),
                "health", ReachableObjects.count(health),
                "preferred leaders", ReachableObjects.count(leaders),
                "balancer", ReachableObjects.count(balancer));
    }

    private void age(int step) {
        BrokerId guest = new BrokerId(100 + step);
        String name = "guest-" + step;
        start(guest);
        alter(SettingsOwner.broker(guest), Map.of("broker.rack", name), Set.of());
        metadata.topic(new TopicId(2, step), name, 3);
        submit(new MetadataCommand.AddPartitions(name, 4, step, nowMs));
        reassign(List.of(guest, FuzzedMetadata.SELF));
        var verdict = new HealthVerdict(
                DirectoryId.UNASSIGNED,
                HealthVerdict.Kind.STALLED_LOOP,
                "",
                HealthVerdict.Stage.EXCLUDED,
                nowMs,
                1_000);
        submit(new MetadataCommand.JudgeBroker(ref(guest), List.of(verdict)));
        submit(new MetadataCommand.JudgeBroker(ref(guest), List.of()));
        submit(new MetadataCommand.AllocateProducerIds(ref(guest), 1_000));

        List<AccessEntry> user = List.of(new RoleMember("shop", name), new BlockedUser(name));
        submit(new MetadataCommand.AlterAccess(user, List.of()));
        submit(new MetadataCommand.AlterAccess(List.of(), user));
        alter(SettingsOwner.group(name), Map.of("share.order", "key"), Set.of());
        alter(SettingsOwner.group(name), Map.of(), Set.of("share.order"));

        submit(new MetadataCommand.DeleteTopic(name, Optional.empty()));
        reassign(LASTING);
        submit(new MetadataCommand.FenceBrokers(List.of(ref(guest), ref(FuzzedMetadata.OTHER))));
        BrokerRef gone = ref(guest);
        submit(new MetadataCommand.ForgetBroker(gone));
        liveness.streamBroke(gone, nowMs, new ArrayList<>());
        start(FuzzedMetadata.OTHER);
        joinIsr(LASTING);
        PreferredLeaderElector.misplaced(metadata.image())
                .values()
                .forEach(partitions ->
                        submit(new MetadataCommand.ElectLeaders(partitions, PartitionElectionKind.PREFERRED)));
    }

    private void start(BrokerId id) {
        submit(MetadataCommandFixture.registerBroker(
                id, new UUID(nowMs, id.value()), "", new BrokerAddress("host", 7400, ""), List.of(), true));
        submit(new MetadataCommand.UnfenceBroker(ref(id), List.of()));
    }

    private void alter(SettingsOwner owner, Map<String, String> set, Set<String> remove) {
        submit(new MetadataCommand.AlterSettings(owner, new TreeMap<>(set), new TreeSet<>(remove), false));
    }

    private void reassign(List<BrokerId> target) {
        submit(new MetadataCommand.ReassignPartitions(List.of(new PartitionTarget(ORDERS, target)), 0, false));
        joinIsr(orders().replicaIds());
        assertThat(orders().replicaIds()).isEqualTo(target);
    }

    private void joinIsr(List<BrokerId> members) {
        PartitionImage partition = orders();
        submit(new MetadataCommand.AlterIsr(List.of(IsrProposalFixture.proposal(
                ORDERS,
                ref(new BrokerId(partition.leader())),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                members.stream().map(this::ref).toList()))));
    }

    private PartitionImage orders() {
        return metadata.image().partition(ORDERS).orElseThrow();
    }

    private BrokerRef ref(BrokerId id) {
        return metadata.image().broker(id).orElseThrow().ref();
    }

    private void submit(MetadataCommand command) {
        MetadataCommandReply reply = metadata.submit(command).join();
        assertThat(reply.isOk()).as("%s: %s", command, reply).isTrue();
        nowMs += ROUND_MS;
        runTasks(metadata.image());
    }

    /** The tasks' decisions are dropped, so that each step of the history is the same. */
    private void runTasks(ClusterImage image) {
        liveness.changed(image, nowMs);
        List<QuorumStatus.VoterStatus> quorum = new ArrayList<>();
        for (BrokerImage broker : image.brokers().values()) {
            liveness.opened(broker.ref(), nowMs);
            clocks.record(broker.id(), nowMs, nowMs);
            health.report(
                    broker.ref(),
                    new BrokerHealthSample(
                            List.of(),
                            new BrokerHealthSample.OfThreads(0, 0, 0, 0, 5, 100),
                            new BrokerHealthSample.OfLinks(List.of(), Map.of()),
                            new BrokerHealthSample.OfCommits(Map.of(), 0)),
                    nowMs);
            balancer.reported(broker.id(), loadOf(image), nowMs);
            Voter voter = Voter.parse("%s@host:7401/7400#%032x".formatted(broker.id(), broker.epoch()));
            quorum.add(new QuorumStatus.VoterStatus(voter, image.index(), image.index(), 0));
        }
        liveness.tick(nowMs, new ArrayList<>());
        clocks.skewedBrokers(nowMs, nowMs);
        voters.observe(
                new QuorumStatus(Optional.of(FuzzedMetadata.SELF), 1, image.index(), image.index(), -1, quorum),
                true,
                nowMs);
        health.evaluate(image, new SickBrokerDetectionSettings(true, 3_000, 100, 15_000), nowMs, nowMs);
        leaders.observe(image, nowMs);
        leaders.nextStep(image, nowMs);
        balancer.decide(image, LASTING, new BalanceSettings(BalanceSettings.Mode.EVEN, ROUND_MS, 80, 1 << 20), nowMs);
    }

    private static BrokerLoadReport loadOf(ClusterImage image) {
        Map<PartitionId, BrokerLoadReport.Rates> rates = new HashMap<>();
        image.topics().forEach(topic -> rates.put(new PartitionId(topic.id(), 0), new BrokerLoadReport.Rates(1, 1)));
        return new BrokerLoadReport(List.of(), rates, false);
    }
}
