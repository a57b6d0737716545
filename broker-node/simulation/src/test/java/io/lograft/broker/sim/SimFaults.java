package io.lograft.broker.sim;

import io.lograft.broker.host.LockedLogDirectory;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What goes wrong, drawn from the seed: the mix, and when and to whom. */
final class SimFaults {
    private enum Fault {
        CRASH,
        POWER_CUT_OF_ALL,
        POWER_CUT,
        POWER_CUT_IN_AN_OPERATION,
        WIPE,
        FLIPPED_BIT,
        OLD_COPY,
        DISK_FULL,
        DISK_FAILS,
        SLOW_FSYNC,
        STUCK_FSYNC,
        CLOCK_JUMP,
        PAUSE,
        CUT_ONE_WAY,
        CUT_BOTH_WAYS,
        ISOLATE,
        CUT_FROM_CONTROLLER,
        HEAL_NETWORK,
        BREAK_STREAM,
        BREAK_SESSION,
        SLOW_SESSIONS,
        SLOW_QUORUM,
        CHANGE_CONTROLLER,
        CRASH_CONTROLLER,
        DRAIN,
        TOPIC_ANEW,
        DAMAGE_IS_READ,
        DELETE_RECORDS,
        /** Not drawn: part of every mix of the runs that change settings. */
        CHANGE_SETTINGS,
        /** Not drawn: part of every mix of the runs with {@code flush.mode=quorum}. */
        CRASHES_WITH_A_SLOW_DISK
    }

    private static final int TOPICS_MAX = 4;
    private static final List<Fault> NOT_DRAWN = List.of(Fault.CHANGE_SETTINGS, Fault.CRASHES_WITH_A_SLOW_DISK);
    private static final List<Fault> NEED_WATCHED_REPLICAS =
            List.of(Fault.FLIPPED_BIT, Fault.DAMAGE_IS_READ, Fault.DELETE_RECORDS, Fault.TOPIC_ANEW);

    private final SimCluster cluster;
    private final SimWorld world;
    private final long endMs;
    private final int pauseMaxMs;
    private final List<Fault> mix = new ArrayList<>();
    private int topics = 1;

    SimFaults(SimCluster cluster, long endMs) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.endMs = endMs;
        // A transaction or a queue needs several partitions at once, so at the usual rate of faults little would end.
        this.pauseMaxMs = world.between(100, 1_500) * (cluster.workload().hasCoordinators() ? 3 : 1);
        for (Fault fault : Fault.values()) {
            if (!NOT_DRAWN.contains(fault) && world.chance(0.5) && isOfThisRun(fault)) {
                for (int weight = world.between(1, 4); weight > 0; weight--) {
                    mix.add(fault);
                }
            }
        }
    }

    /** Together with lost tails the loss of a disk would leave the choice of a leader to an operator. */
    private boolean isOfThisRun(Fault fault) {
        if (cluster.tenant().isPresent() && NEED_WATCHED_REPLICAS.contains(fault)) {
            return false;
        }
        return switch (fault) {
            case WIPE, FLIPPED_BIT, DAMAGE_IS_READ -> !cluster.losesTails();
            case OLD_COPY -> !cluster.losesTails() && !hasSeveralDisks();
            default -> true;
        };
    }

    /** The faults that a rare mistake needs are frequent in its runs, so that few seeds find it. */
    private static List<Fault> revealing(Mutation mutation) {
        List<Fault> needed = switch (mutation) {
            case REGISTRATION_RECORDED_TOO_EARLY -> List.of(Fault.OLD_COPY, Fault.CRASH, Fault.SLOW_QUORUM);
            case DEAD_LETTER_SEQUENCES_NOT_CHECKED -> List.of(Fault.CRASH);
            case FSYNC_SKIPPED -> List.of(Fault.POWER_CUT);
            case FAILED_APPEND_IGNORED -> List.of(Fault.DISK_FULL);
            case COMMIT_SAID_TOO_EARLY -> List.of(Fault.CHANGE_SETTINGS, Fault.SLOW_FSYNC, Fault.POWER_CUT_OF_ALL);
            case BUFFERED_TAILS_NOT_TOLD -> List.of(Fault.CRASHES_WITH_A_SLOW_DISK);
            case LOSSES_SENT_ONCE -> List.of(Fault.WIPE, Fault.CHANGE_CONTROLLER, Fault.SLOW_QUORUM);
            case LOST_REPLICAS_NOT_TOLD -> List.of(Fault.WIPE, Fault.CRASH);
            case OLD_COPY_NOT_NOTICED -> List.of(Fault.OLD_COPY, Fault.CRASH);
            case DAMAGE_NOT_TOLD, REPLACED_WITHIN_A_REGISTRATION -> List.of(Fault.DAMAGE_IS_READ);
            case LOG_START_NOT_RECORDED -> List.of(Fault.DELETE_RECORDS, Fault.CRASH);
            case EXPIRED_TOMBSTONES_FORGOTTEN -> List.of(Fault.PAUSE);
            case DECISIONS_NOT_AWAITED, QUEUE_STATE_NOT_AWAITED -> List.of(Fault.POWER_CUT, Fault.ISOLATE);
            case ORPHANS_NOT_ENDED, UNCLEAN_LEADER_IGNORES_THE_BUCKET -> List.of(Fault.POWER_CUT_OF_ALL);
            case TOPIC_ID_NOT_CHECKED -> List.of(Fault.TOPIC_ANEW);
            default -> List.of();
        };
        return needed.stream()
                .flatMap(fault -> Collections.nCopies(15, fault).stream())
                .toList();
    }

    private boolean hasSeveralDisks() {
        return cluster.machine(1).storage().disks().size() > 1;
    }

    /** An operator moves replicas between the disks of their brokers, while the faults go on. */
    private void moveReplicas() {
        if (world.nowMs() >= endMs) {
            return;
        }
        SimProcess process = cluster.process(world.between(1, cluster.size()));
        if (process != null && !cluster.partitions().isEmpty()) {
            List<LockedLogDirectory> directories = process.storages().opened();
            DirectoryId target =
                    directories.get(world.between(0, directories.size() - 1)).directoryId();
            process.member().moves().move(cluster.topicPartition(anyPartition()), target.toString());
        }
        world.after(world.between(20, 2 * pauseMaxMs), this::moveReplicas);
    }

    void begin() {
        if (hasSeveralDisks()) {
            moveReplicas();
        }
        mix.addAll(revealing(cluster.mutation()));
        if (cluster.losesTails()) {
            mix.addAll(List.of(Fault.POWER_CUT_OF_ALL, Fault.POWER_CUT));
        }
        if (cluster.usesQuorum()) {
            mix.addAll(Collections.nCopies(1 + mix.size() / 4, Fault.CRASHES_WITH_A_SLOW_DISK));
        }
        if (cluster.changesSettings()) {
            mix.addAll(List.of(Fault.CHANGE_SETTINGS, Fault.CHANGE_SETTINGS, Fault.CHANGE_SETTINGS));
        }
        world.trace(() -> "FAULTS " + mix);
        if (!mix.isEmpty()) {
            world.after(world.between(500, 2_000), this::next);
        }
    }

    private void next() {
        if (world.nowMs() >= endMs) {
            return;
        }
        Fault fault = mix.get(world.between(0, mix.size() - 1));
        SimMachine machine = cluster.machine(world.between(1, cluster.size()));
        world.trace(() -> "FAULT " + fault + " at broker " + machine.id());
        cluster.cures().faultInjected();
        try {
            strike(fault, machine);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        // The commit mode QUORUM needs all replicas in sync, which takes some quiet time.
        int quietMs = cluster.usesQuorum() && world.chance(0.25) ? world.between(3_000, 9_000) : 0;
        world.after(quietMs + world.between(20, pauseMaxMs), this::next);
    }

    private void strike(Fault fault, SimMachine machine) throws IOException {
        switch (fault) {
            case CRASH, POWER_CUT_OF_ALL, POWER_CUT, POWER_CUT_IN_AN_OPERATION, PAUSE, DRAIN, CRASH_CONTROLLER ->
                strikeProcess(fault, machine);
            case WIPE,
                    FLIPPED_BIT,
                    DAMAGE_IS_READ,
                    OLD_COPY,
                    DISK_FULL,
                    DISK_FAILS,
                    SLOW_FSYNC,
                    STUCK_FSYNC,
                    CLOCK_JUMP -> strikeDisk(fault, machine);
            case CUT_ONE_WAY, CUT_BOTH_WAYS, ISOLATE, CUT_FROM_CONTROLLER, HEAL_NETWORK, BREAK_STREAM ->
                strikeNetwork(fault, machine);
            case CRASHES_WITH_A_SLOW_DISK -> {
                machine.slowDiskEvenly(world.between(300, 3_000));
                world.after(world.between(100, 1_500), () -> crashInTurns(machine));
            }
            case BREAK_SESSION -> {
                if (machine.isRunning()) {
                    machine.process().breakSession();
                }
            }
            case SLOW_SESSIONS -> cluster.network().delaySessions(world.between(20, 2_000));
            case SLOW_QUORUM -> cluster.quorum().slow(world.nowMs() + world.between(500, 5_000));
            case DELETE_RECORDS -> deleteRecords(machine);
            case CHANGE_SETTINGS -> cluster.changeSetting();
            case CHANGE_CONTROLLER -> cluster.quorum().depose();
            case TOPIC_ANEW -> {
                if (topics < TOPICS_MAX && world.chance(0.3)) {
                    topics++;
                    cluster.makeTopicAnew();
                }
            }
        }
    }

    /** Somebody deletes records at one who may lead. */
    private void deleteRecords(SimMachine machine) {
        if (cluster.partitions().isEmpty()) {
            return;
        }
        PartitionId partition = anyPartition();
        if (cluster.isOfCoordinators(partition)) {
            return;
        }
        int leader =
                cluster.partitionImage(partition).map(PartitionImage::leader).orElse(-1);
        SimProcess process = world.chance(0.9) ? cluster.process(leader) : machine.process();
        ReplicaWatch replica = process == null ? null : process.replica(partition);
        if (replica != null) {
            long end = cluster.checker().committedEnd(partition);
            long before = world.chance(0.2) ? -1 : world.between(0, (int) end + 3);
            replica.runtime().deleteRecords(before, 5_000, done -> {
                if (done.code() == ErrorCode.NONE) {
                    int epoch = replica.core().configuration().orElseThrow().leaderEpoch();
                    cluster.checker().deleted(partition, epoch, Math.max(before, 0));
                    cluster.tierOf(partition).ifPresent(tier -> tier.deletionConfirmed(partition, before));
                }
            });
            // The loop has just taken the request, and with it the high watermark that -1 stands for.
            cluster.tierOf(partition)
                    .ifPresent(tier -> replica.runtime()
                            .loop()
                            .execute(() -> tier.deletionAsked(
                                    partition, before < 0 ? replica.core().highWatermark() : before)));
        }
    }

    // ---- processes

    private void strikeProcess(Fault fault, SimMachine machine) {
        switch (fault) {
            case CRASH -> {
                machine.crash();
                cluster.restartLater(machine);
            }
            case CRASH_CONTROLLER ->
                cluster.quorum()
                        .controller()
                        .filter(SimProcess::isAlive)
                        .ifPresent(controller -> strikeProcess(Fault.CRASH, controller.machine()));
            case POWER_CUT_OF_ALL -> {
                if (cluster.mayLosePower()) {
                    cluster.machines().forEach(SimMachine::losePower);
                    cluster.machines().forEach(cluster::restartLater);
                }
            }
            case POWER_CUT -> {
                if (cluster.mayLosePower() || isDispensable(machine)) {
                    machine.losePower();
                    cluster.restartLater(machine);
                }
            }
            case POWER_CUT_IN_AN_OPERATION -> {
                if (cluster.mayLosePower()) {
                    machine.storage().anyDisk().losePowerSoon();
                }
            }
            case PAUSE -> {
                if (machine.isRunning()) {
                    machine.process().pauseUntil(world.nowMs() + world.between(50, 6_000));
                }
            }
            case DRAIN ->
                Optional.ofNullable(machine.process()).ifPresent(process -> process.stop(world.between(100, 1_000)));
            default -> throw new IllegalStateException("no fault of a process: " + fault);
        }
    }

    /** The machines lose their power or their process at once or in turns, and one of them may lose a disk too. */
    private void crashInTurns(SimMachine slow) {
        int spreadMs = world.chance(0.5) ? 0 : 2_500;
        int wiped = world.between(1, cluster.size() + 1);
        boolean areKills = world.chance(cluster.mutation() == Mutation.BUFFERED_TAILS_NOT_TOLD ? 1 : 0.3);
        for (SimMachine machine : cluster.machines()) {
            world.after(world.between(0, spreadMs), () -> {
                if (world.nowMs() < endMs && cluster.mayLosePower()) {
                    if (areKills) {
                        machine.crash();
                    } else {
                        machine.losePower();
                    }
                    cluster.restartLater(machine);
                    if (machine.id() == wiped) {
                        wipe(machine);
                    }
                }
            });
        }
        world.after(spreadMs + 1, slow::healDisk);
    }

    // ---- disks

    private void wipe(SimMachine machine) {
        try {
            if (isDispensable(machine) && !machine.storage().isMoving()) {
                machine.crash();
                SimDisk disk = machine.storage().anyDisk();
                machine.storage().loseAllOn(disk);
                disk.wipe();
                cluster.restartLater(machine);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void strikeDisk(Fault fault, SimMachine machine) throws IOException {
        switch (fault) {
            case WIPE -> wipe(machine);
            case FLIPPED_BIT -> {
                if (isDispensable(machine) && !machine.storage().isMoving()) {
                    machine.crash();
                    PartitionId partition = anyPartition();
                    machine.storage().flipBit(partition, cluster.topicPartition(partition));
                    cluster.restartLater(machine);
                }
            }
            case DAMAGE_IS_READ -> {
                if (machine.isRunning() && !machine.process().isPaused() && isDispensable(machine)) {
                    Optional.ofNullable(machine.process().replica(anyPartition()))
                            .ifPresent(replica -> replica.runtime().readFailed(new EOFException("the log is damaged")));
                }
            }
            case OLD_COPY -> oldCopy(machine);
            case DISK_FULL -> {
                machine.storage().anyDisk().leaveRoom(world.between(0, 5_000));
                world.after(world.between(200, 6_000), machine::healDisk);
            }
            case DISK_FAILS -> {
                if (cluster.mayLosePower()) {
                    machine.storage().anyDisk().failSoon();
                }
            }
            case SLOW_FSYNC -> {
                machine.slowDisk(world.between(50, 8_000));
                world.after(world.between(500, 10_000), machine::healDisk);
            }
            case STUCK_FSYNC -> {
                if (world.chance(0.3)) {
                    machine.stickWrites();
                } else {
                    machine.stickDisk();
                }
                world.after(world.between(500, 15_000), machine::healDisk);
            }
            case CLOCK_JUMP -> machine.jumpClock(world.between(-600_000, 600_000));
            default -> throw new IllegalStateException("no fault of a disk: " + fault);
        }
    }

    private PartitionId anyPartition() {
        return cluster.partitions().get(world.between(0, cluster.partitions().size() - 1));
    }

    /** Clones the disk, or puts the clone back, if it is of an earlier registration. */
    private void oldCopy(SimMachine machine) throws IOException {
        SimDisk disk = machine.storage().anyDisk();
        // A registration during which the disk was offline has left no trace on it.
        long lastUnfenced = cluster.quorum()
                .image()
                .broker(new BrokerId(machine.id()))
                .map(broker -> broker.directories().offline().stream()
                        .filter(directory -> !directory.isRemoved())
                        .mapToLong(BrokerDirectories.Offline::lastUnfencedEpoch)
                        .findFirst()
                        .orElse(broker.lastUnfencedEpoch()))
                .orElse(-1L);
        long copied = disk.copyBrokerEpoch();
        if (machine.storage().hasFlippedBits()) {
            return;
        }
        if (copied < 0) {
            disk.copy();
            // The next registration makes the copy an old one.
            if (world.chance(0.5)) {
                machine.crash();
                cluster.restartLater(machine);
            }
        } else if (copied < lastUnfenced && isDispensable(machine)) {
            machine.crash();
            machine.storage().loseAllOn(disk);
            disk.putCopyBack();
            cluster.restartLater(machine);
        }
    }

    /**
     * True where the written contract (P3) lets this machine lose records: for each of its partitions another member of
     * the in-sync or eligible set has everything; no other loss is still unknown to the metadata (the survivor might be
     * fenced first, and taken for the one that lags); and the minimum keeps the set from shrinking to this one alone.
     * With the commit mode QUORUM, any one other replica may lack a record, so all of them must be intact.
     */
    private boolean isDispensable(SimMachine machine) {
        boolean otherLoss = cluster.machines().stream()
                .filter(other -> other != machine)
                .anyMatch(other -> other.storage().hasLosses()
                        || (other.isRunning() && other.process().watch().hasGivenUp()));
        if (otherLoss || cluster.minimum() < 2 || cluster.partitions().isEmpty()) {
            return false;
        }
        for (PartitionId partition : cluster.hostedPartitions()) {
            PartitionImage image = cluster.partitionImage(partition).orElseThrow();
            Stream<BrokerId> others = image.replicaIds().stream().filter(other -> other.value() != machine.id());
            boolean isKept = image.commitMode() == FlushMode.QUORUM
                    ? others.allMatch(image::countsInElections)
                    : others.anyMatch(other -> image.countsInElections(other) && !image.isDoubtful(other));
            if (!isKept) {
                return false;
            }
        }
        return true;
    }

    // ---- the network

    private void strikeNetwork(Fault fault, SimMachine machine) {
        switch (fault) {
            case CUT_ONE_WAY -> cluster.network().cut(machine.id(), otherThan(machine));
            case CUT_BOTH_WAYS -> {
                cutBothWays(machine.id(), otherThan(machine));
                healLater();
            }
            case ISOLATE -> {
                for (SimMachine other : cluster.machines()) {
                    cutBothWays(machine.id(), other.id());
                }
                healLater();
            }
            case CUT_FROM_CONTROLLER ->
                cluster.quorum().controller().ifPresent(controller -> {
                    cutBothWays(machine.id(), controller.id());
                    healLater();
                });
            case HEAL_NETWORK -> cluster.network().healAll();
            case BREAK_STREAM ->
                Optional.ofNullable(machine.process()).ifPresent(SimProcess::breakAnyReplicationStream);
            default -> throw new IllegalStateException("no fault of the network: " + fault);
        }
    }

    private void cutBothWays(int one, int other) {
        cluster.network().cut(one, other);
        cluster.network().cut(other, one);
    }

    private void healLater() {
        if (world.chance(0.7)) {
            world.after(world.between(200, 8_000), cluster.network()::healAll);
        }
    }

    private int otherThan(SimMachine machine) {
        return (machine.id() + world.between(0, cluster.size() - 2)) % cluster.size() + 1;
    }
}
