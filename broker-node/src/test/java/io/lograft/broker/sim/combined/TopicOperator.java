package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Deletes one topic after the other, and restores it or creates a new one with its name. */
final class TopicOperator implements CombinedPart {
    private final CombinedRun run;
    private final SimWorld world;
    private CombinedCluster cluster;
    /** What the operator is doing. */
    private Optional<String> task = Optional.empty();

    TopicOperator(CombinedRun run) {
        this.run = run;
        this.world = run.world();
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
        next();
    }

    private void next() {
        task = Optional.empty();
        cluster.after(world.between(1_000, 6_000), () -> {
            if (!cluster.isHealed()) {
                List<String> names = CombinedTopics.OF_PRODUCERS;
                delete(names.get(world.between(0, names.size() - 1)));
            }
        });
    }

    private void delete(String name) {
        TopicId id = cluster.image().topic(name).orElseThrow().id();
        if (world.chance(0.4)) {
            blindABroker();
        }
        if (!cluster.administer(new MetadataCommand.DeleteTopic(name, Optional.empty()))) {
            next();
            return;
        }
        task = Optional.of("bringing back " + name);
        cluster.after(world.between(0, world.chance(0.5) ? 100 : 2_000), () -> {
            if (world.chance(0.75)) {
                restore(name, id);
            } else {
                recreate(name);
            }
        });
    }

    /** A broker hears of the deletion only together with the restore, or never. It is often a group's coordinator. */
    private void blindABroker() {
        int broker = cluster.coordinator(InternalTopic.OFFSETS, GroupConsumers.WITHOUT_EPOCHS)
                .flatMap(cluster.image()::partition)
                .filter(partition -> world.chance(0.7))
                .map(PartitionImage::leader)
                .orElseGet(() -> world.between(1, cluster.sim().size()));
        SimProcess process = cluster.sim().process(broker);
        if (process != null) {
            int pauseMs = world.between(200, 2_500);
            process.pauseUntil(world.nowMs() + pauseMs);
            if (world.chance(0.7)) {
                cluster.after(pauseMs - 1, () -> cluster.kill(broker));
            }
        }
    }

    private void restore(String name, TopicId id) {
        if (!cluster.image().remote().isRestorable(id)) {
            recreate(name);
        } else if (IntStream.rangeClosed(1, cluster.sim().size())
                .mapToObj(cluster.sim()::process)
                .anyMatch(process -> process == null
                        || !process.member().session().image().remote().isRestorable(id)
                        || process.member()
                                .registry()
                                .find(new PartitionId(id, 0))
                                .isPresent())) {
            // The operator waits until all brokers have carried out the deletion.
            cluster.after(1_000, () -> restore(name, id));
        } else if (cluster.administer(
                new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(id, world.nextLong())))) {
            run.tally().count(Tally.Event.TOPIC_RESTORED);
            next();
        } else {
            cluster.after(200, () -> restore(name, id));
        }
    }

    private void recreate(String name) {
        if (run.topics().create(cluster, name)) {
            run.tally().count(Tally.Event.TOPIC_RECREATED);
            next();
        } else {
            cluster.after(200, () -> recreate(name));
        }
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        return task.map(open -> Invariant.RESTORE_ENDS.broken("the operator is still " + open));
    }
}
