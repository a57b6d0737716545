package io.lograft.cli.reassign;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.PartitionMoveProgress;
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
    public record Assignment(int version, List<PartitionReplicas> partitions) {}

    public record PartitionReplicas(@Json.Flat TopicPartition partition, List<Integer> replicas) {}

    /** A plan. Only the proposed assignment is written as JSON, so that the output can be executed as it is. */
    public record Proposal(
            @Json.Flat Assignment proposed, @Json.Hidden Assignment current) {}

    public record Executed(
            boolean dryRun, long throttleBytesPerSecond, Assignment previous, List<PartitionResult> results) {}

    public record Cancelled(List<PartitionResult> results) {}

    public record PartitionResult(
            @Json.Flat TopicPartition partition,
            Optional<List<Integer>> replicas,
            boolean accepted,
            Optional<ErrorCode> error,
            Optional<String> message) {
        static PartitionResult of(ReassignmentOutcome outcome, Map<TopicPartition, List<Integer>> replicas) {
            return new PartitionResult(
                    outcome.topicPartition(),
                    Optional.ofNullable(replicas.get(outcome.topicPartition())),
                    outcome.isAccepted(),
                    outcome.refusal().map(LograftException::code),
                    outcome.refusal().map(LograftException::reason));
        }
    }

    public record Status(
            List<PartitionMoveProgress.MoveState> underWay,
            @Json.IfPresent Optional<List<TargetStatus>> file) {}

    /** A partition of the file that the status is compared with. */
    public record TargetStatus(
            @Json.Flat TopicPartition partition, List<Integer> wanted, List<Integer> replicas, String state) {}

    private ReassignJson() {}
}
