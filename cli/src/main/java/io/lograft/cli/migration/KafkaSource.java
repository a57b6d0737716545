package io.lograft.cli.migration;

import io.lograft.cli.CliFailure;
import io.lograft.cli.migration.files.DamagedLogException;
import io.lograft.cli.migration.files.GroupOffsetsLog;
import io.lograft.cli.migration.files.KafkaLogDirectory;
import io.lograft.cli.migration.files.LogCopy;
import io.lograft.cli.migration.files.TopicsLog;
import io.lograft.cli.migration.files.TransactionsLog;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The source of {@code kafka import}: the topics and groups found in the log directories of one or more stopped Kafka
 * brokers. It locks the directories until it is closed, so that Kafka cannot start on them.
 */
final class KafkaSource implements AutoCloseable {
    private static final String METADATA = "__cluster_metadata";
    private static final String OFFSETS = "__consumer_offsets";
    private static final String TRANSACTIONS = "__transaction_state";
    /** Kafka's internal topics, which are not imported. */
    private static final Set<String> INTERNAL =
            Set.of(METADATA, OFFSETS, TRANSACTIONS, "__share_group_state", "__remote_log_metadata");

    private final List<KafkaLogDirectory> directories = new ArrayList<>();
    private final SortedMap<String, SortedMap<Integer, List<LogCopy>>> copies = new TreeMap<>();
    private final SortedMap<String, SourceTopic> topics = new TreeMap<>();
    private final GroupOffsetsLog groups = new GroupOffsetsLog();
    private final List<String> notes = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    /** The topics in Kafka's metadata log, by name. Null for a Kafka with ZooKeeper. */
    private Map<String, TopicsLog.Topic> described;

    /**
     * Something that is missing.
     *
     * @param topic the topic with the gap; empty for the groups' offsets
     */
    record Gap(String topic, String text) {}

    private KafkaSource() {}

    /** Opens the log directories, and scans the headers of all batches. */
    static KafkaSource open(Collection<Path> paths) throws IOException {
        KafkaSource source = new KafkaSource();
        try {
            Set<Path> distinct = new LinkedHashSet<>();
            for (Path path : paths) {
                distinct.add(path.toAbsolutePath().normalize());
            }
            for (Path path : distinct) {
                source.directories.add(KafkaLogDirectory.open(path));
            }
            source.read();
            return source;
        } catch (IOException | RuntimeException e) {
            source.close();
            throw e;
        }
    }

    private void read() throws IOException {
        checkCluster();
        for (KafkaLogDirectory directory : directories) {
            for (LogCopy copy : directory.copies()) {
                copies.computeIfAbsent(copy.partition().topic(), topic -> new TreeMap<>())
                        .computeIfAbsent(copy.partition().partition(), number -> new ArrayList<>())
                        .add(copy);
            }
        }
        List<LogCopy> metadata = best(METADATA, Set.of());
        if (!metadata.isEmpty()) {
            TopicsLog log = TopicsLog.read(metadata.get(0));
            described = log.topics();
            log.disputedDefaults()
                    .forEach(key -> notes.add(
                            "Kafka's brokers differ in " + key + "; the values of single brokers are ignored"));
        }
        TransactionsLog transactions = TransactionsLog.read(best(TRANSACTIONS, Set.of()));
        Set<Long> committing = transactions.committing();
        for (LogCopy copy : best(OFFSETS, committing)) {
            try {
                groups.read(copy, committing);
            } catch (DamagedLogException e) {
                gaps.add(new Gap("", e.getMessage() + "; offsets of groups may be missing or old"));
            }
        }
        for (Map.Entry<String, SortedMap<Integer, List<LogCopy>>> topic : copies.entrySet()) {
            if (!INTERNAL.contains(topic.getKey())) {
                add(topic.getKey(), topic.getValue(), committing);
            }
        }
        topics.values().forEach(topic -> topic.partitions().values().forEach(each -> nameOpen(each, transactions)));
        if (described != null) {
            described.keySet().stream()
                    .filter(name -> !INTERNAL.contains(name) && !topics.containsKey(name))
                    .forEach(name -> gaps.add(new Gap(name, "topic " + name + " is in none of the directories")));
        }
    }

    private void checkCluster() {
        Set<String> ids = new TreeSet<>();
        directories.stream()
                .map(KafkaLogDirectory::clusterId)
                .filter(id -> !id.isEmpty())
                .forEach(ids::add);
        if (ids.size() > 1) {
            throw new CliFailure(
                    CliFailure.USAGE,
                    "the directories are of different Kafka clusters (" + String.join(", ", ids)
                            + "); import one after the other");
        }
    }

    /** The most complete copy of each partition of a topic. */
    private List<LogCopy> best(String topic, Set<Long> committing) throws IOException {
        List<LogCopy> best = new ArrayList<>();
        for (List<LogCopy> partition :
                copies.getOrDefault(topic, new TreeMap<>()).values()) {
            best.add(PartitionSource.of(partition, committing).best().copy());
        }
        return best;
    }

    private void add(String name, SortedMap<Integer, List<LogCopy>> found, Set<Long> committing) throws IOException {
        TopicsLog.Topic known = described == null ? null : described.get(name);
        SortedMap<Integer, PartitionSource> partitions = new TreeMap<>();
        for (Map.Entry<Integer, List<LogCopy>> partition : found.entrySet()) {
            List<LogCopy> live = live(partition.getValue(), known);
            if (!live.isEmpty()) {
                PartitionSource source = PartitionSource.of(live, committing);
                partitions.put(partition.getKey(), source);
                inspect(source);
                // Each copy counts, because one that seems to be behind may be the longest with its journal.
                live.stream()
                        .filter(LogCopy::lacksJournal)
                        .forEach(copy -> gaps.add(new Gap(name, copy.journalWarning())));
            }
        }
        if (partitions.isEmpty()) {
            return;
        }
        int count = Math.max(partitions.lastKey() + 1, known == null ? 0 : known.partitionCount());
        for (int number = 0; number < count; number++) {
            if (!partitions.containsKey(number)) {
                gaps.add(new Gap(name, "partition " + name + "-" + number + " is in none of the directories"));
            }
        }
        topics.put(name, new SourceTopic(name, count, partitions, known == null ? Map.of() : known.settings()));
    }

    /**
     * Drops the replicas of deleted topics. A broker that was down during a deletion still has the files, even if the
     * name was reused.
     */
    private List<LogCopy> live(List<LogCopy> all, TopicsLog.Topic known) {
        if (described == null) {
            Set<String> ids = new TreeSet<>();
            all.stream().map(LogCopy::topicId).filter(id -> !id.isEmpty()).forEach(ids::add);
            if (ids.size() > 1) {
                throw new CliFailure(
                        CliFailure.USAGE,
                        all.get(0).partition() + " belongs to different topics with the same name in "
                                + all.get(0).directory() + " and " + all.get(1).directory()
                                + "; remove the one that was deleted");
            }
            return all;
        }
        List<LogCopy> live = new ArrayList<>();
        for (LogCopy copy : all) {
            if (known != null && (copy.topicId().isEmpty() || copy.topicId().equals(known.id()))) {
                live.add(copy);
            } else {
                notes.add(copy.directory() + " belongs to a deleted topic, and is not imported");
            }
        }
        return live;
    }

    private void inspect(PartitionSource source) {
        LogCopy copy = source.best().copy();
        if (copy.firstOffset() > copy.logStart()) {
            gaps.add(new Gap(
                    copy.partition().topic(),
                    copy.partition() + ": offsets " + copy.logStart() + " to " + (copy.firstOffset() - 1)
                            + " are in tiered storage, not in " + copy.directory()));
        }
        if (source.best().damage() != null && source.others().isEmpty()) {
            gaps.add(new Gap(copy.partition().topic(), source.best().damage().getMessage()));
        }
    }

    /**
     * Reports open transactions as gaps, because an application may expect to commit them later, as Flink does after a
     * checkpoint.
     */
    private void nameOpen(PartitionSource source, TransactionsLog transactions) {
        TopicPartition partition = source.best().copy().partition();
        source.best().transactions().undecided().forEach((producerId, recordCount) -> {
            if (!transactions.isAborting(producerId)) {
                gaps.add(new Gap(
                        partition.topic(),
                        Amount.of(recordCount, "record") + " of " + partition + " in an open transaction of "
                                + transactions.nameOf(producerId) + "; let Kafka commit or abort it first"));
            }
        });
    }

    /** Returns the topics by name, without Kafka's internal ones. */
    SortedMap<String, SourceTopic> topics() {
        return topics;
    }

    /** The committed offsets, by group. */
    Map<String, Map<TopicPartition, GroupOffsetsLog.Commit>> groups() {
        return groups.groups();
    }

    /** False for a Kafka with ZooKeeper, and where the directory with the metadata was not given. */
    boolean hasSettings() {
        return described != null;
    }

    /** Warnings for the user. */
    List<String> notes() {
        return notes;
    }

    /** The missing parts of this Kafka, as far as headers tell. */
    List<Gap> gaps() {
        return gaps;
    }

    @Override
    public void close() throws IOException {
        for (KafkaLogDirectory directory : directories) {
            directory.close();
        }
    }
}
