package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.client.QuorumDescription;
import io.lograft.client.StorageStatus;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.model.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A snapshot of the data from which {@code cluster health} and the web console evaluate a cluster's health.
 *
 * @param quorum empty if neither the leader nor the queried broker can describe it
 * @param since when each kind of problem began; brokers of version 0.1.0 do not report that
 * @param storage the brokers' remote storage status; empty if the queried broker's version has no remote storage
 * @param refusingProducers the brokers that refuse new producers
 */
public record HealthReport(
        ClusterDescription cluster,
        Optional<QuorumDescription> quorum,
        Map<Problem, Instant> since,
        Optional<StorageStatus> storage,
        List<Integer> refusingProducers,
        List<Operations.DamagedReplica> damaged) {

    /** Collects the report. Throws {@link LograftException} if no broker responds. */
    public static HealthReport collect(Admin admin) {
        ClusterDescription cluster = admin.describeCluster();
        Optional<QuorumDescription> quorum = tryQuery(admin::describeQuorum);
        boolean isHealthy =
                ClusterHealthDescriber.findings(cluster, quorum, Map.of()).isEmpty();
        return new HealthReport(
                cluster,
                quorum,
                isHealthy ? Map.of() : tryQuery(admin.operations()::problems).orElse(Map.of()),
                tryQuery(admin.storage()::statusOfBrokers),
                tryQuery(admin.operations()::brokersRefusingProducers).orElse(List.of()),
                DamagedReplicaFindings.fetch(admin).damaged());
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

    /** Returns one sentence for each problem, with how long it has lasted. */
    public List<String> findings(Instant now) {
        Map<Problem, Duration> ages = new EnumMap<>(Problem.class);
        since.forEach(
                (problem, time) -> ages.put(problem, now.isAfter(time) ? Duration.between(time, now) : Duration.ZERO));
        return withBrokerFindings(ClusterHealthDescriber.findings(cluster, quorum, ages), now);
    }

    /** Returns one sentence for each problem, without the durations from {@link #since}. */
    public List<String> findingsWithoutAges(Instant now) {
        return withBrokerFindings(ClusterHealthDescriber.findings(cluster, quorum, Map.of()), now);
    }

    private List<String> withBrokerFindings(List<String> others, Instant now) {
        List<String> findings = new ArrayList<>(others);
        if (!refusingProducers.isEmpty()) {
            findings.add("new producers are refused by " + ClusterHealthDescriber.brokers(refusingProducers)
                    + " (raise max.producer.states or the heap, or fix the client that the broker's log names)");
        }
        new DamagedReplicaFindings(damaged).summary().ifPresent(findings::add);
        storage.ifPresent(status -> findings.addAll(RemoteStorageFindings.ofCluster(status, now)));
        return findings;
    }

    /** Warnings of coming problems, such as a certificate that expires soon or an ACL that can never match. */
    public static List<String> notes(Admin admin) {
        List<String> notes = new ArrayList<>();
        tryQuery(admin.access()::protection).orElse(List.of()).stream()
                .filter(broker -> !broker.note().isEmpty())
                .map(broker -> "broker " + broker.brokerId() + ": " + broker.note())
                .forEach(notes::add);
        List<String> unmatched = AccessEntryValidator.neverMatching(
                tryQuery(admin.access()::entries).orElse(List.of()));
        if (!unmatched.isEmpty()) {
            notes.add(unmatched.getFirst()
                    + (unmatched.size() == 1
                            ? ""
                            : "; lograft security rules names " + (unmatched.size() - 1) + " more"));
        }
        return notes;
    }
}
