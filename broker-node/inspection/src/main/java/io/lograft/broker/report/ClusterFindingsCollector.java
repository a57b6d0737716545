package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.ClusterHealth;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Takes a {@link HealthSnapshot} through the SDK, and returns its findings. The methods differ only in the details that they
 * ask for. They block, and throw {@link LograftException} if no broker responds.
 */
public record ClusterFindingsCollector(Admin admin, List<FindingRules> options) {
    /** Returns all that makes the cluster unhealthy. */
    public ClusterFindings ofCluster() {
        return judge(HealthSnapshot.basic(Instant.now(), admin.operations().health(), List.of()));
    }

    /** Also asks for what only adds notes: the controller's moves and the ACLs. */
    public ClusterFindings ofClusterWithNotes() {
        ClusterHealth health = admin.operations().health();
        return judge(new HealthSnapshot(
                Instant.now(),
                health,
                List.of(),
                List.of(),
                List.of(),
                BalanceFindings.fetchStatus(admin, health.cluster(), ""),
                tryQuery(admin.access()::entries).orElse(List.of())));
    }

    /** Returns the findings with those of these topics' partitions. It needs no permission on the cluster. */
    public ClusterFindings ofTopics(List<TopicDescription> topics) {
        return judge(HealthSnapshot.basic(Instant.now(), admin.operations().healthOfTopics(), topics));
    }

    /** Returns the findings with all that is known about the causes in one topic, which has its replicas' states. */
    public ClusterFindings ofTopicWithCauses(TopicDescription topic) {
        ClusterHealth health = admin.operations().health();
        return judge(new HealthSnapshot(
                Instant.now(),
                health,
                List.of(topic),
                admin.describeFencing(),
                causesIn(topic),
                BalanceFindings.fetchStatus(admin, health.cluster(), topic.name()),
                List.of()));
    }

    private List<Finding> causesIn(TopicDescription topic) {
        List<Finding> causes = new ArrayList<>();
        options.forEach(option -> causes.addAll(option.causesIn(topic, admin)));
        return causes;
    }

    private ClusterFindings judge(HealthSnapshot snapshot) {
        return ClusterFindings.of(snapshot, options);
    }

    /**
     * Runs a query, and returns empty if it fails for any reason but a denial. An unhealthy cluster may not serve every
     * query, and its description shows why.
     */
    static <T> Optional<T> tryQuery(Supplier<T> query) {
        try {
            return Optional.of(query.get());
        } catch (LograftException unknown) {
            if (unknown.code().isDenial()) {
                throw unknown;
            }
            return Optional.empty();
        }
    }
}
