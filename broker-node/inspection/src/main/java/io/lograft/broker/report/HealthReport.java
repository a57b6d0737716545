package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.client.QuorumDescription;
import io.lograft.client.StorageStatus;
import io.lograft.metadata.access.AccessCheck;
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
 */
public record HealthReport(
        ClusterDescription cluster,
        Optional<QuorumDescription> quorum,
        Map<Problem, Instant> since,
        Optional<StorageStatus> storage,
        List<Operations.DamagedReplica> damaged) {

    /** Collects the report. Throws {@link LograftException} if no broker responds. */
    public static HealthReport ask(Admin admin) {
        ClusterDescription cluster = admin.describeCluster();
        Optional<QuorumDescription> quorum = ifAnswered(admin::describeQuorum);
        boolean isHealthy = ClusterHealth.troubles(cluster, quorum, Map.of()).isEmpty();
        return new HealthReport(
                cluster,
                quorum,
                isHealthy ? Map.of() : ifAnswered(admin.operations()::problems).orElse(Map.of()),
                ifAnswered(admin.storage()::statusOfBrokers),
                DamageFindings.ask(admin).damaged());
    }

    /**
     * Runs a query, and returns empty if it fails for any reason but a denial. An unhealthy cluster may not serve every
     * query, and its description shows why.
     */
    static <T> Optional<T> ifAnswered(Supplier<T> question) {
        try {
            return Optional.of(question.get());
        } catch (LograftException unknown) {
            if (unknown.code().isDenial()) {
                throw unknown;
            }
            return Optional.empty();
        }
    }

    /** Returns one sentence for each problem, with how long it has lasted. */
    public List<String> troubles(Instant now) {
        Map<Problem, Duration> ages = new EnumMap<>(Problem.class);
        since.forEach(
                (problem, time) -> ages.put(problem, now.isAfter(time) ? Duration.between(time, now) : Duration.ZERO));
        return withThoseOfBrokers(ClusterHealth.troubles(cluster, quorum, ages), now);
    }

    /** Returns one sentence for each problem, without the durations from {@link #since}. */
    public List<String> plainTroubles(Instant now) {
        return withThoseOfBrokers(ClusterHealth.troubles(cluster, quorum, Map.of()), now);
    }

    private List<String> withThoseOfBrokers(List<String> others, Instant now) {
        List<String> troubles = new ArrayList<>(others);
        new DamageFindings(damaged).trouble().ifPresent(troubles::add);
        storage.ifPresent(status -> troubles.addAll(StorageFindings.troubles(status, now)));
        return troubles;
    }

    /** Warnings of coming problems, such as a certificate that expires soon or an ACL that can never match. */
    public static List<String> notes(Admin admin) {
        List<String> notes = new ArrayList<>();
        ifAnswered(admin.access()::protection).orElse(List.of()).stream()
                .filter(broker -> !broker.note().isEmpty())
                .map(broker -> "broker " + broker.brokerId() + ": " + broker.note())
                .forEach(notes::add);
        List<String> unmatched =
                AccessCheck.neverMatching(ifAnswered(admin.access()::entries).orElse(List.of()));
        if (!unmatched.isEmpty()) {
            notes.add(unmatched.getFirst()
                    + (unmatched.size() == 1
                            ? ""
                            : "; lograft security rules names " + (unmatched.size() - 1) + " more"));
        }
        return notes;
    }
}
