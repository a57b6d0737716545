package io.lograft.broker.api.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.api.RecordingClient;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.kafka.ScriptedQueues;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.LeaseRecordsRequest;
import io.lograft.proto.v1.LeaseRecordsResponse;
import io.lograft.proto.v1.PartitionSettlements;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class QueueWorkerStreamHandlerTest {
    private static final int PER_MESSAGE = 500;

    private final ClusterFixture cluster = new ClusterFixture();
    private final RecordingClient<LeaseRecordsResponse> client = new RecordingClient<>();
    private boolean hasWork;
    private final EventLoop loop = EventLoop.withoutThread("session", Clock.SYSTEM, () -> hasWork = true);
    private final QueueWorkerStreamHandler session = new QueueWorkerStreamHandler(
            new ScriptedQueues(),
            new QueueSettingsView(cluster, new EffectiveSettingResolver(cluster.self(), Map.of())),
            loop,
            client);

    @Test
    void aClientThatLeavesItsAnswersUnreadIsNotReadUntilItCatchesUp() {
        client.isReady = false;
        LeaseRecordsRequest.Builder start = LeaseRecordsRequest.newBuilder();
        start.getStartBuilder().setQueue("billing").setMember("one");
        send(start);
        PartitionSettlements one = PartitionSettlements.newBuilder()
                .setPartition(QueueServiceCodec.message(new PartitionId(new TopicId(1, 2), 0)))
                .build();
        LeaseRecordsRequest.Builder settlements =
                LeaseRecordsRequest.newBuilder().addAllSettlements(Collections.nCopies(PER_MESSAGE, one));

        int sentCount = 1;
        for (;
                sentCount < client.requested && sentCount * PER_MESSAGE < 2 * QueueWorkerStreamHandler.UNREAD_MAX;
                sentCount++) {
            send(settlements);
        }
        assertThat(client.messages.stream()
                        .mapToInt(LeaseRecordsResponse::getSettledCount)
                        .sum())
                .isBetween(QueueWorkerStreamHandler.UNREAD_MAX, QueueWorkerStreamHandler.UNREAD_MAX + PER_MESSAGE);

        client.isReady = true;
        client.onReady.run();
        runLoop();
        assertThat(client.requested).isEqualTo(sentCount + 1);
    }

    private void send(LeaseRecordsRequest.Builder request) {
        session.onNext(request.build());
        runLoop();
    }

    private void runLoop() {
        while (hasWork) {
            hasWork = false;
            loop.runBatch();
        }
    }
}
