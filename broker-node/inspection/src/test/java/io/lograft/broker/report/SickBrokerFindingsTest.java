package io.lograft.broker.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.BrokerFencing;
import io.lograft.client.ClusterDescription;
import io.lograft.client.TopicDescription;
import io.lograft.model.Problem;
import io.lograft.model.TopicId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the tools say about the hung disk of broker 3. */
class SickBrokerFindingsTest {
    private static final String SICK = "broker 3 is sick: a write hangs";
    private static final String REPAIR = "repair or replace that disk";

    private static ClusterDescription cluster(String stage) {
        ClusterDescription.Sickness hung =
                new ClusterDescription.Sickness("hung-disk", stage, "d", SICK, Instant.EPOCH);
        ClusterDescription.Broker third = new ClusterDescription.Broker(
                3, "host", 7400, false, 5, true, false, 1, 0, false, 0, 0, "", false, List.of(hung));
        return ClusterDescriptionFixture.cluster("c", 1, 1, List.of(third), 7, 9, List.of(1, 2, 3), 1, 1, 0, 0);
    }

    private static TopicDescription.Partition partition(
            List<Integer> isr, Optional<TopicDescription.Reassignment> move) {
        return TopicDescriptionFixture.partition(
                0,
                isr.getFirst(),
                1,
                1,
                List.of(1, 3),
                isr,
                List.of(),
                -1,
                Optional.of(TopicDescriptionFixture.log(0, 9, 9, 90)),
                move,
                List.of());
    }

    private static List<Finding> explained(String stage, Integer... isr) {
        TopicDescription.Partition partition = partition(List.of(isr), Optional.empty());
        TopicDescription topic = new TopicDescription(
                "orders", new TopicId(1, 2), List.of(partition), Map.of("min.insync.replicas", "1"), false);
        BrokerFencing live = new BrokerFencing(3, "host:7400", 5, false, false, "", Optional.empty(), 1, 1);
        return PartitionFindings.of(topic, partition, cluster(stage), List.of(live)).stream()
                .map(finding -> finding.explained(Snapshots.NOW))
                .toList();
    }

    @Test
    void healthGivesTheAgeOfASicknessButNotOfAProbation() {
        Map<Problem, Duration> ages = Map.of(Problem.BROKER_SICK, Duration.ofSeconds(16));
        assertThat(Snapshots.findings(cluster("excluded"), Optional.empty(), ages)
                        .sentences())
                .containsExactly(SICK + ", for 16 s");
        assertThat(Snapshots.findings(cluster("probation"), Optional.empty(), ages)
                        .sentences())
                .containsExactly(SICK);
    }

    @Test
    void explainNamesTheBrokerInEachRole() {
        assertThat(explained("advised", 3, 1)).contains(new Finding("is led by broker 3, and " + SICK, REPAIR));
        assertThat(explained("advised", 1, 3))
                .containsExactly(new Finding("has an in-sync replica at broker 3, and " + SICK, REPAIR));
        assertThat(explained("excluded", 1))
                .containsExactly(new Finding("lacks its replica at broker 3, and " + SICK, REPAIR));
        assertThat(explained("probation", 1)).extracting(Finding::next).containsExactly("");
    }

    @Test
    void aMoveNamesTheSickBrokerThatItWaitsFor() {
        PartitionMoveProgress move = PartitionMoveProgress.of(
                "orders",
                partition(List.of(1), Optional.of(new TopicDescription.Reassignment(List.of(1), List.of(3), 0))));
        assertThat(move.blockedReason(cluster("excluded"))).contains("waits for broker 3, which is sick");
    }
}
