package io.lograft.broker.gateway.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.client.LograftException;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.model.BrokerId;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
        var request =
                new BatchSource.Request(new TopicPartition("orders", 0), 0, Isolation.COMMITTED, 1, Tenant.UNKNOWN);
        assertThatThrownBy(() -> source.fetch(request, () -> 1)).isInstanceOf(LograftException.class);
        return asked;
    }
}
