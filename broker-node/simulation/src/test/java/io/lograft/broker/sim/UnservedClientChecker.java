package io.lograft.broker.sim;

import io.lograft.broker.api.metadata.MetadataServiceApi;
import io.lograft.broker.monitoring.BrokerHealthObserver;
import io.lograft.broker.report.ClusterFindings;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.HealthSnapshot;
import io.lograft.broker.report.TopicImageDescriber;
import io.lograft.broker.report.mirror.MirrorFindingRules;
import io.lograft.broker.report.queue.QueueFindingRules;
import io.lograft.broker.report.remote.RemoteStorageFindingRules;
import io.lograft.broker.report.schema.SchemaFindingRules;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.client.ClusterHealth;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DescribeHealthResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Checks in every run that the product's findings name the place at which a client has not been served for 30 seconds. It
 * draws no random number and changes nothing, so it does not change the course of a seed.
 *
 * <p>It covers plain producers and consumers, and transactions beside lasting faults.
 */
public final class UnservedClientChecker {
    private static final long UNSERVED_MS_MAX = 30_000;

    /** A cause may end a moment before the client's next attempt, or give way to the next fault. */
    private static final long NAMED_WITHIN_MS = 5_000;

    /** Shorter waits are common, and looking at them would slow the simulation down. */
    private static final long LOOK_AFTER_MS = 5_000;

    private static final long TICK_MS = 1_000;

    /** {@code waitMs} is for how long the client has been trying in vain, at any of these partitions. */
    private record Client(String name, List<PartitionId> partitions, LongSupplier waitMs) {}

    private final SimCluster cluster;
    private final SimWorld world;
    private final List<Client> clients = new ArrayList<>();
    private final Map<SimProcess, BrokerHealthObserver> observers = new HashMap<>();
    private final Map<PartitionId, Long> namedMs = new HashMap<>();
    private UnaryOperator<DescribeHealthResponse> mistake = UnaryOperator.identity();

    UnservedClientChecker(SimCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
    }

    /** Watches a client from now on. {@code waitMs} must be 0 unless it keeps trying and needs only the cluster. */
    public void watch(String name, List<PartitionId> partitions, LongSupplier waitMs) {
        if (clients.isEmpty()) {
            world.after(TICK_MS, this::tick);
        }
        clients.add(new Client(name, partitions, waitMs));
    }

    /** Plants a mistake in what the brokers report. */
    void distort(UnaryOperator<DescribeHealthResponse> planted) {
        mistake = planted;
    }

    private void tick() {
        world.after(TICK_MS, this::tick);
        List<Client> waiting = clients.stream()
                .filter(client -> client.waitMs().getAsLong() >= LOOK_AFTER_MS)
                .toList();
        if (waiting.isEmpty()) {
            return;
        }
        ClusterFindings findings = findings();
        for (Client client : waiting) {
            client.partitions().stream()
                    .filter(partition -> isNamed(partition, findings))
                    .forEach(partition -> namedMs.put(partition, world.nowMs()));
            long waitMs = client.waitMs().getAsLong();
            if (waitMs >= UNSERVED_MS_MAX
                    && client.partitions().stream()
                            .allMatch(partition ->
                                    world.nowMs() - namedMs.getOrDefault(partition, 0L) > NAMED_WITHIN_MS)) {
                throw Invariant.UNSERVED_IS_NAMED.broken(client.name() + " has waited " + waitMs + " ms at "
                        + client.partitions().stream().map(cluster::nameOf).toList() + ", and the findings are "
                        + findings.sentences());
            }
        }
    }

    /** {@code cluster health} must fail, and {@code partition explain} must have a reason. */
    private boolean isNamed(PartitionId id, ClusterFindings findings) {
        ClusterImage image = cluster.quorum().image();
        return !findings.problems().isEmpty()
                && image.partition(id).stream()
                        .flatMap(partition -> findings
                                .affecting(
                                        new TopicPartition(
                                                image.topic(id.topic())
                                                        .orElseThrow()
                                                        .name(),
                                                id.partition()),
                                        partition.leader())
                                .stream())
                        .map(Finding::kind)
                        .anyMatch(kind -> !kind.isNote());
    }

    /** Throws unless the cluster is healthy. */
    void requireHealth() {
        ClusterFindings findings = findings();
        if (!findings.problems().isEmpty()) {
            throw Invariant.FINDINGS_END.broken(findings.sentences().toString());
        }
    }

    /** Returns the findings from the quorum's metadata, and from the live brokers that could answer now. */
    ClusterFindings findings() {
        ClusterImage image = cluster.quorum().image();
        observers.keySet().removeIf(process -> !process.isAlive());
        DescribeHealthResponse.Builder snapshot =
                DescribeHealthResponse.newBuilder().setCluster(MetadataServiceApi.describe(new QuorumState(cluster)));
        for (BrokerImage broker : image.brokers().values()) {
            SimProcess process = cluster.process(broker.id().value());
            if (broker.isLive() && process != null && !process.isPaused()) {
                snapshot.mergeFrom(observers
                        .computeIfAbsent(process, UnservedClientChecker::observer)
                        .observe());
            }
        }
        return ClusterFindings.of(
                HealthSnapshot.basic(
                        Instant.ofEpochMilli(SimMachine.rightTimeMs(world)),
                        ClusterHealth.of(mistake.apply(snapshot.build())),
                        image.topics().stream()
                                .map(TopicImageDescriber::describe)
                                .toList()),
                List.of(
                        new QueueFindingRules(),
                        new SchemaFindingRules(),
                        new MirrorFindingRules(),
                        new RemoteStorageFindingRules()));
    }

    private static BrokerHealthObserver observer(SimProcess process) {
        return new BrokerHealthObserver(
                process.brokerId(),
                process.member().session()::image,
                process.member().registry(),
                process.member().repairs()::damaged,
                process.machine().clock());
    }

    /** The view of a broker that has the quorum's newest metadata. */
    private record QuorumState(SimCluster cluster) implements ClusterState {
        @Override
        public BrokerId self() {
            return voters().getFirst();
        }

        @Override
        public ClusterImage image() {
            return cluster.quorum().image();
        }

        @Override
        public Optional<BrokerId> controller() {
            return cluster.quorum().controller().map(SimProcess::brokerId);
        }

        @Override
        public List<BrokerId> voters() {
            return IntStream.rangeClosed(1, SimQuorum.VOTERS)
                    .mapToObj(BrokerId::new)
                    .toList();
        }

        @Override
        public List<BrokerId> configuredVoters() {
            return voters();
        }
    }
}
