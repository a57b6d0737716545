package io.lograft.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.report.ClusterJson;
import io.lograft.client.TopicDescription.Reassignment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Health checks and rolling restarts wait until the filters of {@code kafka-topics.sh --describe} print nothing. */
class TopicsToolFormatterTest {
    private static final String UNDER_REPLICATED = "under-replicated-partitions";
    private static final String UNDER_MIN = "under-min-isr-partitions";
    private static final String AT_MIN = "at-min-isr-partitions";

    @Test
    void theMinimumIsAtMostTheNumberOfReplicas() {
        assertThat(filters(List.of(1), List.of(1), Optional.empty())).containsExactly(AT_MIN);
        assertThat(filters(List.of(1, 2), List.of(1), Optional.empty())).containsExactly(UNDER_REPLICATED, UNDER_MIN);
    }

    @Test
    void aReplicaThatIsBeingAddedIsNotMissing() {
        Optional<Reassignment> move = Optional.of(new Reassignment(List.of(1, 2, 3), List.of(1, 2, 4), 0));
        Optional<Reassignment> growth = Optional.of(new Reassignment(List.of(1), List.of(1, 2, 3), 0));

        assertThat(filters(List.of(1, 2, 3, 4), List.of(1, 2, 3), move)).isEmpty();
        assertThat(filters(List.of(1, 2, 3, 4), List.of(1, 2), move)).containsExactly(UNDER_REPLICATED, AT_MIN);
        assertThat(filters(List.of(1, 2, 3), List.of(1), growth)).containsExactly(AT_MIN);
    }

    /** Returns the options that list this partition of a topic with min.insync.replicas=2. */
    private static List<String> filters(List<Integer> replicas, List<Integer> isr, Optional<Reassignment> move) {
        Optional<Long> none = Optional.empty();
        ClusterJson.Partition partition = new ClusterJson.Partition(
                0,
                1,
                0,
                0,
                replicas,
                isr,
                List.of(),
                List.of(),
                none,
                none,
                none,
                none,
                none,
                none,
                move,
                "",
                Optional.empty());
        return Stream.of(UNDER_REPLICATED, UNDER_MIN, AT_MIN)
                .filter(option -> TopicsToolFormatter.DescribeFilter.of(new KafkaToolCommandLine(
                                "kafka-topics.sh", Map.of(option, List.of("")), List.of(), Map.of(), List.of()))
                        .partitions()
                        .test(partition, 2))
                .toList();
    }
}
