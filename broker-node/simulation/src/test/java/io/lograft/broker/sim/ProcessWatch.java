package io.lograft.broker.sim;

import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.cluster.session.BrokerSessionEffect;
import io.lograft.broker.cluster.session.BrokerSessionEvent;
import io.lograft.broker.host.LockedLogDirectory;
import io.lograft.broker.host.RecoveredLogs;
import io.lograft.broker.host.life.InactiveReplicaFiles;
import io.lograft.broker.host.life.ReplicaLifecycle.State;
import io.lograft.broker.host.life.ReplicaLifecycleEffect;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ReadOnlyReplicaLog;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/** Keeps a machine's {@link SimStorage} in step with the logs that its process recovers, opens, deletes and reports. */
final class ProcessWatch implements LocalReplicaRegistry.Watcher {
    private final SimCluster cluster;
    private final SimWorld world;
    private final SimProcess process;
    private final SimStorage storage;
    private final BrokerMistakes mistakes;
    private final Map<PartitionId, ReplicaWatch> running = new TreeMap<>();
    /** The last replica of each partition; its log may still be flushed after it has stopped. */
    private final Map<PartitionId, ReplicaWatch> latest = new TreeMap<>();

    /** The directory in which each log was found at the start. */
    private final Map<PartitionId, DirectoryId> recovered = new TreeMap<>();
    /** The registration that wants to be let in; -1 for none. */
    private long askingEpoch = -1;
    /** The storage's losses up to this one are in that request. */
    private int reportedLosses;

    private boolean isLetIn;

    ProcessWatch(SimCluster cluster, SimProcess process) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.process = process;
        this.storage = process.machine().storage();
        this.mistakes = new BrokerMistakes(cluster, process);
    }

    BrokerReplicationStack.Interceptors interceptors() {
        return new BrokerReplicationStack.Interceptors(
                new SessionWatch(), LifeWatch::new, directory -> (log, replica) -> opened(directory, log, replica));
    }

    void begin() {
        process.member().registry().watch(this);
        // A step of its own, as the future would swallow a broken promise.
        process.member()
                .replicas()
                .recovered()
                .thenAccept(found -> world.after(0, () -> {
                    for (LockedLogDirectory directory :
                            process.isAlive() ? process.storages().usable() : List.<LockedLogDirectory>of()) {
                        RecoveredLogs logs = found.get(directory.directoryId());
                        logs.files().forEach((name, files) -> found(directory.directoryId(), files, logs));
                    }
                }));
    }

    void end() {
        latest.values().forEach(replica -> replica.log().noteDurability());
    }

    // ---- logs

    private void found(DirectoryId directory, InactiveReplicaFiles files, RecoveredLogs logs) {
        PartitionId id = files.id()
                .orElseThrow(() ->
                        new SimulationFailure("P3 broken: broker " + process.id() + " does not know whose a log is"));
        if (!storage.mayHaveReplicaIn(id, directory)) {
            return;
        }
        if (files.condition() == InactiveReplicaFiles.Condition.RECOVERED) {
            recovered.put(id, directory);
            storage.recovered(id, directory, read(id, logs.logs().get(id)));
        } else {
            storage.foundDamaged(id, directory);
        }
    }

    /** Committed records may be lost since, and the log begin behind them nevertheless. */
    private SimLog read(PartitionId id, PartitionLog log) {
        SimLog before = storage.content(id);
        LongUnaryOperator committed = offset -> cluster.checker().committedHash(id, offset);
        LongUnaryOperator hashes = offset -> {
            long known = before == null ? -1 : before.prefixHash(offset);
            return known == -1 ? committed.applyAsLong(offset) : known;
        };
        SimLog content = SimReplicaLog.read(log, hashes, cluster.compactions());
        content.hashes(committed);
        world.trace(() -> "broker " + process.id() + " has " + cluster.nameOf(id) + " from " + log.logStartOffset()
                + " to " + log.logEndOffset());
        return content;
    }

    private ReplicaRuntime.Parts opened(
            DirectoryId directory, PartitionLog log, Function<ReadOnlyReplicaLog, PartitionReplica> replica) {
        PartitionId id = new PartitionId(log.topicId(), log.name().partition());
        SimLog content = new SimLog(log.flushMode());
        if (process.isAlive()) {
            content = read(id, log);
            storage.recovered(id, directory, content);
        }
        ReplicaWatch watch =
                new ReplicaWatch(cluster, process, new SimReplicaLog(log, content, cluster.compactions()), replica);
        latest.put(id, watch);
        return new ReplicaRuntime.Parts(watch.core(), log, watch);
    }

    @Override
    public void added(ReplicaRuntime runtime) {
        ReplicaWatch replica = latest.get(runtime.id());
        replica.runsIn(runtime);
        running.put(runtime.id(), replica);
        cluster.replicaAdded(replica);
    }

    @Override
    public void removed(ReplicaRuntime runtime) {
        ReplicaWatch replica = running.remove(runtime.id());
        cluster.groups().ifPresent(groups -> groups.removed(replica));
    }

    Map<PartitionId, ReplicaWatch> running() {
        return running;
    }

    private final class LifeWatch implements StateMachineInterceptor<ReplicaLifecycleEvent, ReplicaLifecycleEffect> {
        private final TopicPartition name;

        LifeWatch(TopicPartition name) {
            this.name = name;
        }

        @Override
        public ReplicaLifecycleEvent deliver(ReplicaLifecycleEvent event) {
            world.trace(() -> "broker " + process.id() + " " + name + ": "
                    + (event instanceof ReplicaLifecycleEvent.Wanted wanted
                            ? "wanted in " + wanted.directory()
                            : event));
            return mistakes.deliver(event);
        }

        @Override
        public ReplicaLifecycleEvent execute(
                ReplicaLifecycleEffect effect,
                StateMachineDriver.Shell<ReplicaLifecycleEvent, ReplicaLifecycleEffect> shell) {
            world.trace(() -> "broker " + process.id() + " " + name + " => "
                    + effect.getClass().getSimpleName());
            if (effect instanceof ReplicaLifecycleEffect.Delete delete) {
                storage.deleted(delete.location().id(), delete.location().directory());
            } else if (effect instanceof ReplicaLifecycleEffect.SetAside aside
                    && isUsable(aside.location().directory())) {
                storage.deleted(aside.location().id(), aside.location().directory());
            } else if (effect instanceof ReplicaLifecycleEffect.Halt) {
                storage.damageIsRead();
            }
            return mistakes.execute(name, effect, shell);
        }
    }

    // ---- losses

    private final class SessionWatch implements StateMachineInterceptor<BrokerSessionEvent, BrokerSessionEffect> {
        @Override
        public BrokerSessionEvent deliver(BrokerSessionEvent event) {
            if (event instanceof BrokerSessionEvent.UnfenceWanted wanted && wanted.brokerEpoch() >= askingEpoch) {
                askingEpoch = wanted.brokerEpoch();
                reportedLosses = storage.lossCount();
                requireReported(wanted.lost());
            } else if (event instanceof BrokerSessionEvent.ImageChanged changed
                    && changed.image()
                            .broker(process.brokerId())
                            .filter(own -> own.epoch() == askingEpoch && own.isLive())
                            .isPresent()) {
                letIn();
            }
            return mistakes.deliver(event, isLetIn);
        }

        @Override
        public BrokerSessionEvent execute(
                BrokerSessionEffect effect, StateMachineDriver.Shell<BrokerSessionEvent, BrokerSessionEffect> shell) {
            return shell.execute(mistakes.execute(effect));
        }
    }

    /** A broker has to find out by itself which of its replicas in the sets the disk has lost. */
    private void requireReported(List<LostReplica> reported) {
        if (isLetIn || !process.storages().isComplete()) {
            return;
        }
        for (PartitionId partition : storage.unreported()) {
            boolean isCountedOn = process.member()
                    .session()
                    .image()
                    .partition(partition)
                    .filter(known -> known.isr().contains(process.brokerId())
                            || known.eligible().contains(process.brokerId()))
                    .isPresent();
            // The complete copy of a move has no tail that a power cut could take.
            // The metadata may come to name it after the start, by a late command of the process before.
            DirectoryId found = recovered.get(partition);
            boolean isCopy = (found == null || !storage.mayHaveReplicaIn(partition, found))
                    && storage.content(partition) != null;
            if (isCountedOn
                    && !isCopy
                    && reported.stream().noneMatch(lost -> lost.partition().equals(partition))) {
                throw new SimulationFailure("P3 broken: broker " + process.id() + " vouches for its replica of "
                        + cluster.nameOf(partition) + ", which its disk has lost");
            }
        }
    }

    /** Losses count until the directories, too, have recorded that the metadata know them. */
    private void letIn() {
        askingEpoch = -1;
        isLetIn = true;
        int reported = reportedLosses;
        storage.lossesAccepted(reported);
        process.member().hosts().onEach(directory -> {}).thenRun(() -> {
            if (process.storages().isComplete()) {
                storage.lossesReported(reported);
            }
        });
    }

    /** A failed directory keeps its damaged logs, and their loss is told when it is back. */
    private boolean isUsable(DirectoryId directory) {
        return process.storages().usable().stream()
                .anyMatch(usable -> usable.directoryId().equals(directory));
    }

    boolean hasGivenUp() {
        return !process.member()
                .replicas()
                .locationsIn(State.HALTING, State.GIVEN_UP)
                .isEmpty();
    }

    // ---- the end of a run

    boolean isSettled() {
        return isLetIn
                && !hasGivenUp()
                && process.member()
                        .replicas()
                        .locationsIn(State.CHOOSING, State.OPENING, State.MOVING, State.LEAVING)
                        .isEmpty()
                && logsOnDisks() == running.size();
    }

    private int logsOnDisks() {
        try {
            int count = 0;
            for (LockedLogDirectory directory : process.storages().opened()) {
                count += LogFolder.list(directory.directory().store(), LogFolder.State.IN_USE::equals)
                        .size();
            }
            return count;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
