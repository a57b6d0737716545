package io.lograft.cli.migration;

import io.lograft.cli.migration.ImportedTopicRetention.Layer;
import io.lograft.cli.migration.ImportedTopicRetention.Origin;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicDescription;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Creates and configures one topic for {@code kafka import}, and checks what an earlier run has imported. Retention and
 * compaction stay off until all records are imported, so that a resumed import finds everything that it wrote.
 */
final class TopicImporter {
    private static final String BATCH_LIMIT = "max.message.bytes";

    /** The settings of a topic that is being imported. */
    private static final Map<String, String> SETTINGS_DURING_IMPORT =
            Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");

    private final Lograft cluster;
    private final Admin admin;
    private final ImportSourceTopic source;
    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private final Set<Integer> withOlderRecords = new HashSet<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<String, String> refusedSettings = new TreeMap<>();
    /** Null where the cluster has no such topic. */
    private final TopicDescription present;
    /**
     * Whether the files belong to the topic that the cluster has. After a restore of older metadata, they are those of
     * the partitions that were added since.
     */
    private final boolean isSameTopic;

    private Map<String, String> options;
    private int partitionsDone;

    /**
     * Creates an importer. The {@code options} override Kafka's topic settings.
     *
     * @param present null if the cluster has no such topic
     */
    TopicImporter(Lograft cluster, ImportSourceTopic source, TopicDescription present, Map<String, String> options) {
        this.cluster = cluster;
        this.admin = cluster.admin();
        this.source = source;
        this.present = present;
        this.isSameTopic = present != null && source.hasId(present.id());
        this.options = options;
    }

    ImportSourceTopic source() {
        return source;
    }

    private TopicPartition partition(int number) {
        return new TopicPartition(source.name(), number);
    }

    /** Reports the partitions that have no files. Those that the cluster has of the same topic are not missing. */
    void reportMissingPartitions(KafkaImportReport report) {
        List<TopicPartition> kept = new ArrayList<>();
        for (int number = 0; number < source.partitionCount(); number++) {
            if (source.partitions().containsKey(number)) {
                continue;
            }
            if (isSameTopic && isPresent(number)) {
                kept.add(partition(number));
            } else {
                report.gap("partition " + partition(number) + " is in none of the directories");
            }
        }
        if (!kept.isEmpty()) {
            report.note("these partitions have no files to import, and stay as they are: " + Amount.some(kept));
        }
    }

    private boolean isPresent(int number) {
        return number < present.partitions().size();
    }

    /** Determines how much of the topic is imported, and verifies that part against the source. Changes nothing. */
    void compare(Map<String, String> defaults) throws IOException {
        source.partitions().keySet().forEach(number -> ends.put(partition(number), 0L));
        if (present == null) {
            return;
        }
        if (!isSameTopic && present.partitions().size() != source.partitionCount()) {
            throw refusal("has " + Amount.of(present.partitions().size(), "partition") + " here and "
                    + source.partitionCount() + " in Kafka");
        }
        List<TopicPartition> both = source.partitions().keySet().stream()
                .filter(this::isPresent)
                .map(this::partition)
                .toList();
        ends.putAll(admin.endOffsets(both));
        Map<TopicPartition, Long> starts = admin.beginningOffsets(both);
        ImportedRecordVerifier.Gaps gaps =
                hasOwnSettings() && retention(defaults).compacts()
                        ? ImportedRecordVerifier.Gaps.BY_COMPACTION
                        : ImportedRecordVerifier.Gaps.NONE;
        for (TopicPartition partition : both) {
            compare(partition, starts.get(partition), gaps);
        }
        boolean hasRecordsOfItsOwn = isSameTopic || !withOlderRecords.isEmpty();
        if (hasRecordsOfItsOwn && hasOwnSettings() && !options.isEmpty() && isAllImported()) {
            // The options are meant for the other topics in these directories, and could delete records of this one.
            options = Map.of();
            notes.add("topic " + source.name() + " has nothing to import, so --config does not change it");
        }
        if (hasOwnSettings()) {
            noteOtherSettings();
        }
    }

    private void compare(TopicPartition partition, long start, ImportedRecordVerifier.Gaps gaps) throws IOException {
        ImportSourcePartition records = source.partitions().get(partition.partition());
        long end = ends.get(partition);
        long limit = Math.min(end, records.endOffset());
        if (start > records.firstOffset()) {
            if (start >= limit && end < records.endOffset()) {
                throw refusal("has had other records, or has lost them: partition " + partition.partition()
                        + " begins at offset " + start + " here and at " + records.firstOffset() + " in Kafka");
            }
            notes.add(partition + " begins at offset " + start + " here: the records before it were deleted, and are"
                    + " not imported again");
        }
        ImportedRecordVerifier verifier = new ImportedRecordVerifier(cluster, partition, records);
        OptionalLong difference = start >= limit ? OptionalLong.empty() : verifier.firstDifference(start, limit, gaps);
        if (difference.isPresent()) {
            throw refusal("has other records: partition " + partition.partition() + " differs from this Kafka at"
                    + " offset " + difference.getAsLong());
        }
        long first = Math.min(end, records.firstOffset());
        if (start < first && verifier.beginsWithOlderRecord(start, first)) {
            withOlderRecords.add(partition.partition());
            notes.add(partition + " keeps its records before offset " + first + ", which these files do not have");
        }
    }

    private boolean isAllImported() {
        return source.partitions().keySet().stream().allMatch(this::isImported);
    }

    private boolean isImported(int number) {
        return end(number) >= source.partitions().get(number).endOffset();
    }

    private void noteOtherSettings() {
        Map<String, String> others = new TreeMap<>(source.settings());
        others.entrySet().removeAll(present.configs().entrySet());
        others.keySet().removeAll(options.keySet());
        if (!others.isEmpty()) {
            notes.add("topic " + source.name() + " exists and keeps its settings; in Kafka it had " + others);
        }
    }

    /**
     * Returns whether the target topic exists without the temporary import settings, because a user created it or its
     * import is complete.
     */
    private boolean hasOwnSettings() {
        return isSameTopic
                || (present != null && !present.configs().entrySet().containsAll(SETTINGS_DURING_IMPORT.entrySet()));
    }

    /** The retention after the import, in a cluster with these defaults. */
    ImportedTopicRetention retention(Map<String, String> defaults) {
        return ImportedTopicRetention.of(
                new Layer(Origin.OPTION, options),
                hasOwnSettings()
                        ? new Layer(Origin.TOPIC, present.configs())
                        : new Layer(Origin.KAFKA, source.settings()),
                new Layer(Origin.CLUSTER, defaults));
    }

    /** Says which records retention would delete after this import, unless the command line has asked for that. */
    Optional<String> unintendedLoss(ImportedTopicRetention retention, Instant now) throws IOException {
        for (Map.Entry<Integer, ImportSourcePartition> partition :
                source.partitions().entrySet()) {
            ImportSourcePartition records = partition.getValue();
            boolean isDone = hasOwnSettings() && isImported(partition.getKey());
            if (!isDone && records.best().recordCount() > 0) {
                Optional<String> loss = retention.unintendedLoss(records.firstTime(), records.sizeBytes(), now);
                if (loss.isPresent()) {
                    return Optional.of(partition(partition.getKey()) + ": " + loss.get());
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the comparison's notes for the user. */
    List<String> notes() {
        return notes;
    }

    private LograftException refusal(String why) {
        // A deletion of the same topic would lose its other partitions, which the files do not have.
        String remedy = isSameTopic
                ? "To import it as another topic, rename its folders and its lines in log-start-offset-checkpoint"
                : "Delete it here (" + ShellCommand.lograft("topic delete").argument(source.name()) + ")";
        return new LograftException(
                ErrorCode.TOPIC_ALREADY_EXISTS,
                "topic " + source.name() + " " + why + "; nothing was written. " + remedy
                        + ", or leave it out (--exclude " + source.name() + ")");
    }

    /**
     * Creates the topic, or the partitions that it lacks. A topic that has its settings already gets the options now,
     * as they may keep its records.
     */
    void create(int replicationFactor) {
        if (present == null) {
            admin.createTopic(
                    new NewTopic(source.name(), source.partitionCount(), replicationFactor, SETTINGS_DURING_IMPORT));
            return;
        }
        if (hasOwnSettings() && !options.isEmpty()) {
            admin.alterTopic(source.name(), options, List.of());
        }
        if (present.partitions().size() < source.partitionCount()) {
            admin.addPartitions(source.name(), source.partitionCount());
        }
    }

    /** Returns the offset at which a partition's import continues. */
    long end(int number) {
        return ends.get(partition(number));
    }

    /**
     * Returns true if the partition has records from before the files begin. They may be the only copy, as in remote
     * storage or from a mirror, so they must stay.
     */
    boolean hasOlderRecords(int number) {
        return withOlderRecords.contains(number);
    }

    /** Counts a fully imported partition, and returns true if it was the last one. */
    boolean completePartition() {
        return ++partitionsDone == source.partitions().size();
    }

    /** Gives the topic its settings, unless they were changed already. */
    void finish() {
        Map<String, String> now =
                admin.describeTopics(List.of(source.name())).get(0).configs();
        if (isSameTopic || !now.entrySet().containsAll(SETTINGS_DURING_IMPORT.entrySet())) {
            return;
        }
        Map<String, String> wanted = new TreeMap<>(source.settings());
        if (lowersBatchLimit()) {
            wanted.put(BATCH_LIMIT, Integer.toString(RecordBatch.SIZE_BYTES_LIMIT));
        }
        wanted.putAll(options);
        Map<String, String> last = new TreeMap<>(wanted);
        last.keySet().retainAll(SETTINGS_DURING_IMPORT.keySet());
        wanted.keySet().removeAll(SETTINGS_DURING_IMPORT.keySet());
        set(wanted);
        // From now on records may be deleted, so this comes last and at once. If it is refused, all records stay.
        List<String> removed = SETTINGS_DURING_IMPORT.keySet().stream()
                .filter(key -> !last.containsKey(key))
                .toList();
        refusalOf(last, removed).ifPresent(reason -> last.keySet().forEach(key -> refusedSettings.put(key, reason)));
    }

    /**
     * Returns whether Kafka's {@code max.message.bytes} must be capped. A value that is too high would be rejected, and
     * leave the topic with the far lower default.
     */
    private boolean lowersBatchLimit() {
        String limit = source.settings().getOrDefault(BATCH_LIMIT, "");
        return !options.containsKey(BATCH_LIMIT)
                && limit.matches("[0-9]{1,18}")
                && Long.parseLong(limit) > RecordBatch.SIZE_BYTES_LIMIT;
    }

    /**
     * Applies the settings together, or one by one if that is rejected, because some of Kafka's settings do not exist
     * here.
     */
    private void set(Map<String, String> settings) {
        if (settings.isEmpty() || refusalOf(settings, List.of()).isEmpty()) {
            return;
        }
        settings.forEach((key, value) ->
                refusalOf(Map.of(key, value), List.of()).ifPresent(reason -> refusedSettings.put(key, reason)));
    }

    private Optional<String> refusalOf(Map<String, String> settings, List<String> removed) {
        try {
            admin.alterTopic(source.name(), settings, removed);
            return Optional.empty();
        } catch (LograftException e) {
            if (e.code() == ErrorCode.INVALID_CONFIG) {
                return Optional.of(e.reason());
            }
            throw e;
        }
    }

    /** Reports the rejected settings. A rejected command-line or retention setting makes the import incomplete. */
    void reportSettings(KafkaImportReport report) {
        if (lowersBatchLimit()) {
            report.note("topic " + source.name() + " has " + BATCH_LIMIT + "=" + RecordBatch.SIZE_BYTES_LIMIT
                    + " in place of " + source.settings().get(BATCH_LIMIT) + ", which is beyond what Lograft supports");
        }
        List<String> ignored = new ArrayList<>();
        refusedSettings.forEach((key, reason) -> {
            if (options.containsKey(key) || SETTINGS_DURING_IMPORT.containsKey(key)) {
                report.gap("setting " + key + " of topic " + source.name() + ": " + reason);
            } else {
                ignored.add(key + "=" + source.settings().get(key));
            }
        });
        if (!ignored.isEmpty()) {
            report.note("topic " + source.name() + " is imported without settings that do not exist here: "
                    + String.join(", ", ignored));
        }
    }
}
