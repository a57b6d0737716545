package io.lograft.broker.report;

import static io.lograft.broker.report.Snapshots.NOW;

import io.lograft.client.ClusterDescription;
import io.lograft.client.ClusterHealth;
import io.lograft.client.ClusterHealth.Observation;
import io.lograft.client.Operations.DamagedReplica;
import io.lograft.client.TopicDescription;
import io.lograft.model.Problem;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One broker, which leads orders-0. Its metadata show nothing wrong. */
public final class ObservedCluster {
    public static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicDescription.Partition PARTITION = TopicDescriptionFixture.partition(
            0, 1, 1, 1, List.of(1), List.of(1), List.of(), -1, Optional.empty(), Optional.empty(), List.of());

    private final List<Observation> observations = new ArrayList<>();
    private final List<DamagedReplica> damaged = new ArrayList<>();
    private final List<FindingRules> options;

    public ObservedCluster(FindingRules... options) {
        this.options = List.of(options);
    }

    void damage(DamagedReplica replica) {
        damaged.add(replica);
    }

    public void observe(Problem kind, TopicPartition partition, String subject, long seconds, String cause) {
        observations.add(
                new Observation(kind, 1, Optional.ofNullable(partition), subject, Duration.ofSeconds(seconds), cause));
    }

    public ClusterFindings findings() {
        ClusterDescription.Broker broker =
                ClusterDescriptionFixture.broker(1, "host", 7400, false, 5, true, true, 1, 1, false, 0, 0);
        ClusterDescription cluster =
                ClusterDescriptionFixture.cluster("c", 1, 1, List.of(broker), 8, 9, List.of(1), 1, 1, 0, 0);
        return ClusterFindings.of(
                HealthSnapshot.basic(
                        NOW,
                        new ClusterHealth(
                                cluster, Optional.empty(), Snapshots.NO_STORAGE, damaged, observations, Map.of()),
                        List.of(new TopicDescription(
                                "orders", new TopicId(1, 2), List.of(PARTITION), Map.of(), false))),
                options);
    }

    /** Returns the state of orders-0, as a table shows it. */
    public String state() {
        return ClusterJson.state(PARTITION, findings().ofPartition(ORDERS));
    }
}
