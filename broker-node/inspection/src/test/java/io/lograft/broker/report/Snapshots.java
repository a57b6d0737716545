package io.lograft.broker.report;

import io.lograft.client.ClusterDescription;
import io.lograft.client.ClusterHealth;
import io.lograft.client.QuorumDescription;
import io.lograft.client.StorageStatus;
import io.lograft.model.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Makes the findings of clusters without remote storage. */
final class Snapshots {
    static final Instant NOW = Instant.ofEpochSecond(100_000);
    static final StorageStatus NO_STORAGE = new StorageStatus(false, List.of(), List.of(), List.of(), List.of());

    private Snapshots() {}

    /** Of brokers that observe nothing. */
    static ClusterFindings findings(
            ClusterDescription cluster, Optional<QuorumDescription> quorum, Map<Problem, Duration> ages) {
        Map<Problem, Instant> since =
                ages.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, age -> NOW.minus(age.getValue())));
        return ClusterFindings.of(
                HealthSnapshot.basic(
                        NOW, new ClusterHealth(cluster, quorum, NO_STORAGE, List.of(), List.of(), since), List.of()),
                List.of());
    }
}
