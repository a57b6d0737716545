package io.lograft.broker.sim;

import io.lograft.broker.cluster.session.SessionEffect;
import io.lograft.broker.cluster.session.SessionEvent;
import io.lograft.broker.host.life.LifeEffect;
import io.lograft.broker.host.life.LifeEvent;
import io.lograft.broker.host.life.Place;
import io.lograft.broker.host.life.ReplicaLife;
import io.lograft.broker.log.LogDirectory;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.WholeFile;
import io.lograft.broker.replica.PartitionConfiguration;
import io.lograft.broker.replica.PartitionConfiguration.Member;
import io.lograft.broker.replica.runtime.ReplicaSpec;
import io.lograft.broker.statemachine.Driver;
import io.lograft.metadata.command.LostReplica;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The deliberate mistakes in the lives of a process's replicas and in its session. */
final class BrokerMistakes {
    private final Mutation mutation;
    private final SimProcess process;
    private final Map<Place, LifeEvent.Wanted> wanted = new HashMap<>();
    private boolean hasAskedToBeLetIn;

    BrokerMistakes(SimCluster cluster, SimProcess process) {
        this.mutation = cluster.mutation();
        this.process = process;
    }

    // ---- the life of a replica

    LifeEvent deliver(LifeEvent event) {
        return switch (event) {
            case LifeEvent.Admitted admitted
            when mutation == Mutation.RECOVERED_LOGS_TAKEN_FOR_UNKNOWN -> new LifeEvent.Admitted(Map.of());
            case LifeEvent.Halted halted
            when mutation == Mutation.REPLACED_WITHIN_A_REGISTRATION -> new LifeEvent.Halted(halted.brokerEpoch() - 1);
            case LifeEvent.Wanted newer -> {
                Place place = new Place(newer.spec().id(), newer.directory());
                wanted.put(place, newer);
                yield mutation == Mutation.DAMAGE_NOT_TOLD && isGivenUp(place) ? inNeitherSet(newer) : newer;
            }
            default -> event;
        };
    }

    private boolean isGivenUp(Place place) {
        return process.member().replicas().placesIn(ReplicaLife.State.GIVEN_UP).contains(place);
    }

    private static LifeEvent inNeitherSet(LifeEvent.Wanted real) {
        ReplicaSpec spec = real.spec();
        PartitionConfiguration known = spec.configuration();
        List<Member> members = known.replicas().stream()
                .map(each -> each.id().equals(known.self())
                        ? new Member(each.id(), each.brokerEpoch(), false, false, each.admissible())
                        : each)
                .toList();
        return new LifeEvent.Wanted(
                new ReplicaSpec(
                        spec.id(),
                        spec.name(),
                        spec.log(),
                        spec.produce(),
                        SimMutant.changed(known, known.partitionEpoch(), members, known.minimum())),
                real.directory());
    }

    LifeEvent execute(TopicPartition name, LifeEffect effect, Driver.Shell<LifeEvent, LifeEffect> shell) {
        switch (effect) {
            case LifeEffect.Delete delete
            when mutation == Mutation.TOPIC_ID_NOT_CHECKED -> {
                return new LifeEvent.Deleted(delete.place().directory());
            }
            case LifeEffect.RegisterAgain again
            when mutation == Mutation.REPLACED_WITHIN_A_REGISTRATION -> {
                // A replica that was in neither set already has left by now.
                return process.member().replicas().placesIn(ReplicaLife.State.GIVEN_UP).stream()
                        .map(wanted::get)
                        .filter(replica -> replica.spec().name().equals(name))
                        .findFirst()
                        .map(BrokerMistakes::inNeitherSet)
                        .orElse(null);
            }
            case LifeEffect.Open open
            when mutation == Mutation.TOPIC_ID_NOT_CHECKED ->
                process.member()
                        .hosts()
                        .onEach(storage -> relabel(storage.directory().store(), name, open.spec()));
            case LifeEffect.Open open
            when mutation == Mutation.MOVED_COPY_DROPPED -> shell.execute(new LifeEffect.DropCopy(open.place()));
            default -> {}
        }
        return shell.execute(effect);
    }

    /** Gives the log under this name, if there is one, the id of the wanted topic. */
    private static void relabel(FileStore files, TopicPartition name, ReplicaSpec spec) throws IOException {
        String label = name + "/partition.metadata";
        if (files.exists(label)) {
            try (LogDirectory other = LogDirectory.open(new FaultyFileStore(), "")) {
                other.createPartition(
                        name, spec.id().topic(), spec.configuration().flushMode(), spec.log());
                WholeFile.replace(files, label, WholeFile.read(other.store(), label));
            }
        }
    }

    // ---- the session

    SessionEvent deliver(SessionEvent event, boolean wasLetIn) {
        if (!(event instanceof SessionEvent.UnfenceWanted(long epoch, List<LostReplica> lost))) {
            return event;
        }
        if (mutation == Mutation.REGISTRATION_RECORDED_TOO_EARLY) {
            process.member()
                    .hosts()
                    .onEach(storage -> storage.record(process.member().session().clusterId(), epoch));
        }
        return new SessionEvent.UnfenceWanted(
                epoch,
                switch (mutation) {
                    case LOST_REPLICAS_NOT_TOLD -> wasLetIn ? lost : List.of();
                    case DAMAGE_NOT_TOLD -> wasLetIn ? List.of() : lost;
                    case TAIL_LENGTHS_NOT_TOLD ->
                        lost.stream()
                                .map(replica -> new LostReplica(replica.partition(), replica.cause(), -1, 0))
                                .toList();
                    default -> lost;
                });
    }

    SessionEffect execute(SessionEffect effect) {
        if (mutation != Mutation.LOSSES_SENT_ONCE || !(effect instanceof SessionEffect.SendUnfence)) {
            return effect;
        }
        boolean isRepeated = hasAskedToBeLetIn;
        hasAskedToBeLetIn = true;
        return isRepeated ? new SessionEffect.SendUnfence(List.of()) : effect;
    }
}
