package io.lograft.cli.migration;

import io.lograft.cli.migration.files.GroupOffsetsLog;
import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.model.TopicPartition;
import java.util.Map;
import java.util.TreeMap;

/**
 * Commits the offsets that the groups of a Kafka had committed. Offsets that a group has already committed here stay.
 */
final class GroupImport {
    private final Lograft cluster;

    /**
     * The outcome for a group.
     *
     * @param committed how many offsets were committed now
     * @param present how many the group had here already
     * @param failure why none could be committed, else empty
     */
    record Result(String group, int committed, int present, String failure) {}

    GroupImport(Lograft cluster) {
        this.cluster = cluster;
    }

    Result run(String group, Map<TopicPartition, GroupOffsetsLog.Commit> offsets) {
        try (Consumer consumer = cluster.consumer(group)) {
            Map<TopicPartition, OffsetAndMetadata> missing = new TreeMap<>();
            offsets.forEach((partition, commit) ->
                    missing.put(partition, new OffsetAndMetadata(commit.offset(), -1, commit.metadata())));
            missing.keySet().removeAll(consumer.committed(offsets.keySet()).keySet());
            if (!missing.isEmpty()) {
                consumer.commit(missing);
            }
            return new Result(group, missing.size(), offsets.size() - missing.size(), "");
        } catch (LograftException e) {
            return new Result(group, 0, 0, e.getMessage());
        }
    }
}
