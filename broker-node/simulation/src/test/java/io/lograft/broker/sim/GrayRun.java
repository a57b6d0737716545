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
import java.util.regex.Pattern;

/**
 * A run with a lasting fault that kills no process. Beside the usual checks of safety, it checks that the clients go on
 * while the fault lasts. The seed draws the cluster, the victim, and whether the clients use transactions.
 */
final class GrayRun {
    private static final long STEP_MS = 100;
    private static final int SLOW_FSYNC_MS = 1_000;

    /** A commit takes two such steps or more. */
    private static final int SLOW_STEP_MS = 500;

    /** Less than one slow fsync, and enough for a change of the leader. */
    private static final long WAIT_MS_MAX = 900;

    /** Producers also abort, die and fence each other, so a healthy id pauses for seconds too. */
    private static final long TRANSACTION_PAUSE_MS_MAX = 12_000;

    /** What goes wrong, after which time the clients must no longer notice it, and what the verdicts may say. */
    enum Ailment {
        SLOW_DISK(15_000, 1, "an fsync .* takes"),
        STUTTERING_DISK(15_000, 1, "(an fsync|a file operation) .* takes"),
        SLOW_WRITES(15_000, 1, "a write .* takes"),
        SLOW_LINKS(15_000, 1, "its link .* is slow"),
        PAUSES(15_000, 1, "its process pauses"),
        SHORT_OF_CPU(15_000, 1, "too little CPU time"),
        ENDLESS_TASK(40_000, 1, "finishes no task"),
        HUNG_FSYNCS(8_000, 1, "hangs"),
        HUNG_WRITES(10_000, 1, "hangs|is blocked"),
        SECOND_HUNG_DISK(20_000, 2, "hangs|is blocked"),
        TWO_HUNG_DISKS(20_000, 2, "hangs"),
        FLAPPING_DISK(45_000, 3, "hangs"),
        ONE_WAY_LINK(15_000, 1, "is broken"),
        ALL_DISKS_SLOW,
        ALL_DISKS_HUNG(0, 0, "hangs"),
        ALL_SHORT_OF_CPU,
        /** One broker is saturated by more work than the others have. */
        SKEWED_LOAD,
        /** A thread is busy with one task for seconds, as when it loads classes on an overloaded machine. */
        LONG_TASK,
        NONE;

        private final long boundMs;
        private final int exclusionsMax;
        private final String cause;

        /** It deserves no verdict. */
        Ailment() {
            this(0, 0, "no verdict");
        }

        Ailment(long boundMs, int exclusionsMax, String cause) {
            this.boundMs = boundMs;
            this.exclusionsMax = exclusionsMax;
            this.cause = cause;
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
        if (ailment.exclusionsMax == 2) {
            cluster.allowSingleReplica();
        }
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
            case STUTTERING_DISK -> repeat(victim::stickDisk, 2_500, victim::healDisk, 4_000);
            case FLAPPING_DISK -> repeat(victim::stickDisk, 6_000, victim::healDisk, 10_000);
            case SLOW_WRITES -> victim.slowWrites(SLOW_STEP_MS);
            case SLOW_LINKS -> cluster.network().slowLinksOf(victim.id(), SLOW_STEP_MS);
            case PAUSES ->
                repeat(
                        () -> victim.process().pauseUntil(Long.MAX_VALUE),
                        1_500,
                        () -> victim.process().pauseUntil(0),
                        2_500);
            case SHORT_OF_CPU -> victim.cpu().starve(2 * SLOW_STEP_MS, SimCpu.USUAL_PERCENT / 2);
            case ENDLESS_TASK -> victim.cpu().hold();
            case SECOND_HUNG_DISK -> {
                victim.stickDisk();
                world.after(10_000, () -> leaderOrPeerOf(victim).stickWrites());
            }
            case TWO_HUNG_DISKS -> List.of(victim, leaderOrPeerOf(victim)).forEach(SimMachine::stickDisk);
            case ONE_WAY_LINK -> cluster.network().cut(victim.id(), victim.id() % cluster.size() + 1);
            case ALL_DISKS_SLOW ->
                cluster.machines().forEach(machine -> machine.slowDiskEvenly(world.between(150, 400)));
            case ALL_DISKS_HUNG -> cluster.machines().forEach(SimMachine::stickDisk);
            case ALL_SHORT_OF_CPU ->
                cluster.machines()
                        .forEach(machine -> machine.cpu().starve(world.between(20, 800), SimCpu.USUAL_PERCENT));
            case SKEWED_LOAD -> victim.cpu().starve(SLOW_STEP_MS, 100);
            case LONG_TASK -> {
                victim.cpu().hold();
                world.after(world.between(4_000, 10_000), victim.cpu()::heal);
            }
            case NONE -> {}
        }
    }

    /** Returns the leader of the first partition, or the next broker if that is {@code victim}. */
    private SimMachine leaderOrPeerOf(SimMachine victim) {
        int leader = cluster.partitionImage(cluster.userPartitions().getFirst())
                .orElseThrow()
                .leader();
        return cluster.machine(leader == victim.id() ? leader % cluster.size() + 1 : leader);
    }

    private void repeat(Runnable begin, long lastsMs, Runnable end, long periodMs) {
        if (!isOver) {
            begin.run();
            world.after(lastsMs, end);
            world.after(periodMs, () -> repeat(begin, lastsMs, end, periodMs));
        }
    }

    private void pass(long ms, Runnable check) {
        for (long endMs = world.nowMs() + ms; world.nowMs() < endMs; ) {
            world.runUntil(world.nowMs() + STEP_MS);
            countExclusions();
            checkCauses();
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
        if (exclusions > ailment.exclusionsMax) {
            throw Invariant.FEW_MOVES.broken(exclusions + " exclusions" + situation());
        }
    }

    private void checkCauses() {
        if (!verdicts().stream().allMatch(Pattern.compile(ailment.cause).asPredicate())) {
            throw Invariant.RIGHT_CAUSE.broken("expected: " + ailment.cause + situation());
        }
    }

    private void checkProgress(long fromMs) {
        if (ailment.exclusionsMax == 0) {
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
