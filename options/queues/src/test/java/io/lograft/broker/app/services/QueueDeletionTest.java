package io.lograft.broker.app.services;

import static io.lograft.broker.app.services.QueueBench.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.model.PartitionId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class QueueDeletionTest {
    @Test
    void theStateOfADeletedTopicGoesWithItsQueue() {
        QueueBench bench = new QueueBench();
        PartitionId mails = bench.createTopic("mails", Map.of("remote.storage.enable", "true"));
        bench.run(mails, new QueuePartitionAdminOperation.Start());
        bench.cluster.deleteTopic("mails");
        assertThat(bench.cluster.metadata.image().remote().isRestorable(mails.topic()))
                .isTrue();
        assertThat(stateCount(bench)).isEqualTo(1);

        assertThat(bench.cluster
                        .await(bench.queues().delete(QUEUE, Optional.empty()))
                        .message())
                .isEmpty();

        assertThat(stateCount(bench)).isZero();
        assertThat(bench.cluster.await(bench.queues().topics(QUEUE)).topics()).isEmpty();
    }

    private static int stateCount(QueueBench bench) {
        return bench.cluster.members().stream()
                .flatMap(member ->
                        bench.cluster.await(bench.cluster.queuesOf(member).snapshots()).stream())
                .mapToInt(shard -> shard.entries().size())
                .sum();
    }
}
