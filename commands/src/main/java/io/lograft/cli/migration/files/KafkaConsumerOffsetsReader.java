package io.lograft.cli.migration.files;

import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads each group's last committed offsets from the {@code __consumer_offsets} files of a stopped Kafka. */
public final class KafkaConsumerOffsetsReader {
    /** Keys with these versions name a committed offset; others are about members. */
    private static final int OFFSET_KEY_VERSION_MAX = 1;

    private static final int LEADER_EPOCH_SINCE = 3;
    private static final int COMPACT_SINCE = 4;

    private final Map<String, Map<TopicPartition, Commit>> groups = new TreeMap<>();

    /** A committed offset with its metadata. */
    public record Commit(long offset, String metadata) {}

    /** Reads one partition of the topic. Each group is in only one partition. */
    public void read(KafkaReplicaFiles copy, Set<Long> committing) throws IOException {
        KafkaInternalTopicReader.of(copy, committing, record -> {
            if (record.hasKey()) {
                KafkaFieldReader key = new KafkaFieldReader(record.keyBuffer());
                if (key.int16() <= OFFSET_KEY_VERSION_MAX) {
                    take(
                            key.string(),
                            new TopicPartition(key.string(), key.int32()),
                            record.hasValue() ? commit(new KafkaFieldReader(record.valueBuffer())) : null);
                }
            }
        });
    }

    private void take(String group, TopicPartition partition, Commit commit) {
        if (commit != null) {
            groups.computeIfAbsent(group, name -> new TreeMap<>()).put(partition, commit);
        } else if (groups.containsKey(group)) {
            groups.get(group).remove(partition);
        }
    }

    private static Commit commit(KafkaFieldReader value) {
        int version = value.int16();
        long offset = value.int64();
        if (version >= LEADER_EPOCH_SINCE) {
            value.int32();
        }
        String metadata = version >= COMPACT_SINCE ? value.compactString() : value.string();
        return new Commit(offset, metadata == null ? "" : metadata);
    }

    /** All that is committed, by group; a group may have nothing left. */
    public Map<String, Map<TopicPartition, Commit>> groups() {
        return groups;
    }
}
