package io.lograft.cli.migration.files;

import io.lograft.record.DecodedRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the topics and their settings from {@code __cluster_metadata}, the KRaft metadata log of a stopped Kafka. */
public final class KraftMetadataLogReader {
    private static final Pattern SNAPSHOT = Pattern.compile("\\d{20}-\\d{10}\\.checkpoint");
    private static final int BROKER = 0;
    private static final int REMOVED_BROKER = 1;
    private static final int TOPIC = 2;
    private static final int PARTITION = 3;
    private static final int SETTING = 4;
    private static final int REMOVED_TOPIC = 9;
    private static final int SETTING_OF_TOPIC = 2;
    private static final int SETTING_OF_BROKER = 4;

    private final Map<String, String> namesById = new HashMap<>();
    private final Map<String, Integer> partitionCounts = new HashMap<>();
    private final Map<String, Map<String, String>> settings = new HashMap<>();
    private final KafkaDynamicTopicDefaults defaults = new KafkaDynamicTopicDefaults();

    /** A topic as Kafka knew it; its settings include the defaults that were set while brokers ran. */
    public record Topic(String name, String id, int partitionCount, Map<String, String> settings) {}

    private KraftMetadataLogReader() {}

    /** Reads the newest snapshot and the records behind it. */
    public static KraftMetadataLogReader read(KafkaReplicaFiles metadata) throws IOException {
        KraftMetadataLogReader log = new KraftMetadataLogReader();
        long from = metadata.logStart();
        List<Path> snapshots;
        try (Stream<Path> files = Files.list(metadata.directory())) {
            snapshots = files.filter(file ->
                            SNAPSHOT.matcher(file.getFileName().toString()).matches())
                    .sorted()
                    .toList();
        }
        if (!snapshots.isEmpty()) {
            Path newest = snapshots.get(snapshots.size() - 1);
            from = KafkaReplicaFiles.baseOffset(newest);
            try (KafkaReplicaBatchReader batches = KafkaReplicaBatchReader.ofSnapshot(newest)) {
                KafkaInternalTopicReader.read(batches, new ImportedTransactionTracker(), log::take);
            }
        }
        try (KafkaReplicaBatchReader batches = KafkaReplicaBatchReader.of(metadata, from)) {
            KafkaInternalTopicReader.read(batches, new ImportedTransactionTracker(), log::take);
        }
        return log;
    }

    private void take(DecodedRecord record) {
        KafkaFieldReader value = new KafkaFieldReader(record.valueBuffer());
        value.unsignedVarint(); // The version of this frame.
        int type = value.unsignedVarint();
        value.unsignedVarint(); // The message's version: the fields read here are the same in all.
        switch (type) {
            case BROKER -> defaults.register(value.int32());
            case REMOVED_BROKER -> defaults.unregister(value.int32());
            case TOPIC -> {
                String name = value.compactString();
                namesById.put(value.uuid(), name);
            }
            case PARTITION -> {
                int count = value.int32() + 1;
                partitionCounts.merge(value.uuid(), count, Math::max);
            }
            case SETTING -> {
                byte owner = value.int8();
                if (owner == SETTING_OF_TOPIC) {
                    set(value.compactString(), value.compactString(), value.compactString());
                } else if (owner == SETTING_OF_BROKER) {
                    defaults.set(value.compactString(), value.compactString(), value.compactString());
                }
            }
            case REMOVED_TOPIC -> settings.remove(namesById.remove(value.uuid()));
            default -> {} // Records about users and the like.
        }
    }

    private void set(String topic, String key, String value) {
        Map<String, String> own = settings.computeIfAbsent(topic, name -> new TreeMap<>());
        if (value == null) {
            own.remove(key);
        } else {
            own.put(key, value);
        }
    }

    /** All topics by name. */
    public Map<String, Topic> topics() {
        Map<String, String> common = defaults.ofTopics();
        Map<String, Topic> topics = new TreeMap<>();
        namesById.forEach((id, name) -> {
            Map<String, String> all = new TreeMap<>(common);
            all.putAll(settings.getOrDefault(name, Map.of()));
            topics.put(name, new Topic(name, id, partitionCounts.getOrDefault(id, 0), all));
        });
        return topics;
    }

    /** The defaults for topics in which Kafka's brokers differed from each other. */
    public List<String> conflictingDefaults() {
        return defaults.conflictingKeys();
    }
}
