package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An idempotent producer for each topic but the stage's results. After a refusal it takes a new producer id. */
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
        List<String> topics = List.of(CombinedTopics.ORDERS, CombinedTopics.PRICES, CombinedTopics.JOBS);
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
        private final CombinedClient client;
        private final String topic;
        private final int pauseMsMax = world.between(200, 800);
        private final Map<PartitionId, Integer> sequences = new HashMap<>();
        private Optional<Long> producerId = Optional.empty();

        Writer(CombinedCluster cluster, String topic) {
            this.cluster = cluster;
            this.client = new CombinedClient(cluster);
            this.topic = topic;
        }

        void next() {
            cluster.after(world.between(0, pauseMsMax), () -> {
                List<Incarnation> partitions = cluster.partitions(topic);
                if (cluster.isHealed()) {
                    runningCount--;
                } else if (partitions.isEmpty()) {
                    next();
                } else if (producerId.isEmpty()) {
                    askForId(partitions.getFirst());
                } else {
                    send(partitions.get(world.between(0, partitions.size() - 1)));
                }
            });
        }

        private void askForId(Incarnation any) {
            client.<Optional<Long>>toLeader(any.id(), (broker, at) -> broker.producerId(), answer -> {
                producerId = answer.flatMap(id -> id);
                sequences.clear();
                next();
            });
        }

        private void send(Incarnation partition) {
            List<Write> batch = run.ledger().batch(partition, Optional.empty());
            int sequence = sequences.merge(partition.id(), batch.size(), Integer::sum) - batch.size();
            BatchOptions options =
                    BatchOptions.idempotent(Compression.NONE, producerId.orElseThrow(), (short) 0, sequence);
            client.produce(batch, options, Optional.empty(), isAcknowledged -> {
                producerId = producerId.filter(id -> isAcknowledged);
                next();
            });
        }
    }
}
