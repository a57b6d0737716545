package io.lograft.cli.reassign;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.lograft.cli.CliContext;
import io.lograft.cli.Deadline;
import io.lograft.client.Lograft;
import io.lograft.client.fake.FakeCluster;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.BalanceServiceGrpc;
import io.lograft.proto.v1.DescribeBalanceRequest;
import io.lograft.proto.v1.DescribeBalanceResponse;
import io.lograft.proto.v1.DescribeStorageRequest;
import io.lograft.proto.v1.DescribeStorageResponse;
import io.lograft.proto.v1.RemoteStorageServiceGrpc;
import io.lograft.wire.WireBytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests the wait for the logs of deleted topics. */
final class BrokerDecommissionerTest {
    private final List<Long> pollTimesNs = new CopyOnWriteArrayList<>();

    /** Reports a deleted topic on broker 9 in its first two responses. */
    private final class Storage extends RemoteStorageServiceGrpc.RemoteStorageServiceImplBase {
        @Override
        public void describeStorage(DescribeStorageRequest request, StreamObserver<DescribeStorageResponse> client) {
            pollTimesNs.add(System.nanoTime());
            DescribeStorageResponse.Builder response = DescribeStorageResponse.newBuilder();
            if (pollTimesNs.size() <= 2) {
                response.addDeletedTopicsBuilder()
                        .setTopic("orders")
                        .setTopicId(WireBytes.topicId(new TopicId(1, 2)))
                        .addBrokersWithLogs(9);
            }
            client.onNext(response.build());
            client.onCompleted();
        }
    }

    /** Reports no moves. */
    private static final class Balance extends BalanceServiceGrpc.BalanceServiceImplBase {
        @Override
        public void describeBalance(DescribeBalanceRequest request, StreamObserver<DescribeBalanceResponse> client) {
            client.onNext(DescribeBalanceResponse.getDefaultInstance());
            client.onCompleted();
        }
    }

    @Test
    void pausesBetweenPolls() throws InterruptedException {
        CliContext context = new CliContext(
                null, null, Optional.empty(), Optional.empty(), null, null, null, System.err, null, null);
        try (FakeCluster brokers = new FakeCluster(1, broker -> List.of(new Storage(), new Balance()));
                Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            new BrokerDecommissioner(context, cluster.admin(), 9, Deadline.unlimited()).awaitDeletedTopics();
        }

        assertThat(Duration.ofNanos(pollTimesNs.get(2) - pollTimesNs.get(1))).isGreaterThan(Duration.ofMillis(400));
    }
}
