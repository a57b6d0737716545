package io.lograft.broker.app.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The internal topics of a cluster that lacks brokers. */
final class FirstCoordinatorTest {
    @Test
    void eachIsCreatedWithTwoOfThreeBrokersButNotWithOneAndGrowsLater() {
        for (InternalTopic kind : InternalTopic.values()) {
            ClusterFixture cluster = new ClusterFixture();
            CoordinatorTopic first = new CoordinatorTopic(
                    kind,
                    cluster::image,
                    cluster,
                    new CoordinatorTopic.Settings(4, 3, 1 << 20, ConfiguredTopicDefaults.STANDARD));
            cluster.fence(2);
            cluster.fence(3);
            assertThat(first.find("a").join()).isInstanceOf(LeaderLookupResult.Missing.class);

            unfence(cluster, 2);
            assertThat(first.find("a").join()).isInstanceOf(LeaderLookupResult.Found.class);

            unfence(cluster, 3);
            cluster.carryOut(new MetadataCommand.AddMissingReplicas());
            assertThat(cluster.image().topic(kind.topicName()).orElseThrow().partitions())
                    .allMatch(partition -> partition.replicas().size() == 3);
        }
    }

    private static void unfence(ClusterFixture cluster, int id) {
        cluster.carryOut(new MetadataCommand.UnfenceBroker(
                cluster.image().brokers().get(new BrokerId(id)).ref(), List.of()));
    }
}
