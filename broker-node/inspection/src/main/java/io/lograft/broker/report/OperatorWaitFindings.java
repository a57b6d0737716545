package io.lograft.broker.report;

import io.lograft.client.ClusterHealth.Observation;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.Problem;
import java.util.List;

/**
 * Names what waits for an operator after a failover or a restore. These are notes, because a wait may rightly last for
 * weeks, as during a migration, and an unhealthy cluster holds up rolling restarts. Pure.
 */
final class OperatorWaitFindings {
    private OperatorWaitFindings() {}

    static List<Finding> of(List<Observation> observations) {
        List<String> changelogs = observations.stream()
                .filter(one -> one.kind() == Problem.STREAMS_WAITING)
                .map(Observation::subject)
                .distinct()
                .sorted()
                .toList();
        if (changelogs.isEmpty()) {
            return List.of();
        }
        return List.of(Finding.ofCluster(
                        Problem.STREAMS_WAITING, "a Kafka Streams application " + StreamsChangelogs.reason(changelogs))
                .withAdvice(StreamsChangelogs.cure("APPLICATION-ID")));
    }
}
