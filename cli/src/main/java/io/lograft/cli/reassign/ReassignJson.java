package io.lograft.cli.reassign;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.Move;
import io.lograft.client.LograftException;
import io.lograft.client.reassign.ReassignmentOutcome;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The JSON output of the {@code partition reassign} commands. The Kafka-compatible tool formats its output from these
 * records too.
 */
public final class ReassignJson {
    /** The format of Kafka's files. */
    public record Assignment(int version, List<Placed> partitions) {}

    public record Placed(@Json.Flat TopicPartition partition, List<Integer> replicas) {}

    /** A plan. Only the proposed assignment is written as JSON, so that the output can be executed as it is. */
    public record Proposal(
            @Json.Flat Assignment proposed, @Json.Hidden Assignment current) {}

    public record Executed(boolean dryRun, long throttleBytesPerSecond, Assignment previous, List<Answer> results) {}

    public record Cancelled(List<Answer> results) {}

    public record Answer(
            @Json.Flat TopicPartition partition,
            Optional<List<Integer>> replicas,
            boolean accepted,
            Optional<ErrorCode> error,
            Optional<String> message) {
        static Answer of(ReassignmentOutcome outcome, Map<TopicPartition, List<Integer>> replicas) {
            return new Answer(
                    outcome.topicPartition(),
                    Optional.ofNullable(replicas.get(outcome.topicPartition())),
                    outcome.isAccepted(),
                    outcome.refusal().map(LograftException::code),
                    outcome.refusal().map(LograftException::reason));
        }
    }

    public record Status(
            List<Move.MoveState> underWay, @Json.IfPresent Optional<List<Wanted>> file) {}

    /** A partition of the file that the status is compared with. */
    public record Wanted(
            @Json.Flat TopicPartition partition, List<Integer> wanted, List<Integer> replicas, String state) {}

    private ReassignJson() {}
}
