package io.lograft.broker.sim;

import io.lograft.broker.sim.transaction.SimTransactions;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.model.BrokerId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A run with one lasting fault that kills no process. Beside the usual checks of safety, it checks that the clients go on
 * while the fault lasts. The seed draws the cluster, the victim, and whether the clients use transactions.
 */
final class GrayRun {
    private static final long STEP_MS = 100;
    private static final int SLOW_FSYNC_MS = 1_000;

    /** Less than one slow fsync, and enough for a change of the leader. */
    private static final long WAIT_MS_MAX = 900;

    /** Producers also abort, die and fence each other, so a healthy id pauses for seconds too. */
    private static final long TRANSACTION_PAUSE_MS_MAX = 12_000;

    /** What goes wrong, and after which time the clients must no longer notice it. */
    enum Ailment {
        SLOW_DISK(15_000),
        HUNG_FSYNCS(8_000),
        HUNG_WRITES(10_000),
        FLAPPING_DISK(45_000),
        ONE_WAY_LINK(15_000),
        ALL_DISKS_SLOW(0),
        ALL_DISKS_HUNG(0);

        private final long boundMs;

        Ailment(long boundMs) {
            this.boundMs = boundMs;
        }

        boolean isShared() {
            return this == ALL_DISKS_SLOW || this == ALL_DISKS_HUNG;
        }
    }

    private final Ailment ailment;
    private final SimCluster cluster;
    private final SimWorld world;
    private final Set<BrokerId> excluded = new HashSet<>();
    private int exclusions;
    private boolean isOver;

    GrayRun(Ailment ailment, long seed, UnaryOperator<MetadataCommand> mistake) {
        this.ailment = ailment;
        cluster = SimCluster.withSafeDefaults(seed, seed % 2 == 0 ? SimWorkload.PLAIN : SimWorkload.TRANSACTIONS);
        world = cluster.world();
        cluster.quorum().distort(mistake);
    }

    void run() {
        cluster.run(() -> {
            cluster.steadyClients();
            pass(world.between(5_000, 6_000), () -> {});
            strike(cluster.machine(world.between(1, cluster.size())));
            pass(ailment.boundMs, () -> {});
            long fromMs = world.nowMs();
            pass(TRANSACTION_PAUSE_MS_MAX + 2_000, () -> checkProgress(fromMs));
            isOver = true;
            cluster.heal();
            awaitTheEndOfVerdicts();
        });
    }

    private void strike(SimMachine victim) {
        switch (ailment) {
            case SLOW_DISK -> victim.slowDiskEvenly(SLOW_FSYNC_MS);
            case HUNG_FSYNCS -> victim.stickDisk();
            case HUNG_WRITES -> victim.stickWrites();
            case FLAPPING_DISK -> flap(victim);
            case ONE_WAY_LINK -> cluster.network().cut(victim.id(), victim.id() % cluster.size() + 1);
            case ALL_DISKS_SLOW ->
                cluster.machines().forEach(machine -> machine.slowDiskEvenly(world.between(150, 400)));
            case ALL_DISKS_HUNG -> cluster.machines().forEach(SimMachine::stickDisk);
        }
    }

    private void flap(SimMachine victim) {
        if (!isOver) {
            victim.stickDisk();
            world.after(6_000, victim::healDisk);
            world.after(10_000, () -> flap(victim));
        }
    }

    private void pass(long ms, Runnable check) {
        for (long endMs = world.nowMs() + ms; world.nowMs() < endMs; ) {
            world.runUntil(world.nowMs() + STEP_MS);
            countExclusions();
            check.run();
        }
    }

    private void countExclusions() {
        for (BrokerImage broker : cluster.quorum().image().brokers().values()) {
            if (broker.healing().verdicts().stream()
                    .noneMatch(verdict -> verdict.stage().isEnforced())) {
                excluded.remove(broker.id());
            } else if (excluded.add(broker.id())) {
                exclusions++;
            }
        }
        if (exclusions > (ailment.isShared() ? 0 : ailment == Ailment.FLAPPING_DISK ? 3 : 1)) {
            throw Invariant.FEW_MOVES.broken(exclusions + " exclusions" + situation());
        }
    }

    private void checkProgress(long fromMs) {
        if (ailment.isShared()) {
            return;
        }
        if (cluster.longestWaitMs() > WAIT_MS_MAX) {
            throw Invariant.PROGRESS.broken("a write has waited " + cluster.longestWaitMs() + " ms" + situation());
        }
        long pauseMs =
                cluster.transactions().map(SimTransactions::longestPauseMs).orElse(0L);
        if (Math.min(pauseMs, world.nowMs() - fromMs) > TRANSACTION_PAUSE_MS_MAX) {
            throw Invariant.PROGRESS.broken("an id has not committed for " + pauseMs + " ms" + situation());
        }
    }

    private void awaitTheEndOfVerdicts() {
        long limitMs = world.nowMs() + 40_000;
        while (!verdicts().isEmpty()) {
            pass(STEP_MS, () -> {});
            if (world.nowMs() > limitMs) {
                throw Invariant.VERDICTS_END.broken("the fault is over" + situation());
            }
        }
    }

    private List<String> verdicts() {
        return cluster.quorum().image().brokers().values().stream()
                .flatMap(broker -> broker.verdicts().stream().map(verdict -> verdict.describe(broker.id())))
                .toList();
    }

    private String situation() {
        return " at " + world.nowMs() + " ms of " + ailment + " with " + cluster.size() + " brokers; the verdicts are "
                + verdicts() + "\n" + world.lastEvents();
    }
}
