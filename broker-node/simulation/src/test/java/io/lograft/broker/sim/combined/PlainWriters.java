package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.List;
import java.util.Optional;

/** An idempotent producer for each topic but the stage's results.  */
final class PlainWriters implements CombinedPart {
    private final CombinedRun run;
    private final SimWorld world;
    private int runningCount;

    PlainWriters(CombinedRun run) {
        this.run = run;
        this.world = run.world();
    }

    @Override
    public void begin(CombinedCluster cluster) {
        List<String> topics = List.of(
                CombinedTopics.ORDERS,
                CombinedTopics.PRICES,
                CombinedTopics.JOBS,
                run.topics().input().topic);
        runningCount = topics.size();
        topics.forEach(topic -> new Writer(cluster, topic).next());
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        return runningCount == 0
                ? Optional.empty()
                : Optional.of(Invariant.NOTHING_HANGS.broken("a producer waits for an acknowledgement"));
    }

    private final class Writer {
        private final CombinedCluster cluster;
        private final PlainProducer producer;
        private final String topic;
        private final int pauseMsMax;

        Writer(CombinedCluster cluster, String topic) {
            this.cluster = cluster;
            this.producer = new PlainProducer(cluster);
            this.topic = topic;
            // The purging stage's input has to fill several segments between two restore points.
            this.pauseMsMax = topic.equals(run.topics().input().topic) ? 200 : world.between(200, 800);
        }

        void next() {
            cluster.after(world.between(0, pauseMsMax), () -> {
                List<Incarnation> partitions = cluster.partitions(topic);
                if (cluster.isHealed()) {
                    runningCount--;
                } else if (partitions.isEmpty()) {
                    next();
                } else {
                    Incarnation partition = partitions.get(world.between(0, partitions.size() - 1));
                    producer.send(run.ledger().batch(partition, Optional.empty()), isAcknowledged -> next());
                }
            });
        }
    }
}
