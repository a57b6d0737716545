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
 * All that is asked to judge a cluster, for {@code cluster health} and the console.
 *
 * @param quorum empty where neither the leader nor the broker that was asked can tell
 * @param since when each kind of trouble began; brokers of version 0.1.0 do not tell
 * @param storage of the brokers; empty if the broker that was asked has a version without remote storage
 */
public record HealthReport(
        ClusterDescription cluster,
        Optional<QuorumDescription> quorum,
        Map<Problem, Instant> since,
        Optional<StorageStatus> storage,
        List<Operations.DamagedReplica> damaged) {

    /** Throws {@link LograftException} where no broker answers. */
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

    /** A cluster in trouble may not answer all; its description says why. */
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

    /** One sentence for each trouble, with how long it has lasted by now. */
    public List<String> troubles(Instant now) {
        Map<Problem, Duration> ages = new EnumMap<>(Problem.class);
        since.forEach(
                (problem, time) -> ages.put(problem, now.isAfter(time) ? Duration.between(time, now) : Duration.ZERO));
        return withThoseOfBrokers(ClusterHealth.troubles(cluster, quorum, ages), now);
    }

    /** The same without the ages that {@link #since} has. */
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
