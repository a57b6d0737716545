package io.lograft.broker.report;

import io.lograft.access.AccessEntry;
import io.lograft.client.BalanceDescription;
import io.lograft.client.BrokerFencing;
import io.lograft.client.ClusterHealth;
import io.lograft.client.TopicDescription;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * All that {@link ClusterFindings} are derived from. Only {@code health} decides whether the cluster is healthy. The other
 * parts may be empty, and add notes and the details of partitions.
 *
 * @param topics those whose partitions get findings of their own
 * @param fencing why brokers are fenced
 * @param causes what the options have found in the partitions of {@code topics}
 */
public record HealthSnapshot(
        Instant now,
        ClusterHealth health,
        List<TopicDescription> topics,
        List<BrokerFencing> fencing,
        List<Finding> causes,
        Optional<BalanceDescription> balance,
        List<AccessEntry> acls) {
    /** Creates a snapshot without the parts that cost further requests. */
    public static HealthSnapshot basic(Instant now, ClusterHealth health, List<TopicDescription> topics) {
        return new HealthSnapshot(now, health, topics, List.of(), List.of(), Optional.empty(), List.of());
    }
}
