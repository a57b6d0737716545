package io.lograft.broker.sim.combined;

import io.lograft.model.PartitionId;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** An idempotent producer with one batch at a time. After a refusal it takes a new producer id. */
final class PlainProducer {
    private final CombinedCluster cluster;
    private final CombinedClient client;
    private final Map<PartitionId, Integer> sequences = new HashMap<>();
    private Optional<Long> producerId = Optional.empty();

    PlainProducer(CombinedCluster cluster) {
        this.cluster = cluster;
        this.client = new CombinedClient(cluster);
    }

    /** Tells whether the batch is acknowledged. */
    void send(List<Write> batch, Consumer<Boolean> answer) {
        PartitionId partition = batch.getFirst().partition.id();
        if (producerId.isEmpty()) {
            client.<Optional<Long>>toLeader(partition, (broker, at) -> broker.producerId(), reply -> {
                producerId = reply.flatMap(id -> id);
                sequences.clear();
                producerId.ifPresentOrElse(id -> send(batch, answer), () -> answer.accept(false));
            });
            return;
        }
        int sequence = sequences.merge(partition, batch.size(), Integer::sum) - batch.size();
        BatchOptions options = BatchOptions.idempotent(Compression.NONE, producerId.orElseThrow(), (short) 0, sequence);
        client.produce(batch, options, Optional.empty(), isAcknowledged -> {
            producerId = producerId.filter(id -> isAcknowledged);
            answer.accept(isAcknowledged);
        });
    }

    CombinedCluster cluster() {
        return cluster;
    }
}
