package io.lograft.broker.report.remote;

import io.lograft.broker.report.Finding;
import io.lograft.broker.report.FindingRules;
import io.lograft.client.Admin;
import io.lograft.client.ClusterHealth;
import io.lograft.client.TopicDescription;
import java.time.Instant;
import java.util.List;

/** Adds the {@link RemoteStorageFindings} to those of the cluster, and of a topic that is being explained. */
public final class RemoteStorageFindingRules implements FindingRules {
    @Override
    public List<Finding> ofCluster(ClusterHealth health, Instant now) {
        return RemoteStorageFindings.ofCluster(health.storage(), now);
    }

    @Override
    public List<Finding> causesIn(TopicDescription topic, Admin admin) {
        return RemoteStorageFindings.usesStore(topic)
                ? RemoteStorageFindings.ofPartitions(admin.storage().status(topic.name()))
                : List.of();
    }
}
