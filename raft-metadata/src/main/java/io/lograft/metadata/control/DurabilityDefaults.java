package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand.AlterTopic;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.KafkaCompatibilitySettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster's defaults for {@code min.insync.replicas} and {@code flush.mode}, which topics without their own values
 * follow. Pure.
 *
 * <p>The controller and all replicas must agree on these two values. So the quorum resolves them, and stores the result
 * in each topic's record. A default is the value that was set for all brokers at run time, or else that of the files.
 * A file without a flush mode counts as having the {@linkplain ClusterImage#defaultFlushMode cluster's own}.
 *
 * <p>Each broker announces its file's values under the {@link #fileKey}s among its own settings. The quorum keeps the
 * values that apply under the same keys among the settings of all brokers:
 *
 * <ul>
 *   <li>It stores the first ones when all brokers have announced theirs, and takes the strictest. That changes no topic:
 *       a topic that has another value keeps it as its own.
 *   <li>Afterwards a value changes only when all brokers announce the same new one. So one broker with a wrong file
 *       changes nothing.
 * </ul>
 *
 * <p>If each broker read the default from its file, an election could count on replicas that the leader did not wait
 * for.
 */
public final class DurabilityDefaults {
    /** The settings that have such a default. Their broker keys and topic keys are the same. */
    public static final List<Setting<?>> SETTINGS =
            List.of(TopicSettingTable.MIN_INSYNC_REPLICAS, TopicSettingTable.FLUSH_MODE);

    private static final String FILE_PREFIX = "file.";
    private static final String MINIMUM = TopicSettingTable.MIN_INSYNC_REPLICAS.key();
    private static final String FLUSH_MODE = TopicSettingTable.FLUSH_MODE.key();

    /** Kafka's bounds on unflushed records. The flush mode {@code commit} satisfies any value of them. */
    private static final List<Setting<Long>> FLUSH_BOUNDS =
            List.of(KafkaCompatibilitySettingTable.FLUSH_MESSAGES, KafkaCompatibilitySettingTable.FLUSH_MS);

    private DurabilityDefaults() {}

    /** Returns the key under which the metadata keep the value that this setting has in files. */
    public static String fileKey(Setting<?> setting) {
        return FILE_PREFIX + setting.key();
    }

    /** Returns the setting whose {@link #fileKey} this is. Clients neither see nor change such keys. */
    public static Optional<Setting<?>> ofFileKey(String key) {
        return SETTINGS.stream().filter(setting -> fileKey(setting).equals(key)).findFirst();
    }

    /** Returns both defaults by key. The map is empty until the brokers have announced their files' values. */
    static SortedMap<String, String> of(ClusterImage image) {
        Map<String, String> stored = image.settings(SettingsOwner.ALL_BROKERS);
        SortedMap<String, String> defaults = ofFiles(stored);
        defaults.replaceAll(stored::getOrDefault);
        return defaults;
    }

    /**
     * Returns one sentence for each value that a broker has announced and that does not apply, because other brokers'
     * files differ. A value that was set at run time is meant to override the files, and gets no sentence.
     */
    public static List<String> ignoredFileValues(ClusterImage image, BrokerId broker) {
        if (image.isControllerOnly(broker)) {
            return List.of();
        }
        Map<String, String> stored = image.settings(SettingsOwner.ALL_BROKERS);
        Map<String, String> agreed = ofFiles(stored);
        List<String> sentences = new ArrayList<>();
        ofFiles(image.settings(SettingsOwner.broker(broker))).forEach((key, value) -> {
            String applied = agreed.getOrDefault(key, value);
            if (!stored.containsKey(key) && !applied.equals(value)) {
                sentences.add("its file has " + key + "=" + value + ", but " + applied
                        + " applies until the files of all brokers agree");
            }
        });
        return sentences;
    }

    /** Returns a topic's own settings on top of these defaults. */
    public static SortedMap<String, String> layered(Map<String, String> defaults, Map<String, String> own) {
        SortedMap<String, String> layered = new TreeMap<>(defaults);
        if (boundsFlushes(own)) {
            layered.put(FLUSH_MODE, text(FlushMode.COMMIT));
        }
        layered.putAll(own);
        return layered;
    }

    /** Returns true if these topic settings have {@code flush.ms} or {@code flush.messages}, and so ask for fsyncs. */
    public static boolean boundsFlushes(Map<String, String> settings) {
        return FLUSH_BOUNDS.stream()
                .anyMatch(bound -> settings.containsKey(bound.topicKey())
                        && !bound.defaultText().equals(Optional.of(settings.get(bound.topicKey()))));
    }

    /** Returns the minimum ISR from validated settings, or {@code otherwise} if it is not set. */
    static int minimum(Map<String, String> settings, int otherwise) {
        return TopicSettingTable.MIN_INSYNC_REPLICAS.ofTopic(settings).orElse(otherwise);
    }

    /** Returns the flush mode from validated settings, or {@code otherwise} if it is not set. */
    public static FlushMode flushMode(Map<String, String> settings, FlushMode otherwise) {
        return Optional.ofNullable(settings.get(FLUSH_MODE))
                .map(DurabilityDefaults::flushMode)
                .orElse(otherwise);
    }

    /** Returns the settings that a topic must get as its own to keep its values under these defaults. */
    static SortedMap<String, String> toKeep(MetadataRecord.TopicRecord topic, Map<String, String> defaults) {
        Map<String, String> inherited = layered(defaults, topic.configs());
        SortedMap<String, String> kept = new TreeMap<>();
        if (minimum(inherited, topic.minInsyncReplicas()) != topic.minInsyncReplicas()) {
            kept.put(MINIMUM, Integer.toString(topic.minInsyncReplicas()));
        }
        if (flushMode(inherited, topic.flushMode()) != topic.flushMode()) {
            kept.put(FLUSH_MODE, text(topic.flushMode()));
        }
        // The manifests from which a topic can be restored name both values, and its record has only placeholders.
        kept.keySet().removeAll(topic.configs().keySet());
        return kept;
    }

    /**
     * Completes the records of a command that changes brokers or their settings. If the defaults change, each topic
     * changes as if by an {@link AlterTopic} of its own, and a refusal for one topic refuses the whole command.
     */
    static MetadataCommandResult propagate(
            ClusterImage before, List<MetadataRecord> change, PartitionChangeBuilder.Factory drafts) {

        List<MetadataRecord> records = new ArrayList<>(change);
        ClusterImage changed = before.apply(before.index() + 1, change);
        SortedMap<String, String> files = agreedFiles(changed);
        SortedMap<String, String> stored = new TreeMap<>(changed.settings(SettingsOwner.ALL_BROKERS));
        if (!files.equals(ofFiles(stored))) {
            files.forEach((key, value) -> stored.put(FILE_PREFIX + key, value));
            records.add(new MetadataRecord.SettingsRecord(SettingsOwner.ALL_BROKERS, stored));
        }

        ClusterImage after = before.apply(before.index() + 1, records);
        SortedMap<String, String> former = of(before);
        SortedMap<String, String> present = of(after);
        if (!present.equals(former)) {
            Map<String, String> followedSoFar = former.isEmpty() ? files : former;
            for (TopicImage topic : after.hostedTopics()) {
                // A deleted topic keeps its values, also while it has replicas for its last upload.
                SortedMap<String, String> kept = toKeep(topic.toRecord(), topic.isSealed() ? present : followedSoFar);
                MetadataCommandResult followed = AlterTopicSettingsHandler.alter(
                        after, topic, new AlterTopic(topic.name(), kept, new TreeSet<>(), false), drafts);
                if (!followed.reply().isOk()) {
                    return followed;
                }
                records.addAll(followed.records());
            }
        }
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    /** Returns the files' values that apply in this image, by the rules in the class comment. */
    private static SortedMap<String, String> agreedFiles(ClusterImage image) {
        List<SortedMap<String, String>> announced = image.replicaBrokers().stream()
                .map(broker -> ofFiles(image.settings(SettingsOwner.broker(broker.id()))))
                .filter(file -> file.size() == SETTINGS.size())
                .toList();
        boolean haveAllAnnounced = !announced.isEmpty()
                && announced.size() == image.replicaBrokers().size();
        Map<String, String> stored = image.settings(SettingsOwner.ALL_BROKERS);
        SortedMap<String, String> files = ofFiles(stored);
        if (files.isEmpty()) {
            // An operator's change does not wait for a broker that is down.
            boolean isSetAtRunTime = SETTINGS.stream().map(Setting::key).anyMatch(stored::containsKey);
            return haveAllAnnounced || isSetAtRunTime ? strictest(image, announced) : files;
        }
        if (haveAllAnnounced) {
            announced.getFirst().forEach((key, value) -> {
                if (announced.stream().allMatch(file -> file.get(key).equals(value))) {
                    files.put(key, value);
                }
            });
        }
        return files;
    }

    private static SortedMap<String, String> strictest(ClusterImage image, List<SortedMap<String, String>> files) {
        int minimum = files.stream()
                .map(file -> TopicSettingTable.MIN_INSYNC_REPLICAS.ofTopic(file).orElseThrow())
                .max(Comparator.naturalOrder())
                .orElse(TopicDefaults.STANDARD.minInsyncReplicas());
        FlushMode mode = files.stream()
                .map(file -> flushMode(file.get(FLUSH_MODE)))
                .max(Comparator.comparingInt(DurabilityDefaults::strictness))
                .orElse(image.defaultFlushMode());
        return new TreeMap<>(Map.of(MINIMUM, Integer.toString(minimum), FLUSH_MODE, text(mode)));
    }

    private static int strictness(FlushMode mode) {
        return switch (mode) {
            case OS -> 0;
            case QUORUM -> 1;
            case COMMIT -> 2;
        };
    }

    /** Returns the values that an owner's settings have under the file keys, by the keys of the settings. */
    private static SortedMap<String, String> ofFiles(Map<String, String> settings) {
        SortedMap<String, String> values = new TreeMap<>();
        for (Setting<?> setting : SETTINGS) {
            Optional.ofNullable(settings.get(fileKey(setting))).ifPresent(value -> values.put(setting.key(), value));
        }
        return values;
    }

    private static FlushMode flushMode(String text) {
        return FlushMode.valueOf(text.toUpperCase(Locale.ROOT));
    }

    /** Returns the value of {@code flush.mode} that selects this mode. */
    public static String text(FlushMode mode) {
        return mode.name().toLowerCase(Locale.ROOT);
    }
}
