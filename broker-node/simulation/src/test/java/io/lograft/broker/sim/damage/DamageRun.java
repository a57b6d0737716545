package io.lograft.broker.sim.damage;

import static io.lograft.broker.sim.damage.HealingWait.unless;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.host.repair.GiveUpRequest;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimMachine;
import io.lograft.broker.sim.SimWorkload;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.broker.sim.world.TracedLog;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.record.BatchHeader;
import io.lograft.testing.TestSeeds;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** One run: under load, all replicas are damaged at once, and brokers die during the repair. One of the {@link Ending}s follows. */
final class DamageRun {
    private static final int GIVE_UP_ATTEMPTS = 5;

    /** What happens after the replicas have healed. */
    enum Ending {
        /** The same happens once more. */
        SECOND_ROUND,
        /** A batch is destroyed on all replicas, one replica is replaced, and an operator gives the range up. */
        LOST_RANGE,
        /** All replicas lose committed records at their end, so none may lead without them. */
        DOUBTFUL_ENDS
    }

    private final SimWorld world;
    private final SimWorkload workload;
    private final Ending ending;
    private final DamagedCluster cluster;
    private final Writers writers;
    private final CheckedReader reader;
    private final ReplicaAudit audit;
    private final HealingWait healing;
    /** The disks whose replicas may lose their end or identity. */
    private final Set<ObservedDisk> doubtful = new LinkedHashSet<>();

    DamageRun(long seed, SimWorkload workload, DamageMistake mistake) {
        this.world =
                new SimWorld(new SplittableRandom(seed + workload.name().hashCode()).nextLong(), TestSeeds.isReplay());
        this.workload = workload;
        this.ending = Ending.values()[Math.floorMod(seed, Ending.values().length)];
        cluster = new DamagedCluster(world, workload, mistake);
        writers = new Writers(cluster, workload);
        reader = new CheckedReader(cluster);
        audit = new ReplicaAudit(cluster);
        healing = new HealingWait(cluster, writers, reader);
    }

    /** Returns the digest of the run. Throws {@link SimulationFailure} if a check fails. */
    long run() {
        return TracedLog.during(world, () -> {
            runThrough();
            return world.digest();
        });
    }

    String lastEvents() {
        return world.lastEvents();
    }

    private void runThrough() {
        cluster.begin();
        reader.poll();
        for (int count = world.between(0, 2); count > 0; count--) {
            doubtful.add(cluster.anyOf(cluster.replicaDisks()));
        }
        DamageInjector injector = new DamageInjector(cluster, doubtful);
        writeHistory();
        damageAndHeal(injector);
        writers.resume();
        switch (ending) {
            case SECOND_ROUND -> {
                cluster.pass(2_000);
                damageAndHeal(injector);
            }
            case LOST_RANGE -> loseRange(injector);
            case DOUBTFUL_ENDS -> loseEnds();
        }
    }

    /** Fills several segments in several leader epochs. */
    private void writeHistory() {
        writers.resume();
        cluster.pass(world.between(1_000, 3_000));
        restart(cluster.leader(DamagedCluster.EVENTS).orElseThrow().process().machine());
        cluster.pass(world.between(3_000, 5_000));
        if (!workload.compacts() && world.chance(0.3)) {
            long before = world.between(1, (int) cluster.committed().end() / 3);
            writers.forget(0, before);
            cluster.deleteRecords(before);
        }
        cluster.pass(2_000);
    }

    // ---- damage that heals

    private void damageAndHeal(DamageInjector injector) {
        reader.roam();
        // Beside two doubtful replicas, the third must stay in sync. Otherwise only an operator may choose a leader.
        List<ObservedDisk> mortal = doubtful.size() > 1 ? List.copyOf(doubtful) : cluster.disks();
        strikeAll(injector, mortal);
        for (int count = world.between(0, 6); count > 0; count--) {
            disturbRepair(injector, cluster.anyOf(mortal));
        }
        cluster.disks().forEach(disk -> disk.machine().healDisk());
        cluster.disks().forEach(disk -> disk.machine().start());
        cluster.pass(2_000);
        audit.requireCopies();
        writers.pause();
        healing.awaitWhole();
        // Damage to a side file may stay unnoticed until the next start.
        doubtful.forEach(disk -> restart(disk.machine()));
        healing.verifyAtRest();
        cluster.disks().forEach(disk -> disk.machine().losePower());
        // Intact segments tell their leader epochs, so now all replicas may lose that file.
        cluster.disks().forEach(disk -> injector.strikeFile(disk, "leader-epoch-checkpoint"));
        cluster.disks().forEach(disk -> disk.machine().start());
        healing.verifyAtRest();
    }

    /** Damages each disk while its broker runs, or after a clean stop, a kill or a power cut. */
    private void strikeAll(DamageInjector injector, List<ObservedDisk> mortal) {
        double cleanShare = world.between(0, 2) / 2.0;
        List<ObservedDisk> stopping = new ArrayList<>(
                mortal.stream().filter(disk -> world.chance(cleanShare)).toList());
        List<ObservedDisk> others = cluster.disks().stream()
                .filter(disk -> !stopping.contains(disk))
                .toList();
        stopping.forEach(disk -> disk.machine().process().stop(200));
        for (long limitMs = world.nowMs() + HealingWait.LIMIT_MS; !stopping.isEmpty(); cluster.pass(10)) {
            if (world.nowMs() > limitMs) {
                throw new SimulationFailure(stopping + " do not stop");
            }
            List<ObservedDisk> stopped = stopping.stream()
                    .filter(disk -> !disk.machine().isRunning())
                    .toList();
            stopped.forEach(injector::strike);
            stopping.removeAll(stopped);
        }
        others.stream()
                .filter(disk -> mortal.contains(disk) && world.chance(0.5))
                .forEach(disk -> kill(disk.machine()));
        others.forEach(injector::strike);
        mortal.forEach(disk -> world.after(world.between(0, 1_000), disk.machine()::start));
    }

    /** Ends a process, preferably while it rebuilds a segment. */
    private void disturbRepair(DamageInjector injector, ObservedDisk disk) {
        long limitMs = world.nowMs() + world.between(100, 2_500);
        while (world.nowMs() < limitMs
                && disk.paths(DamagedCluster.EVENTS_NAME).stream().noneMatch(path -> path.contains(".rebuilt"))) {
            cluster.pass(5);
        }
        if (world.chance(0.5)) {
            disk.disk().losePowerSoon();
            cluster.pass(100);
        } else {
            kill(disk.machine());
        }
        if (world.chance(0.3)) {
            injector.strikeSideFiles(disk);
        }
        world.after(world.between(0, 1_000), disk.machine()::start);
    }

    // ---- a range that no copy has

    private void loseRange(DamageInjector injector) {
        if (workload.hasRemoteStorage()) {
            setUploadsDisabled("true");
        }
        long from = cluster.committed().end();
        cluster.pass(2_000);
        List<SimBatch> candidates = cluster.committed().batches().stream()
                .filter(batch -> batch.header().baseOffset() >= from)
                .toList();
        writers.forget(from, cluster.committed().end());
        cluster.pass(3_000);
        List<SimBatch> alike = candidates.stream()
                .filter(batch -> hasSameBoundsEverywhere(batch.header().baseOffset()))
                .toList();
        if (alike.isEmpty()) {
            return;
        }
        BitSet lost = destroy(cluster.anyOf(alike).header().baseOffset());
        DamagedRange range = new DamagedRange(lost.nextSetBit(0), lost.length());
        SimMachine replaced = cluster.anyOf(cluster.replicaDisks()).machine();
        healing.await(Invariant.DAMAGE_HEALS, () -> audit.flaw(lost));
        replaced.crash();
        replaced.storage().disks().getFirst().wipe();
        replaced.start();
        cluster.pass(1_000);
        healing.await(Invariant.LOSS_STOPS_NOTHING, () -> audit.flaw(lost));
        kill(cluster.leader(DamagedCluster.EVENTS).orElseThrow().process().machine());
        for (ObservedDisk disk : cluster.replicaDisks()) {
            if (world.chance(0.5)) {
                kill(disk.machine());
                injector.strikeFile(disk, "damaged-ranges");
            }
        }
        cluster.disks().forEach(disk -> disk.machine().start());
        int wanted = writers.acknowledgedCount() + 20;
        healing.await(
                Invariant.LOSS_STOPS_NOTHING,
                () -> unless(writers.acknowledgedCount() >= wanted, "writes have stopped")
                        .or(() -> audit.flaw(lost)));
        reader.readFrom(0);
        healing.await(
                Invariant.DAMAGE_NOT_SKIPPED,
                () -> unless(
                        reader.lastRefusal().contains(range.toString()),
                        "a reader of " + range + " is at " + reader.position() + " with " + reader.lastRefusal()));
        if (!giveUp(range, GIVE_UP_ATTEMPTS)) {
            return;
        }
        if (workload.hasRemoteStorage()) {
            setUploadsDisabled("false");
        }
        healing.verifyAtRest();
    }

    private void setUploadsDisabled(String value) {
        cluster.machines()
                .await(
                        "the setting",
                        () -> cluster.machines()
                                .alterTopic(Map.of(RemoteStorageSettingTable.REMOTE_COPY_DISABLED.topicKey(), value)));
        cluster.pass(500);
    }

    /** Returns false if compaction has merged the batch in some replicas, whose copies then may not be combined. */
    private boolean hasSameBoundsEverywhere(long offset) {
        return cluster.replicaDisks().stream()
                        .flatMap(disk -> disk.segments(DamagedCluster.EVENTS_NAME).stream()
                                .flatMap(path -> disk.intactBatches(path).stream()))
                        .filter(batch -> batch.baseOffset() <= offset && offset < batch.nextOffset())
                        .map(batch -> List.of(batch.baseOffset(), batch.nextOffset()))
                        .distinct()
                        .count()
                == 1;
    }

    /** Damages the batch with this offset on every replica, and returns the offsets that have no copy afterwards. */
    private BitSet destroy(long offset) {
        BitSet lost = new BitSet();
        lost.set(0, (int) cluster.committed().end());
        for (ObservedDisk disk : cluster.replicaDisks()) {
            BitSet before = disk.intactOffsets(DamagedCluster.EVENTS_NAME);
            for (String path : disk.segments(DamagedCluster.EVENTS_NAME)) {
                for (StoredBatch batch : disk.intactBatches(path)) {
                    if (batch.baseOffset() <= offset && offset < batch.nextOffset()) {
                        int position = destructivePosition(batch);
                        cluster.damage(
                                disk,
                                new FileDamage(
                                        FileDamage.Kind.FLIP, path, position, position + 1, world.between(0, 7)));
                    }
                }
            }
            before.andNot(disk.intactOffsets(DamagedCluster.EVENTS_NAME));
            lost.and(before);
        }
        return lost;
    }

    /** A replica restores a changed leader epoch by itself, so a flip there would destroy nothing. */
    private int destructivePosition(StoredBatch batch) {
        int position = world.between(batch.position(), batch.endPosition() - 1);
        int inEpoch = position - batch.position() - BatchHeader.LEADER_EPOCH_POSITION;
        return inEpoch >= 0 && inEpoch < Integer.BYTES ? batch.endPosition() - 1 : position;
    }

    /** Returns false if the leader rightly refuses, because a single offset cannot hold the markers of two transactions. */
    private boolean giveUp(DamagedRange range, int attemptsLeft) {
        reader.readFrom(cluster.committed().end());
        cluster.committed().giveUp(range);
        CompletableFuture<GiveUpRequest.Result> result = cluster.leader(DamagedCluster.EVENTS)
                .orElseThrow()
                .process()
                .member()
                .repairs()
                .giveUp(
                        DamagedCluster.EVENTS,
                        new GiveUpRequest(
                                range,
                                workload.hasTransactions() ? GiveUpRequest.Mode.FORCED : GiveUpRequest.Mode.SAFE));
        healing.await(Invariant.LOSS_STOPS_NOTHING, () -> unless(result.isDone(), "the operator gets no answer"));
        if (result.isCompletedExceptionally() && result.exceptionNow() instanceof RequestFailedException refused) {
            // A replica that is still starting cannot say that it lacks the range.
            boolean mayPass = refused.code() == ErrorCode.NOT_LEADER || refused.code() == ErrorCode.INVALID_REQUEST;
            if (mayPass && attemptsLeft > 0) {
                cluster.pass(1_000);
                return giveUp(range, attemptsLeft - 1);
            }
            if (refused.code() == ErrorCode.INVALID_TRANSACTION_STATE
                    && cluster.committed().openTransactionCountAt(range.startOffset())
                            > range.endOffset() - range.startOffset()) {
                return false;
            }
            throw Invariant.DAMAGE_HEALS.broken("giving up " + range + " has failed: " + refused.getMessage());
        }
        result.join()
                .aborted()
                .forEach(open -> cluster.committed()
                        .giveUpTransaction(open.producerId(), open.openOffset(), range.startOffset()));
        cluster.mistake().afterGiveUp(cluster, range);
        return true;
    }

    // ---- doubtful ends

    private void loseEnds() {
        cluster.pass(1_000);
        writers.pause();
        healing.await(Invariant.DAMAGE_HEALS, () -> unless(writers.isIdle(), "a producer waits"));
        // A log that has lost records above its checkpoints looks like one with a half-written end.
        healing.await(
                Invariant.DAMAGE_HEALS,
                () -> cluster.replicaDisks().stream()
                        .filter(disk -> disk.checkpointedEnd(DamagedCluster.EVENTS_NAME)
                                < cluster.committed().end())
                        .findFirst()
                        .map(disk -> disk + " has no checkpoint at its end"));
        cluster.replicaDisks().forEach(disk -> disk.machine().crash());
        for (ObservedDisk disk : cluster.replicaDisks()) {
            long checkpointed = disk.checkpointedEnd(DamagedCluster.EVENTS_NAME);
            for (String path : disk.segments(DamagedCluster.EVENTS_NAME).reversed()) {
                Optional<StoredBatch> durable = disk.intactBatches(path).reversed().stream()
                        .filter(batch -> batch.nextOffset() <= checkpointed)
                        .findFirst();
                if (durable.isPresent()) {
                    cluster.damage(
                            disk,
                            new FileDamage(
                                    FileDamage.Kind.CUT,
                                    path,
                                    durable.get().position()
                                            + (world.chance(0.5) ? 0 : world.between(1, StoredBatch.HEADER_BYTES - 1)),
                                    Integer.MAX_VALUE,
                                    0));
                    break;
                }
                cluster.damage(disk, FileDamage.deletion(path));
            }
            cluster.mistake().beforeStartWithDoubtfulEnd(disk);
            disk.machine().start();
        }
        // The oracle fails if a replica leads, unless its journal has restored its end.
        cluster.pass(5_000);
    }

    // ---- steps

    private void kill(SimMachine machine) {
        if (world.chance(0.5)) {
            machine.crash();
        } else {
            machine.losePower();
        }
    }

    private void restart(SimMachine machine) {
        kill(machine);
        machine.start();
        cluster.pass(1_000);
        healing.awaitWhole();
    }
}
