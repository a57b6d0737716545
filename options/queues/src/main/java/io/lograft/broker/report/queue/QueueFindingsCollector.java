package io.lograft.broker.report.queue;

import io.lograft.broker.report.ClusterFindings;
import io.lograft.broker.report.ClusterFindingsCollector;
import io.lograft.broker.report.ExplainFindingsCollector;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.FindingRules;
import io.lograft.client.Admin;
import io.lograft.client.queue.QueueDescription;
import io.lograft.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Diagnoses a queue, for {@code queue explain} and the web console. It takes from the {@link ClusterFindings} those that
 * affect the queue, and adds what is up to the application. Its calls block.
 */
public record QueueFindingsCollector(Admin admin, List<FindingRules> options) {
    public List<Finding> of(QueueDescription queue, long nowMs) {
        ClusterFindings ofCluster = new ClusterFindingsCollector(admin, options).ofTopics(List.of());
        List<Finding> findings =
                new ArrayList<>(ExplainFindingsCollector.atCoordinator(ofCluster, queue.coordinator()));
        for (QueueDescription.Progress partition : queue.partitions()) {
            findings.addAll(ExplainFindingsCollector.ofReader(
                    ofCluster, partition.partition(), partition.startOffset(), Set.of(Problem.QUEUES_FAILING)));
        }
        findings.addAll(QueueFindings.of(queue, nowMs));
        return findings;
    }
}
