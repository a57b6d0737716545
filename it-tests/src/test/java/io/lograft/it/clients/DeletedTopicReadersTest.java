package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.RawCalls;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Readers learn that their topic was deleted, so that they neither wait in silence nor skip records of a new one. */
@Tag("clients")
class DeletedTopicReadersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final NewTopic ORDERS = NewTopic.of("orders").withPartitions(1);

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    @Test
    void aSubscribeStreamDoesNotContinueInARecreatedTopic() throws Exception {
        try (Lograft cluster = Lograft.connect(shared.bootstrap())) {
            cluster.admin().createTopic(ORDERS);
            ByteString oldId = subscribe(Map.of()).getTopicId();
            assertThat(subscribe(Map.of("orders", oldId)).getOffset()).isEqualTo(3);

            cluster.admin().deleteTopic("orders");
            cluster.admin().createTopic(ORDERS);
            Eventually.holds(
                    PATIENCE,
                    "the broker serves the new topic",
                    () -> !subscribe(Map.of()).getTopicId().equals(oldId));

            assertThatThrownBy(() -> subscribe(Map.of("orders", oldId)))
                    .isInstanceOf(StatusException.class)
                    .hasMessageContaining("topic 'orders' was deleted and recreated");
        }
    }

    @Test
    void aQueueWorkerWarnsWhileItsTopicIsMissing() {
        try (Lograft cluster = Lograft.connect(shared.bootstrap())) {
            cluster.admin().createTopic(ORDERS);
            try (QueueConsumer worker = cluster.queue("waiting-for-orders").subscribe(List.of("orders"))) {
                cluster.admin().deleteTopic("orders");
                Eventually.holds(
                        PATIENCE,
                        "the worker warns",
                        () -> worker.currentWarnings().toString().contains("there is no topic 'orders'"));

                cluster.admin().createTopic(ORDERS);
                Eventually.holds(
                        PATIENCE,
                        "the warning ends",
                        () -> worker.currentWarnings().isEmpty());
            }
        }
    }

    private SubscribeResponse.AssignedPartition subscribe(Map<String, ByteString> topicIds)
            throws InterruptedException, StatusException {
        try (RawCalls calls = new RawCalls(shared.brokers().address(1))) {
            var stream = LogServiceGrpc.newBlockingV2Stub(calls.channel())
                    .withDeadlineAfter(PATIENCE)
                    .subscribe();
            stream.write(SubscribeRequest.newBuilder()
                    .setStart(SubscribeRequest.Start.newBuilder()
                            .addPositions(SubscribeRequest.Position.newBuilder()
                                    .setTopic("orders")
                                    .setOffset(3))
                            .putAllTopicIds(topicIds)
                            .setCreditBytes(1_000))
                    .build());
            return stream.read().getAssigned(0);
        }
    }
}
