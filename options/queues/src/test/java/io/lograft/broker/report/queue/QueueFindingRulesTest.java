package io.lograft.broker.report.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.report.ObservedCluster;
import io.lograft.model.Problem;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueueFindingRulesTest {
    private final ObservedCluster cluster = new ObservedCluster(new QueueFindingRules());

    @Test
    void failingRequestsOfAQueueMakeTheClusterUnhealthyAfterFifteenSeconds() {
        cluster.observe(Problem.QUEUES_FAILING, null, "something", 14, "");
        assertThat(cluster.findings().problems()).isEmpty();

        cluster.observe(Problem.QUEUES_FAILING, null, "something", 15, "");
        assertThat(cluster.findings().since())
                .isEqualTo(
                        Map.of(Problem.QUEUES_FAILING, cluster.findings().now().minusSeconds(15)));
    }
}
