package io.lograft.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.lograft.broker.report.Finding;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.PlantedMistakes;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.model.PartitionId;
import io.lograft.model.Problem;
import io.lograft.proto.v1.DescribeHealthResponse;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Outages that last long enough for the {@link UnservedClientChecker}, which the faults of other runs seldom do. Their findings
 * must also end soon after them.
 */
@Tag("simulation")
@Tag("slow")
class UnservedClientSimulationTest {
    private static final int SEEDS_MAX = 6;
    private static final long OUTAGE_MS = 33_000;

    /** Clients need not work for long before an outage. Most of a run's cost is in that time. */
    private static final long WORK_MS = 2_000;

    private static final long UPLOADS_MS_MAX = 30_000;
    private static final long STEP_MS = 500;

    /** The time for replicas to catch up, verdicts to end, and failures that are not repeated to be forgotten. */
    private static final long RECOVERY_MS = 25_000;

    /** A fault that no failover ends, and the effect that the findings must show. */
    enum Outage {
        ALL_DISKS_HANG(SimWorkload.PLAIN, Problem.WRITES_FAILING),
        STORE_REFUSES(SimWorkload.TIERED, Problem.READS_FAILING),
        COORDINATOR_LEFT_ALONE(SimWorkload.TRANSACTIONS, Problem.TRANSACTIONS_FAILING),
        QUEUE_LEFT_ALONE(SimWorkload.QUEUES, Problem.QUEUES_FAILING);

        private final SimWorkload workload;
        private final Problem effect;

        Outage(SimWorkload workload, Problem effect) {
            this.workload = workload;
            this.effect = effect;
        }

        void strike(SimCluster cluster) {
            switch (this) {
                case ALL_DISKS_HANG -> cluster.machines().forEach(SimMachine::stickDisk);
                case STORE_REFUSES -> {
                    runUntil(cluster, UPLOADS_MS_MAX, () -> hasRecordsOnlyInTheStore(cluster));
                    cluster.tiering().orElseThrow().refuseAllCalls();
                    cluster.rereadWithoutPauses();
                }
                case COORDINATOR_LEFT_ALONE ->
                    killAllButTheLeader(
                            cluster,
                            cluster.transactions().orElseThrow().partitions().getFirst());
                case QUEUE_LEFT_ALONE ->
                    killAllButTheLeader(cluster, cluster.userPartitions().getFirst());
            }
        }

        private static boolean hasRecordsOnlyInTheStore(SimCluster cluster) {
            return cluster.userPartitions().stream()
                    .anyMatch(partition -> cluster.machines().stream()
                            .flatMap(machine -> machine.process().member().registry().find(partition).stream())
                            .allMatch(replica -> replica.log().logStartOffset() > 0));
        }

        private static void killAllButTheLeader(SimCluster cluster, PartitionId partition) {
            int leader = cluster.partitionImage(partition).orElseThrow().leader();
            cluster.machines().stream()
                    .filter(machine -> machine.id() != leader)
                    .forEach(SimMachine::crash);
        }
    }

    /** Mistakes in what the brokers report. */
    enum FindingMistake {
        /** Only the causes that the metadata show are reported, and the store's failure is not among them. */
        FAILING_REQUESTS_NOT_OBSERVED,
        /** A broker reports that reads fail, but not in which partition. */
        PLACE_NOT_NAMED;

        DescribeHealthResponse distort(DescribeHealthResponse snapshot) {
            DescribeHealthResponse.Builder distorted = snapshot.toBuilder();
            switch (this) {
                case FAILING_REQUESTS_NOT_OBSERVED -> distorted.clearObservations();
                case PLACE_NOT_NAMED -> distorted.getObservationsBuilderList().forEach(one -> one.clearTopic());
            }
            return distorted.build();
        }
    }

    /** With some seeds no client needs what has failed, so a few are tried. */
    @ParameterizedTest
    @EnumSource(names = {"ALL_DISKS_HANG", "STORE_REFUSES"})
    @Tag("seeded")
    void anOutageIsNamedByItsEffect(Outage outage) {
        boolean isNamed = TestSeeds.atLeast(SEEDS_MAX).stream()
                .anyMatch(seed -> run(outage, seed, UnaryOperator.identity()).contains(outage.effect));

        assertThat(isNamed).as("a run names " + outage.effect).isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            names = {"ALL_DISKS_HANG", "STORE_REFUSES"},
            mode = EnumSource.Mode.EXCLUDE)
    @Tag("seeded")
    void aCoordinatorsOutageIsNamedByItsEffect(Outage outage) {
        anOutageIsNamedByItsEffect(outage);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("seeded")
    @Tag("long")
    void anOutageIsNamedWhileItLasts(Outage outage) {
        TestSeeds.of(TestSize.of(1, 4)).stream()
                .forEach(seed -> assertThatCode(() -> run(outage, seed, UnaryOperator.identity()))
                        .as("seed " + seed)
                        .doesNotThrowAnyException());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aDeliberateMistakeIsFound(FindingMistake mistake) {
        PlantedMistakes.assertFound(
                mistake, Invariant.UNSERVED_IS_NAMED, 20, seed -> run(Outage.STORE_REFUSES, seed, mistake::distort));
    }

    /** Returns the kinds of the problems at the end of the outage. */
    private static Set<Problem> run(Outage outage, long seed, UnaryOperator<DescribeHealthResponse> mistake) {
        SimCluster cluster = SimCluster.withSafeDefaults(seed, outage.workload);
        SimWorld world = cluster.world();
        Set<Problem> kinds = EnumSet.noneOf(Problem.class);
        cluster.unserved().distort(mistake);
        cluster.run(() -> {
            cluster.steadyClients();
            world.runUntil(world.nowMs() + WORK_MS);
            cluster.unserved().requireHealth();
            outage.strike(cluster);
            world.runUntil(world.nowMs() + OUTAGE_MS);
            cluster.unserved().findings().problems().stream().map(Finding::kind).forEach(kinds::add);
            cluster.heal();
            runUntil(
                    cluster,
                    RECOVERY_MS,
                    () -> cluster.unserved().findings().problems().isEmpty());
            cluster.unserved().requireHealth();
        });
        return kinds;
    }

    /** Returns as soon as the condition holds, and otherwise after {@code msMax}. */
    private static void runUntil(SimCluster cluster, long msMax, BooleanSupplier condition) {
        SimWorld world = cluster.world();
        long endMs = world.nowMs() + msMax;
        while (world.nowMs() < endMs && !condition.getAsBoolean()) {
            world.runUntil(world.nowMs() + STEP_MS);
        }
    }
}
