package io.lograft.broker.sim.slip;

import io.lograft.broker.sim.SimMachine;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.TracedLog;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One run of the rule that a slip which is taken back costs nothing. An operator stops one broker or all of them under
 * load, in any way, makes the slip, and starts them. Time passes, in which unclaimed logs expire, and brokers may crash.
 * The files of each partition that has got no leader are then compared with those before the start.
 * Once the slip is taken back, all replicas must return without an operator, with every acknowledged record.
 */
final class SlipRun {
    private static final long LIMIT_MS = 120_000;
    private static final List<FlushMode> MODES = List.of(FlushMode.COMMIT, FlushMode.OS, FlushMode.QUORUM);

    private enum Stop {
        CLEAN,
        KILL,
        POWER_CUT
    }

    private final SimWorld world;
    private final Slip slip;
    private final SlipCluster cluster;
    private final FlushMode mode;

    /** The brokers that are stopped for the slip, and for taking it back. */
    private List<SimMachine> stopped = List.of();

    SlipRun(long seed, Slip slip) {
        this.world = new SimWorld(new SplittableRandom(seed + slip.name().hashCode()).nextLong(), TestSeeds.isReplay());
        this.slip = slip;
        cluster = new SlipCluster(world);
        mode = cluster.anyOf(MODES);
    }

    /** Makes the slip, and takes it back. */
    void run() {
        traced(() -> {
            List<SlipOperator> operators = makeSlip();
            if (!slip.mayStay() || world.chance(0.6)) {
                takeBack(operators);
            }
            awaitRest();
            cluster.requireRecordsInAllReplicas();
        });
    }

    /** The operator gives up on the missing logs before taking the slip back. Their records must stay on the disks. */
    void runWithUncleanElections() {
        traced(() -> {
            List<SlipOperator> operators = makeSlip();
            cluster.stopWriting();
            cluster.electUncleanly();
            pass(3_000);
            takeBack(operators);
            awaitRest();
            cluster.requireRecordsOnSomeDisk();
        });
    }

    String lastEvents() {
        return world.lastEvents();
    }

    private interface Story {
        void run() throws IOException;
    }

    private void traced(Story story) {
        TracedLog.during(world, () -> {
            try {
                story.run();
                return world.digest();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
    }

    /** Returns the operators of the brokers with the slip. */
    private List<SlipOperator> makeSlip() throws IOException {
        cluster.begin(mode);
        awaitWhole();
        pass(world.between(1_000, 7_000));
        PartitionId partition = cluster.anyOf(cluster.partitions());
        String name = SlipCluster.nameOf(partition);
        List<SimMachine> slipping = slip != Slip.EXCHANGED_FOLDERS && slip != Slip.OLD_METADATA && world.chance(0.7)
                ? machines()
                : List.of(cluster.machines()
                        .machine(cluster.anyOf(cluster.image(partition).replicaIds())
                                .value()));
        List<SlipOperator> operators = slipping.stream()
                .map(machine -> new SlipOperator(cluster, machine))
                .toList();
        if (slip == Slip.OLD_COPY || slip == Slip.OLD_FOLDER) {
            stop(slipping, Stop.CLEAN);
            operators.forEach(operator -> operator.copyDirectoryOf(name));
            start();
            awaitWhole();
            pass(2_000);
        }
        stopped = slip.spansBrokers() ? machines() : slipping;
        stop(stopped, anyStop());
        for (SlipOperator operator : operators) {
            operator.make(slip, name);
        }
        FilesBeforeStart files = new FilesBeforeStart(machines());
        Set<String> written = cluster.written();
        cluster.slipMade();
        start();
        pass(world.between(8_000, 15_000));
        if (!slip.writesElsewhere() && world.chance(0.4)) {
            crashAny();
            pass(world.between(0, 8_000));
        }
        files.requireKept(
                id -> cluster.partitions().contains(id) && !cluster.wasLedSinceSlip(id), cluster.acknowledgedValues());
        if (slip == Slip.OLD_METADATA) {
            files.requireSameLogs(written);
        }
        return operators;
    }

    private void takeBack(List<SlipOperator> operators) throws IOException {
        stop(stopped, slip.writesElsewhere() ? Stop.KILL : anyStop());
        // One operator may have moved a folder that another has put there.
        for (SlipOperator operator : operators.reversed()) {
            operator.takeBack();
        }
        start();
        if (!slip.writesElsewhere() && world.chance(0.3)) {
            pass(world.between(0, 3_500));
            crashAny();
        }
    }

    /** A power cut may take acknowledged records of {@code flush.mode=os}. */
    private Stop anyStop() {
        return cluster.anyOf(mode == FlushMode.OS ? List.of(Stop.CLEAN, Stop.KILL) : List.of(Stop.values()));
    }

    private void stop(List<SimMachine> some, Stop how) {
        world.trace(
                () -> "STOP " + how + " of " + some.stream().map(SimMachine::id).toList());
        for (SimMachine machine : some) {
            machine.keepStopped();
            switch (how) {
                case CLEAN -> {
                    Optional.ofNullable(machine.process()).ifPresent(process -> process.stop(1_000));
                    cluster.machines().await("a clean stop", () -> !machine.isRunning());
                }
                case KILL -> machine.crash();
                case POWER_CUT -> machine.losePower();
            }
        }
    }

    private void start() {
        machines().forEach(machine -> world.after(world.between(0, 3_000), machine::allowStart));
    }

    private void crashAny() {
        SimMachine machine = cluster.anyOf(machines());
        machine.crash();
        world.after(world.between(0, 1_000), machine::start);
    }

    private void awaitRest() {
        pass(5_000);
        awaitWhole();
        cluster.stopWriting();
        // Whatever the brokers have set aside expires meanwhile.
        pass(8_000);
        awaitWhole();
    }

    private void awaitWhole() {
        long limitMs = world.nowMs() + LIMIT_MS;
        for (Optional<String> flaw = cluster.flaw(); flaw.isPresent(); flaw = cluster.flaw()) {
            if (world.nowMs() > limitMs) {
                throw Invariant.SLIP_COSTS_NOTHING.broken(flaw.get());
            }
            pass(500);
        }
    }

    private List<SimMachine> machines() {
        return cluster.machines().machines();
    }

    private void pass(long ms) {
        world.runUntil(world.nowMs() + ms);
    }
}
