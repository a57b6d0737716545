package io.lograft.cli.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.ClusterDescription;
import io.lograft.client.QuorumDescription;
import io.lograft.client.TopicDescription;
import io.lograft.client.fake.QuorumDescriptionFixture;
import io.lograft.model.TopicId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BrokerStopSafetyCheckerTest {
    @SafeVarargs
    private static List<TopicDescription> topic(int minimum, List<Integer>... inSync) {
        List<TopicDescription.Partition> partitions = IntStream.range(0, inSync.length)
                .mapToObj(number -> partition(
                        number,
                        inSync[number].get(0),
                        1,
                        1,
                        List.of(1, 2, 3),
                        inSync[number],
                        List.of(),
                        -1,
                        Optional.empty(),
                        Optional.empty(),
                        List.of()))
                .toList();
        return List.of(new TopicDescription(
                "orders",
                new TopicId(1, 2),
                partitions,
                Map.of("min.insync.replicas", Integer.toString(minimum)),
                false));
    }

    private static QuorumDescription quorum(long... silentMs) {
        return QuorumDescriptionFixture.quorum(
                1,
                1,
                9,
                9,
                -1,
                IntStream.range(0, silentMs.length)
                        .mapToObj(index -> new QuorumDescription.Voter(
                                index + 1, "host:7401", 9, 0, silentMs[index], false, "0123456789ab", false))
                        .toList());
    }

    @Test
    void stoppingABrokerOfAHealthyClusterHasNoRisk() {
        assertThat(BrokerStopSafetyChecker.risks(2, topic(2, List.of(1, 2, 3)), quorum(0, 50, 50), List.of()))
                .isEmpty();
    }

    @Test
    void partitionsThatNeedTheBrokerAreNamed() {
        assertThat(BrokerStopSafetyChecker.risks(
                        2, topic(2, List.of(1, 2), List.of(2), List.of(1, 3)), quorum(0, 50, 50), List.of()))
                .containsExactly(
                        "1 partition would have no leader (orders-1)",
                        "1 partition would refuse records with acks=all (orders-0)");
    }

    @Test
    void theLastMajorityOfVotersIsNeeded() {
        assertThat(BrokerStopSafetyChecker.risks(2, List.of(), quorum(0, 50, 9_000), List.of()))
                .containsExactly("the metadata could no longer be changed: 1 of 3 voters would be left");
        assertThat(BrokerStopSafetyChecker.risks(3, List.of(), quorum(0, 50, 9_000), List.of()))
                .as("it is silent already")
                .isEmpty();
    }

    @Test
    void aHungReplicaThatIsStillInSyncIsNoSpare() {
        ClusterDescription.Sickness hung =
                new ClusterDescription.Sickness("hung-disk", "advised", "d", "it hangs", Instant.EPOCH);
        List<ClusterDescription.Broker> brokers = List.of(new ClusterDescription.Broker(
                3, "host", 7400, false, 5, true, false, 1, 0, false, 0, 0, "", false, List.of(hung)));
        List<TopicDescription> topics = topic(2, List.of(1, 2, 3));

        assertThat(BrokerStopSafetyChecker.risks(2, topics, quorum(0, 50, 50), brokers))
                .containsExactly("1 partition would depend on a sick broker (orders-0)");
        assertThat(BrokerStopSafetyChecker.risks(3, topics, quorum(0, 50, 50), brokers))
                .isEmpty();
    }

    /** Creates a partition without doubtful replicas. */
    private static TopicDescription.Partition partition(
            int number,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> eligible,
            int lastUncleanEpoch,
            Optional<TopicDescription.Log> log,
            Optional<TopicDescription.Reassignment> reassignment,
            List<TopicDescription.Replica> replicaStates) {
        return new TopicDescription.Partition(
                number,
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                isr,
                eligible,
                List.of(),
                lastUncleanEpoch,
                log,
                reassignment,
                replicaStates,
                Optional.empty(),
                List.of(),
                false);
    }
}
