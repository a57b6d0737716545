package io.lograft.broker.gateway.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.client.LograftException;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.model.BrokerId;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** This is broker 1, which is not in sync. No other broker can be reached, so a fetch shows all that it would ask. */
final class NearestReplicaSourceTest {
    private final ClusterFixture cluster = new ClusterFixture();

    @Test
    void aFollowerIsAskedBeforeTheLeaderIfOnlyItIsInThisRack() {
        cluster.topic("orders", 1);
        cluster.fence(1);
        int leader = cluster.image()
                .topic("orders")
                .orElseThrow()
                .partitions()
                .getFirst()
                .leader();
        int follower = leader == 2 ? 3 : 2;
        assertThat(askedBrokers()).containsExactly(leader);

        putInRack(1);
        assertThat(askedBrokers()).containsExactly(leader);

        putInRack(follower);
        assertThat(askedBrokers()).containsExactly(follower, leader);

        putInRack(leader);
        assertThat(askedBrokers()).containsExactly(leader);
    }

    @Test
    void aLongPollLeavesAFencedFollowerForTheLeader() throws InterruptedException {
        cluster.topic("orders", 1);
        cluster.fence(1);
        int leader = askedBrokers().getFirst();
        int follower = leader == 2 ? 3 : 2;
        putInRack(1);
        putInRack(follower);
        BatchSource source =
                new NearestReplicaSource(cluster, null, BrokerMetrics.NONE, broker -> Optional.of(new SilentChannel()));
        AtomicInteger waitCount = new AtomicInteger();

        assertThat(source.fetch(request(), () -> {
                    if (waitCount.incrementAndGet() > 1) {
                        return 0;
                    }
                    cluster.fence(follower);
                    return 1;
                }))
                .isEmpty();

        assertThat(waitCount).hasValue(1);
        assertThat(askedBrokers()).containsExactly(leader);
    }

    private BatchSource.Request request() {
        PartitionId id =
                new PartitionId(cluster.image().topic("orders").orElseThrow().id(), 0);
        return new BatchSource.Request(id, 0, Isolation.COMMITTED, 1, Tenant.UNKNOWN);
    }

    private void putInRack(int broker) {
        cluster.apply(List.of(new MetadataRecord.SettingsRecord(
                SettingsOwner.broker(new BrokerId(broker)), new TreeMap<>(Map.of("broker.rack", "here")))));
    }

    private List<Integer> askedBrokers() {
        List<Integer> asked = new ArrayList<>();
        BatchSource source = new NearestReplicaSource(cluster, null, BrokerMetrics.NONE, broker -> {
            asked.add(broker.value());
            return Optional.empty();
        });
        assertThatThrownBy(() -> source.fetch(request(), () -> 1)).isInstanceOf(LograftException.class);
        return asked;
    }

    private static final class SilentChannel extends Channel {
        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<R> listener, Metadata headers) {}

                @Override
                public void request(int count) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }

        @Override
        public String authority() {
            return "silent";
        }
    }
}
