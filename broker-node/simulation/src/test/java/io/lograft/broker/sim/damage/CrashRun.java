package io.lograft.broker.sim.damage;

import static io.lograft.broker.sim.damage.HealingWait.unless;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.sim.SimMachine;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.SimWorkload;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.TracedLog;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.model.FlushMode;
import io.lograft.testing.TestSeeds;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * One run of the rule that a crash of any brokers, together with any fault of one disk, loses no acknowledged record and
 * needs no operator. Each round strikes at a random moment under load, and then lets the cluster heal. At the end, all
 * brokers crash and one never returns.
 */
final class CrashRun {
    private static final int ROUNDS = 4;
    private static final List<FlushMode> MODES = List.of(FlushMode.COMMIT, FlushMode.OS, FlushMode.QUORUM);

    private final SimWorld world;
    private final FlushMode mode;
    private final ElectionMistake mistake;
    private final DamagedCluster cluster;
    private final Writers writers;
    private final CheckedReader reader;
    private final HealingWait healing;

    CrashRun(long seed, SimWorkload workload, ElectionMistake mistake) {
        this.world =
                new SimWorld(new SplittableRandom(seed + workload.name().hashCode()).nextLong(), TestSeeds.isReplay());
        this.mode = MODES.get(Math.floorMod(seed, MODES.size()));
        this.mistake = mistake;
        cluster = new DamagedCluster(world, workload, DamageMistake.NONE);
        writers = new Writers(cluster, workload);
        reader = new CheckedReader(cluster);
        healing = new HealingWait(cluster, writers, reader);
    }

    /** Returns the digest of the run. Throws a {@code SimulationFailure} if a check fails. */
    long run() {
        return TracedLog.during(world, () -> {
            runThrough();
            return world.digest();
        });
    }

    /** Lets brokers run out of file descriptors instead. That must end no process, and lose no replica. */
    void runWithShortages() {
        TracedLog.during(world, () -> {
            begin();
            for (int round = 0; round < ROUNDS; round++) {
                writers.resume();
                cluster.pass(world.between(500, 2_000));
                List<SimProcess> processes = cluster.machines().machines().stream()
                        .map(SimMachine::process)
                        .toList();
                List<ObservedDisk> lacking = cluster.disks().stream()
                        .filter(disk -> world.chance(0.5))
                        .toList();
                lacking.forEach(disk -> disk.files().lackDescriptors(true));
                cluster.pass(world.between(100, 15_000));
                lacking.forEach(disk -> disk.files().lackDescriptors(false));
                healing.awaitWhole();
                cluster.pass(1_000);
                healing.verifyAtRest();
                assertThat(processes).allMatch(SimProcess::isAlive);
            }
            return world.digest();
        });
    }

    String lastEvents() {
        return world.lastEvents();
    }

    private void begin() {
        if (world.chance(0.5)) {
            // A journal mends the newest batches, but has only the small ones.
            cluster.machines().turnOffJournals();
        }
        cluster.begin();
        cluster.machines()
                .await(
                        "the flush mode",
                        () -> cluster.machines().alterTopic(Map.of("flush.mode", DurabilityDefaults.text(mode))));
        mistake.plantIn(cluster);
        reader.poll();
    }

    private void runThrough() {
        begin();
        for (int round = 0; round < ROUNDS; round++) {
            writers.resume();
            cluster.pass(2_000);
            strike();
            healing.awaitWhole();
            cluster.pass(1_000);
            healing.verifyAtRest();
        }
        loseMachine();
    }

    private void strike() {
        DiskFaultInjector fault = new DiskFaultInjector(cluster, cluster.anyOf(cluster.replicaDisks()));
        for (int count = world.between(0, 3); count > 0; count--) {
            disturb(cluster.anyOf(cluster.disks()).machine());
            cluster.pass(world.between(0, 2_000));
        }
        boolean hitsAll = world.chance(0.7);
        List<SimMachine> crashing = cluster.machines().machines().stream()
                .filter(machine -> hitsAll || world.chance(0.5))
                .toList();
        int spreadMs = world.chance(0.6) ? 0 : 700;
        for (SimMachine machine : crashing) {
            crash(machine);
            cluster.pass(world.between(0, spreadMs));
        }
        fault.strike();
        for (ObservedDisk disk : cluster.disks()) {
            disk.machine().healDisk();
            world.after(world.between(0, 5_000), disk.machine()::start);
        }
        // Brokers crash again while they recover, report and catch up.
        for (int count = world.between(0, 2); count > 0; count--) {
            cluster.pass(world.between(0, 3_000));
            SimMachine machine = cluster.anyOf(cluster.disks()).machine();
            crash(machine);
            world.after(world.between(0, 1_000), machine::start);
        }
        cluster.pass(6_000);
        fault.replaceUnusableDisk(this::awaitWrites);
        // Damage that a running broker has not met yet shows at its next start.
        fault.restartBroker();
    }

    /** Leaves elections, a smaller ISR or unflushed records behind. */
    private void disturb(SimMachine machine) {
        switch (world.between(0, 3)) {
            case 0 -> machine.slowDiskEvenly(world.between(50, 3_000));
            case 1 -> {
                if (machine.isRunning()) {
                    machine.process().pauseUntil(world.nowMs() + world.between(100, 5_000));
                }
            }
            case 2 -> {
                if (machine.isRunning()) {
                    machine.process().stop(200);
                }
            }
            default -> {
                crash(machine);
                world.after(world.between(0, 1_000), machine::start);
            }
        }
    }

    private void crash(SimMachine machine) {
        if (mode == FlushMode.OS || world.chance(0.5)) {
            machine.crash();
        } else {
            machine.losePower();
        }
    }

    /** With QUORUM, the two replicas that return from a power cut suffice only after the controller's wait. */
    private void loseMachine() {
        writers.resume();
        cluster.pass(world.between(500, 2_000));
        List<SimMachine> machines = cluster.machines().machines();
        SimMachine lost = cluster.anyOf(cluster.replicaDisks()).machine();
        machines.forEach(this::crash);
        machines.stream().filter(machine -> !machine.equals(lost)).forEach(SimMachine::start);
        awaitWrites();
    }

    private void awaitWrites() {
        int wanted = writers.acknowledgedCount() + 5;
        healing.await(
                Invariant.LOSS_STOPS_NOTHING,
                () -> unless(
                        writers.acknowledgedCount() >= wanted,
                        "writes have stopped: " + cluster.image(DamagedCluster.EVENTS)));
    }
}
