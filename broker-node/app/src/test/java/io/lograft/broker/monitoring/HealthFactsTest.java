package io.lograft.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.app.config.MetadataQuorumConfig;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What keeps a cluster of three live brokers from being healthy. */
class HealthFactsTest {
    private final ClusterFixture cluster = new ClusterFixture();

    private static List<BrokerId> ids(int... ids) {
        return IntStream.of(ids).mapToObj(BrokerId::new).toList();
    }

    private VoterShortage shortage(List<BrokerId> configured, List<BrokerId> voters) {
        return VoterShortage.of(configured, voters, cluster.image());
    }

    @Test
    void configuredBrokersThatDoNotVoteAreMissing() {
        assertThat(shortage(ids(1, 2, 3), ids(1, 2, 3))).isEqualTo(new VoterShortage(3, 0, ids()));
        assertThat(shortage(ids(1, 2, 3), ids(1, 3))).isEqualTo(new VoterShortage(3, 1, ids(2)));
        assertThat(shortage(ids(1, 2, 3), ids(3))).as("after a restore").isEqualTo(new VoterShortage(3, 2, ids(1, 2)));
    }

    @Test
    void votersThatWereRemovedOnPurposeAreNotMissing() {
        assertThat(shortage(ids(1, 2, 3), ids(2, 3, 4))).as("replaced").isEqualTo(new VoterShortage(3, 0, ids()));
        assertThat(shortage(ids(1, 2, 3, 4, 5), ids(1, 2, 3)))
                .as("forgotten")
                .isEqualTo(new VoterShortage(3, 0, ids()));
    }

    @Test
    void twoVotersAreTooFewUnlessTwoAreConfigured() {
        assertThat(shortage(ids(1), ids(1, 2))).isEqualTo(new VoterShortage(3, 1, ids()));
        assertThat(shortage(ids(1, 2, 9), ids(1, 2))).isEqualTo(new VoterShortage(3, 1, ids()));
        assertThat(shortage(ids(1, 2), ids(1, 2)).missingCount()).isZero();
        assertThat(shortage(ids(1), ids(1)).missingCount()).isZero();
    }

    /** Kafka's files for a dynamic quorum name addresses, and no broker ids. */
    @Test
    void anAddressWithoutAnIdIsNoMissingVoter() {
        List<BrokerId> unknown = List.of(MetadataQuorumConfig.UNKNOWN_VOTER);
        assertThat(shortage(unknown, ids(1)).missingCount()).isZero();
        assertThat(shortage(unknown, ids(1, 2, 3)).missingCount()).isZero();
        assertThat(shortage(unknown, ids(1, 3))).isEqualTo(new VoterShortage(3, 1, ids()));
    }

    private void announce(int broker, String... hosts) {
        cluster.carryOut(new MetadataCommand.AnnounceKafkaAddresses(
                cluster.image().broker(new BrokerId(broker)).orElseThrow().ref(),
                Stream.of(hosts).map(host -> new BrokerAddress(host, 9092, "")).toList()));
    }

    @Test
    void aLeaderWithoutAKafkaListenerIsUnreachableIfOthersHaveOne() {
        announce(1, "a");
        announce(2, "b");
        assertThat(KafkaUnreachableLeaderFinder.of(cluster.image()))
                .as("broker 3 leads nothing")
                .isEmpty();
        cluster.topic("orders", 3);
        assertThat(KafkaUnreachableLeaderFinder.of(cluster.image())).isEqualTo(ids(3));
        announce(3, "c");
        assertThat(KafkaUnreachableLeaderFinder.of(cluster.image())).isEmpty();
    }

    @Test
    void aClusterWithoutKafkaListenersHasNoUnreachableLeader() {
        cluster.topic("orders", 3);
        assertThat(KafkaUnreachableLeaderFinder.of(cluster.image())).isEmpty();
    }

    @Test
    void leadersThatShareTheirOnlyAddressAreUnreachable() {
        cluster.topic("orders", 3);
        announce(1, "localhost");
        announce(2, "localhost");
        announce(3, "localhost", "c");
        assertThat(KafkaUnreachableLeaderFinder.of(cluster.image())).isEqualTo(ids(1, 2));
    }
}
