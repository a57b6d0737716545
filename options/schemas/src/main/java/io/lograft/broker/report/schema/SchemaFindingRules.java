package io.lograft.broker.report.schema;

import io.lograft.broker.report.Finding;
import io.lograft.broker.report.FindingRules;
import io.lograft.client.ClusterHealth;
import io.lograft.model.Problem;
import java.time.Instant;
import java.util.List;

/** Notes that the registry waits for an operator after a failover or a restore. All brokers report the same wait. Pure. */
public final class SchemaFindingRules implements FindingRules {
    @Override
    public List<Finding> ofCluster(ClusterHealth health, Instant now) {
        if (health.observations().stream().noneMatch(one -> one.kind() == Problem.SCHEMA_IDS_PAUSED)) {
            return List.of();
        }
        return List.of(Finding.ofCluster(
                        Problem.SCHEMA_IDS_PAUSED,
                        "the registry refuses new schemas, because mirrored or restored records may name ids that it lacks")
                .withAdvice("bring those schemas with \"lograft schema import\" if there are any, and then run"
                        + " \"lograft schema config --mode READWRITE\""));
    }
}
