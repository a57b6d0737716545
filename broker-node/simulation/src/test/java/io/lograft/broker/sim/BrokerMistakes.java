package io.lograft.broker.sim;

import io.lograft.broker.cluster.session.BrokerSessionEffect;
import io.lograft.broker.cluster.session.BrokerSessionEvent;
import io.lograft.broker.host.life.ReplicaLifecycle;
import io.lograft.broker.host.life.ReplicaLifecycleEffect;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.host.life.ReplicaLocation;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionLeaderAndIsr.Member;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.RemoteLogConfigAndRange;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.LostReplica;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The deliberate mistakes in the lives of a process's replicas and in its session. */
final class BrokerMistakes {
    private final Mutation mutation;
    private final SimCluster cluster;
    private final SimProcess process;
    private final Map<ReplicaLocation, ReplicaLifecycleEvent.Wanted> wanted = new HashMap<>();
    private boolean hasAskedToBeLetIn;

    BrokerMistakes(SimCluster cluster, SimProcess process) {
        this.mutation = cluster.mutation();
        this.cluster = cluster;
        this.process = process;
    }

    // ---- the life of a replica

    ReplicaLifecycleEvent deliver(ReplicaLifecycleEvent event) {
        return switch (event) {
            case ReplicaLifecycleEvent.Admitted admitted
            when mutation == Mutation.RECOVERED_LOGS_TAKEN_FOR_UNKNOWN -> new ReplicaLifecycleEvent.Admitted(Map.of());
            case ReplicaLifecycleEvent.Halted halted
            when mutation == Mutation.REPLACED_WITHIN_A_REGISTRATION ->
                new ReplicaLifecycleEvent.Halted(halted.brokerEpoch() - 1);
            case ReplicaLifecycleEvent.Wanted newer -> {
                ReplicaLocation location = new ReplicaLocation(newer.spec().id(), newer.directory());
                wanted.put(location, newer);
                yield mutation == Mutation.DAMAGE_NOT_TOLD && isGivenUp(location) ? inNeitherSet(newer) : newer;
            }
            default -> event;
        };
    }

    private boolean isGivenUp(ReplicaLocation location) {
        return process.member()
                .replicas()
                .locationsIn(ReplicaLifecycle.State.GIVEN_UP)
                .contains(location);
    }

    private static ReplicaLifecycleEvent inNeitherSet(ReplicaLifecycleEvent.Wanted real) {
        DesiredReplicaState spec = real.spec();
        PartitionLeaderAndIsr known = spec.configuration();
        List<Member> members = known.replicas().stream()
                .map(each -> each.id().equals(known.self())
                        ? new Member(each.id(), each.brokerEpoch(), false, false, each.admissible(), false)
                        : each)
                .toList();
        return new ReplicaLifecycleEvent.Wanted(
                unthrottled(
                        spec.id(),
                        spec.name(),
                        spec.log(),
                        spec.produce(),
                        SimMutant.changed(known, known.partitionEpoch(), members, known.minimum())),
                real.directory());
    }

    ReplicaLifecycleEvent execute(
            TopicPartition name,
            ReplicaLifecycleEffect effect,
            StateMachineDriver.Shell<ReplicaLifecycleEvent, ReplicaLifecycleEffect> shell) {
        switch (effect) {
            case ReplicaLifecycleEffect.Delete delete
            when mutation == Mutation.TOPIC_ID_NOT_CHECKED -> {
                return new ReplicaLifecycleEvent.Deleted(delete.location().directory());
            }
            case ReplicaLifecycleEffect.RegisterAgain again
            when mutation == Mutation.REPLACED_WITHIN_A_REGISTRATION -> {
                // A replica that was in neither set already has left by now.
                return process.member().replicas().locationsIn(ReplicaLifecycle.State.GIVEN_UP).stream()
                        .map(wanted::get)
                        .filter(replica -> replica.spec().name().equals(name))
                        .findFirst()
                        .map(BrokerMistakes::inNeitherSet)
                        .orElse(null);
            }
            case ReplicaLifecycleEffect.Open open
            when mutation == Mutation.TOPIC_ID_NOT_CHECKED ->
                process.member()
                        .hosts()
                        .onEach(storage -> relabel(storage.directory().store(), name, open.spec()));
            case ReplicaLifecycleEffect.Open open
            when mutation == Mutation.MOVED_COPY_DROPPED ->
                shell.execute(new ReplicaLifecycleEffect.DropCopy(open.location()));
            default -> {}
        }
        return shell.execute(effect);
    }

    /** Gives the log under this name, if there is one, the id of the wanted topic. */
    private static void relabel(FileStore files, TopicPartition name, DesiredReplicaState spec) throws IOException {
        String label = name + "/partition.metadata";
        if (files.exists(label)) {
            try (LogDirectory other = LogDirectory.open(new FaultyFileStore(), "")) {
                other.folders()
                        .createPartition(
                                name, spec.id().topic(), spec.configuration().flushMode(), spec.log());
                AtomicFileIo.replace(files, label, AtomicFileIo.read(other.store(), label));
            }
        }
    }

    // ---- the session

    BrokerSessionEvent deliver(BrokerSessionEvent event, boolean wasLetIn) {
        if (!(event instanceof BrokerSessionEvent.UnfenceWanted(long epoch, List<LostReplica> lost))) {
            return event;
        }
        if (mutation == Mutation.REGISTRATION_RECORDED_TOO_EARLY) {
            process.member()
                    .hosts()
                    .onEach(storage -> storage.record(process.member().session().clusterId(), epoch));
            if (lost.stream().anyMatch(replica -> replica.cause() == LostReplica.Cause.DISK)) {
                crashBeforeTheReportArrives();
            }
        }
        return new BrokerSessionEvent.UnfenceWanted(
                epoch,
                switch (mutation) {
                    case LOST_REPLICAS_NOT_TOLD -> wasLetIn ? lost : List.of();
                    case DAMAGE_NOT_TOLD -> wasLetIn ? List.of() : lost;
                    case TAIL_LENGTHS_NOT_TOLD ->
                        lost.stream()
                                .map(replica ->
                                        LostReplica.withoutMissingLog(replica.partition(), replica.cause(), -1, 0))
                                .toList();
                    default -> lost;
                });
    }

    /** Only a crash in this moment turns the early record into a hidden loss, and the drawn faults seldom hit it. */
    private void crashBeforeTheReportArrives() {
        cluster.world().after(0, () -> {
            if (process.isAlive()) {
                process.machine().crash();
                cluster.restartLater(process.machine());
            }
        });
    }

    BrokerSessionEffect execute(BrokerSessionEffect effect) {
        if (mutation != Mutation.LOSSES_SENT_ONCE || !(effect instanceof BrokerSessionEffect.SendUnfence)) {
            return effect;
        }
        boolean isRepeated = hasAskedToBeLetIn;
        hasAskedToBeLetIn = true;
        return isRepeated ? new BrokerSessionEffect.SendUnfence(List.of()) : effect;
    }

    /** Creates a specification without remote storage or throttled followers. */
    private static DesiredReplicaState unthrottled(
            PartitionId id,
            TopicPartition name,
            LogConfig log,
            ProduceRules produce,
            PartitionLeaderAndIsr configuration) {
        return new DesiredReplicaState(
                id,
                name,
                log,
                produce,
                configuration,
                DesiredReplicaState.Joining.NONE,
                false,
                RemoteLogConfigAndRange.NONE,
                OffsetGaps.NONE);
    }
}
