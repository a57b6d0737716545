package io.lograft.cli.topic;

import io.lograft.broker.report.ClusterJson;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.Json;
import io.lograft.client.Operations;
import io.lograft.client.TopicListing;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The JSON output of the {@code topic} commands. The Kafka-compatible tools format their output from these records too.
 */
public final class TopicJson {
    public record Listed(String name, TopicId topicId, int partitionCount, int replicationFactor, boolean internal) {
        static Listed of(TopicListing topic) {
            return new Listed(
                    topic.name(), topic.id(), topic.partitionCount(), topic.replicationFactor(), topic.isInternal());
        }
    }

    /** A topic that existed already has the same JSON as a new one. */
    public record Created(
            @Json.Flat Listed topic, @Json.Hidden boolean isNew) {}

    public record Described(
            String name,
            TopicId topicId,
            boolean internal,
            SortedMap<String, String> configs,
            List<ClusterJson.Partition> partitions,
            List<Finding.Described> findings,
            @Json.IfPresent Optional<List<Operations.Setting>> settings) {}

    public record Elections(String topic, String election, List<Election> partitions) {}

    public record Election(
            int partition,
            boolean held,
            boolean clean,
            int leader,
            int leaderEpoch,
            Optional<ErrorCode> error,
            Optional<String> message) {}

    public record LogStart(String topic, int partition, long logStart) {}

    private TopicJson() {}
}
