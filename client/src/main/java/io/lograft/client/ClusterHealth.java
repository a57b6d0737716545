package io.lograft.client;

import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DescribeHealthResponse;
import io.lograft.proto.v1.HealthObservation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of a cluster from one round of questions to its brokers. {@code lograft cluster health} derives its findings
 * from it. If you only need to know whether the cluster is healthy, use {@link Operations#problems}.
 *
 * <pre>{@code
 * admin.operations().health().observations().forEach(System.out::println);
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param quorum empty if it was not asked for, or no broker can describe it
 * @param storage has only the brokers' stores
 * @param since when each kind of problem began, as the responding broker saw it
 */
public record ClusterHealth(
        ClusterDescription cluster,
        Optional<QuorumDescription> quorum,
        StorageStatus storage,
        List<Operations.DamagedReplica> damaged,
        List<Observation> observations,
        Map<Problem, Instant> since) {
    /**
     * Something that is wrong at a broker now. It becomes a finding once it has lasted long enough.
     *
     * <pre>{@code
     * System.out.println(observation.subject() + " at broker " + observation.brokerId() + ": " + observation.cause());
     * }</pre>
     *
     * @param subject what is affected, for people, such as "writes with acks=all"
     * @param cause the last error, for people; empty if requests only wait
     */
    public record Observation(
            Problem kind,
            int brokerId,
            Optional<TopicPartition> partition,
            String subject,
            Duration duration,
            String cause) {}

    /** Decodes a broker's response. Kinds of a later version are left out. */
    public static ClusterHealth of(DescribeHealthResponse response) {
        return new ClusterHealth(
                AdminProtoConverter.cluster(response.getCluster()),
                response.hasQuorum() ? Optional.of(AdminProtoConverter.quorum(response.getQuorum())) : Optional.empty(),
                RemoteStorageProtoConverter.status(response.getStorage()),
                Operations.decodeDamage(response.getDamagedReplicasList()),
                response.getObservationsList().stream()
                        .flatMap(ClusterHealth::decode)
                        .toList(),
                Operations.decodeProblems(response.getSinceMsMap()));
    }

    private static Stream<Observation> decode(HealthObservation sent) {
        return Stream.of(Problem.values())
                .filter(kind -> kind.name().equals(sent.getKind()))
                .map(kind -> new Observation(
                        kind,
                        sent.getBrokerId(),
                        sent.getTopic().isEmpty()
                                ? Optional.empty()
                                : Optional.of(new TopicPartition(sent.getTopic(), sent.getPartition())),
                        sent.getSubject(),
                        Duration.ofMillis(sent.getDurationMs()),
                        sent.getCause()));
    }
}
