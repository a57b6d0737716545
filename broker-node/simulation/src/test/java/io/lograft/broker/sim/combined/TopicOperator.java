package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestoreTopicResponse;
import java.util.List;
import java.util.Optional;

/**
 * Deletes one topic after the other. It then restores the topic, or creates a new one with its name. After clients have
 * used that one, it may restore the deleted one beside it under another name.
 */
final class TopicOperator implements CombinedPart {
    private final CombinedRun run;
    private final SimWorld world;
    private CombinedCluster cluster;
    private CombinedClient client;
    /** The topic that the operator is at. */
    private Optional<String> task = Optional.empty();

    TopicOperator(CombinedRun run) {
        this.run = run;
        this.world = run.world();
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
        client = new CombinedClient(cluster);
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
        task = Optional.of(name);
        cluster.after(world.between(0, world.chance(0.3) ? 100 : 4_000), () -> {
            if (world.chance(0.55)) {
                restore(name, id, "");
            } else {
                recreate(name, world.chance(0.5) ? this::next : () -> restore(name, id, name + "." + id.low()));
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

    private void restore(String name, TopicId id, String newName) {
        boolean isRestored = cluster.image().topic(id).isPresent();
        if (!isRestored && !cluster.image().remote().isRestorable(id)) {
            recreate(name, this::next);
            return;
        }

        client.<RestoreTopicResponse>operate(broker -> broker.restores().restoreTopic(name, id, newName), reply -> {
            if (reply.isEmpty()) {
                cluster.after(world.between(50, 500), () -> restore(name, id, newName));
                return;
            }
            run.tally().count(newName.isEmpty() ? Tally.Event.TOPIC_RESTORED : Tally.Event.TOPIC_RESTORED_AS_ANOTHER);
            if (!reply.get().getIsComplete() || reply.get().getGroupsAtRiskCount() > 0) {
                run.fail(Invariant.DELETION_LOSES_NOTHING, "the restore of " + name + " reports " + reply.get());
            }
            next();
        });
    }

    private void recreate(String name, Runnable then) {
        if (cluster.image().topic(name).isPresent()) {
            then.run();
        } else if (run.topics().create(cluster, name)) {
            run.tally().count(Tally.Event.TOPIC_RECREATED);
            then.run();
        } else {
            cluster.after(200, () -> recreate(name, then));
        }
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        return task.map(name -> Invariant.RESTORE_ENDS.broken("the topic " + name + " does not come back"));
    }
}
