package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.ClusterHealth;
import io.lograft.client.TopicDescription;
import io.lograft.model.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What one option adds to the {@link ClusterFindings}. The same rules run in the brokers and in the commands, so they keep
 * no state. The options are asked in the order of their list.
 */
public interface FindingRules {
    /** Returns how the brokers' observations of this kind are judged, if the kind is this option's. Pure. */
    default Optional<ObservationRule> ruleOf(Problem kind) {
        return Optional.empty();
    }

    /** Returns the option's other findings about the cluster. They follow those from observations. Pure. */
    default List<Finding> ofCluster(ClusterHealth health, Instant now) {
        return List.of();
    }

    /** Asks the cluster what holds up the partitions of a topic that is being explained. It may block. */
    default List<Finding> causesIn(TopicDescription topic, Admin admin) {
        return List.of();
    }
}
