package io.lograft.it.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.group.GroupListing;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.DeliveryOutcome;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.queue.Queues;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator's calls about a queue whose leaders, coordinator and store are on different brokers. */
@Tag("groups")
@Timeout(300)
@Tag("long")
class QueuesOnThreeBrokersTest {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final int PARTITIONS = 3;
    private static final String QUEUE = "billing";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @Test
    void callsFindTheNewLeadersAndCoordinatorAfterABrokerDies(@TempDir Path directory) throws IOException {
        brokers.start(directory);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            ReplicatedTopics.create(
                    cluster.admin(),
                    NewTopic.of("jobs").withPartitions(PARTITIONS).withReplication(3));
            Queues queues = cluster.queues();
            queues.create(NewQueue.of(QUEUE, "jobs"));
            Producer producer = cluster.producer();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(ProducerRecord.of("jobs", "job").withPartition(partition))
                        .join();
            }
            try (QueueConsumer worker = cluster.queue(QUEUE)) {
                receiveAll(worker).forEach(job -> queues.settle(QUEUE, job.receipt(), DeliveryOutcome.reject("odd")));
            }
            Eventually.holds(
                    WAIT,
                    "all jobs are dead letters",
                    () -> queues.describe(QUEUE).lag() == 0);

            int coordinator = queues.describe(QUEUE).coordinator();
            brokers.kill(List.of(coordinator));

            assertThat(queues.redrive(QUEUE)).isEqualTo(new Queues.Redriven(PARTITIONS, PARTITIONS, 0));
            assertThat(queues.list())
                    .singleElement()
                    .extracting(GroupListing::groupId)
                    .isEqualTo(QUEUE);
            assertThat(queues.describe(QUEUE).coordinator()).isNotEqualTo(coordinator);
            try (QueueConsumer worker = cluster.queue(QUEUE)) {
                assertThat(receiveAll(worker))
                        .extracting(job -> job.record().partition())
                        .containsExactlyInAnyOrder(0, 1, 2);
            }
        }
    }

    private static List<Delivery> receiveAll(QueueConsumer worker) {
        List<Delivery> jobs = new ArrayList<>();
        while (jobs.size() < PARTITIONS) {
            List<Delivery> more = worker.receive(WAIT);
            assertThat(more).isNotEmpty();
            jobs.addAll(more);
        }
        return jobs;
    }
}
