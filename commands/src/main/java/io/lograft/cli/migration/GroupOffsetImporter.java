package io.lograft.cli.migration;

import io.lograft.cli.migration.files.KafkaConsumerOffsetsReader;
import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Commits the offsets of Kafka's consumer groups to this cluster, for {@code kafka import}. It keeps offsets that a
 * group has already committed here.
 */
final class GroupOffsetImporter {
    private final Lograft cluster;

    /**
     * The outcome for a group.
     *
     * @param committed how many offsets were committed now
     * @param present how many the group had here already
     * @param withoutOffset how many are negative, by which some clients say that the group has no offset
     * @param failure why some could not be committed, else empty
     */
    record Result(String group, int committed, int present, int withoutOffset, String failure) {}

    GroupOffsetImporter(Lograft cluster) {
        this.cluster = cluster;
    }

    /** The outcome for a group that has committed nothing here. */
    static Result plan(String group, Map<TopicPartition, KafkaConsumerOffsetsReader.Commit> offsets) {
        int count = positions(offsets).size();
        return new Result(group, count, 0, offsets.size() - count, "");
    }

    private static Map<TopicPartition, KafkaConsumerOffsetsReader.Commit> positions(
            Map<TopicPartition, KafkaConsumerOffsetsReader.Commit> offsets) {
        Map<TopicPartition, KafkaConsumerOffsetsReader.Commit> positions = new TreeMap<>(offsets);
        positions.values().removeIf(commit -> commit.offset() < 0);
        return positions;
    }

    /** Imports one group's offsets. An error goes into the result, so that other groups continue. */
    Result run(String group, Map<TopicPartition, KafkaConsumerOffsetsReader.Commit> offsets) {
        Map<TopicPartition, KafkaConsumerOffsetsReader.Commit> missing = positions(offsets);
        int count = missing.size();
        try (Consumer consumer = cluster.consumer(group)) {
            missing.keySet().removeAll(cluster.admin().groups().committed(group).keySet());
            Map<TopicPartition, String> refused = commit(consumer, missing);
            return new Result(
                    group,
                    missing.size() - refused.size(),
                    count - missing.size(),
                    offsets.size() - count,
                    refused.isEmpty() ? "" : Amount.some(List.copyOf(refused.entrySet())));
        } catch (LograftException | IllegalArgumentException e) {
            return new Result(group, 0, 0, offsets.size() - count, e.getMessage());
        }
    }

    /** Returns the refusals. If the whole commit is refused, each offset is tried alone. */
    private static Map<TopicPartition, String> commit(
            Consumer consumer, Map<TopicPartition, KafkaConsumerOffsetsReader.Commit> commits) {
        Map<TopicPartition, String> refused = new TreeMap<>();
        if (refusal(consumer, commits).isPresent()) {
            commits.forEach((partition, commit) ->
                    refusal(consumer, Map.of(partition, commit)).ifPresent(why -> refused.put(partition, why)));
        }
        return refused;
    }

    private static Optional<String> refusal(
            Consumer consumer, Map<TopicPartition, KafkaConsumerOffsetsReader.Commit> commits) {
        try {
            Map<TopicPartition, OffsetAndMetadata> offsets = new TreeMap<>();
            commits.forEach((partition, commit) ->
                    offsets.put(partition, new OffsetAndMetadata(commit.offset(), -1, commit.metadata())));
            if (!offsets.isEmpty()) {
                consumer.commit(offsets);
            }
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(e.getMessage());
        } catch (LograftException e) {
            if (e.code().isRetriable()) {
                throw e;
            }
            return Optional.of(e.getMessage());
        }
    }
}
