package io.lograft.cli.migration;

import io.lograft.cli.CliFailure;
import io.lograft.cli.migration.files.DamagedImportSegmentException;
import io.lograft.cli.migration.files.KafkaConsumerOffsetsReader;
import io.lograft.cli.migration.files.KafkaLogDirectory;
import io.lograft.cli.migration.files.KafkaReplicaFiles;
import io.lograft.cli.migration.files.KafkaTransactionStateReader;
import io.lograft.cli.migration.files.KraftMetadataLogReader;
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
final class KafkaImportSource implements AutoCloseable {
    private static final String METADATA = "__cluster_metadata";
    private static final String OFFSETS = "__consumer_offsets";
    private static final String TRANSACTIONS = "__transaction_state";
    /** Kafka's internal topics, which are not imported. */
    private static final Set<String> INTERNAL =
            Set.of(METADATA, OFFSETS, TRANSACTIONS, "__share_group_state", "__remote_log_metadata");

    private final List<KafkaLogDirectory> directories = new ArrayList<>();
    private final SortedMap<String, SortedMap<Integer, List<KafkaReplicaFiles>>> copies = new TreeMap<>();
    private final SortedMap<String, ImportSourceTopic> topics = new TreeMap<>();
    private final KafkaConsumerOffsetsReader groups = new KafkaConsumerOffsetsReader();
    private final List<String> notes = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    /** The topics in Kafka's metadata log, by name. Null for a Kafka with ZooKeeper. */
    private Map<String, KraftMetadataLogReader.Topic> described;

    /**
     * Something that is missing.
     *
     * @param topic the topic with the gap; empty for the groups' offsets
     */
    record Gap(String topic, String text) {}

    private KafkaImportSource() {}

    /** Opens the log directories, and scans the headers of all batches. */
    static KafkaImportSource open(Collection<Path> paths) throws IOException {
        KafkaImportSource source = new KafkaImportSource();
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
            for (KafkaReplicaFiles copy : directory.copies()) {
                copies.computeIfAbsent(copy.partition().topic(), topic -> new TreeMap<>())
                        .computeIfAbsent(copy.partition().partition(), number -> new ArrayList<>())
                        .add(copy);
            }
        }
        List<KafkaReplicaFiles> metadata = best(METADATA, Set.of());
        if (!metadata.isEmpty()) {
            KraftMetadataLogReader log = KraftMetadataLogReader.read(metadata.get(0));
            described = log.topics();
            log.conflictingDefaults()
                    .forEach(key -> notes.add(
                            "Kafka's brokers differ in " + key + "; the values of single brokers are ignored"));
        }
        KafkaTransactionStateReader transactions = KafkaTransactionStateReader.read(best(TRANSACTIONS, Set.of()));
        Set<Long> committing = transactions.committing();
        for (KafkaReplicaFiles copy : best(OFFSETS, committing)) {
            try {
                groups.read(copy, committing);
            } catch (DamagedImportSegmentException e) {
                gaps.add(new Gap("", e.getMessage() + "; offsets of groups may be missing or old"));
            }
        }
        for (Map.Entry<String, SortedMap<Integer, List<KafkaReplicaFiles>>> topic : copies.entrySet()) {
            if (!INTERNAL.contains(topic.getKey())) {
                add(topic.getKey(), topic.getValue(), committing);
            }
        }
        topics.values()
                .forEach(topic ->
                        topic.partitions().values().forEach(each -> reportOpenTransactions(each, transactions)));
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
    private List<KafkaReplicaFiles> best(String topic, Set<Long> committing) throws IOException {
        List<KafkaReplicaFiles> best = new ArrayList<>();
        for (List<KafkaReplicaFiles> partition :
                copies.getOrDefault(topic, new TreeMap<>()).values()) {
            best.add(ImportSourcePartition.of(partition, committing).best().copy());
        }
        return best;
    }

    private void add(String name, SortedMap<Integer, List<KafkaReplicaFiles>> found, Set<Long> committing)
            throws IOException {
        KraftMetadataLogReader.Topic known = described == null ? null : described.get(name);
        SortedMap<Integer, ImportSourcePartition> partitions = new TreeMap<>();
        for (Map.Entry<Integer, List<KafkaReplicaFiles>> partition : found.entrySet()) {
            List<KafkaReplicaFiles> live = live(partition.getValue(), known);
            if (!live.isEmpty()) {
                ImportSourcePartition source = ImportSourcePartition.of(live, committing);
                partitions.put(partition.getKey(), source);
                inspect(source);
                // Each copy counts, because one that seems to be behind may be the longest with its journal.
                live.stream()
                        .filter(KafkaReplicaFiles::lacksJournal)
                        .forEach(copy -> gaps.add(new Gap(name, copy.journalWarning())));
            }
        }
        if (partitions.isEmpty()) {
            return;
        }
        int count = Math.max(partitions.lastKey() + 1, known == null ? 0 : known.partitionCount());
        topics.put(name, new ImportSourceTopic(name, count, partitions, known == null ? Map.of() : known.settings()));
    }

    /**
     * Drops the replicas of deleted topics. A broker that was down during a deletion still has the files, even if the
     * name was reused.
     */
    private List<KafkaReplicaFiles> live(List<KafkaReplicaFiles> all, KraftMetadataLogReader.Topic known) {
        if (described == null) {
            Set<String> ids = new TreeSet<>();
            all.stream()
                    .map(KafkaReplicaFiles::topicId)
                    .filter(id -> !id.isEmpty())
                    .forEach(ids::add);
            if (ids.size() > 1) {
                throw new CliFailure(
                        CliFailure.USAGE,
                        all.get(0).partition() + " belongs to different topics with the same name in "
                                + all.get(0).directory() + " and " + all.get(1).directory()
                                + "; remove the one that was deleted");
            }
            return all;
        }
        List<KafkaReplicaFiles> live = new ArrayList<>();
        for (KafkaReplicaFiles copy : all) {
            if (known != null && (copy.topicId().isEmpty() || copy.topicId().equals(known.id()))) {
                live.add(copy);
            } else {
                notes.add(copy.directory() + " belongs to a deleted topic, and is not imported");
            }
        }
        return live;
    }

    private void inspect(ImportSourcePartition source) {
        KafkaReplicaFiles copy = source.best().copy();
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
    private void reportOpenTransactions(ImportSourcePartition source, KafkaTransactionStateReader transactions) {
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
    SortedMap<String, ImportSourceTopic> topics() {
        return topics;
    }

    /** The committed offsets, by group. */
    Map<String, Map<TopicPartition, KafkaConsumerOffsetsReader.Commit>> groups() {
        return groups.groups();
    }

    /**
     * Returns true if Kafka's metadata, which holds the settings, was found. It is missing if Kafka used ZooKeeper, or
     * if its metadata directory was not given.
     */
    boolean hasSettings() {
        return described != null;
    }

    /** Warnings for the user. */
    List<String> notes() {
        return notes;
    }

    /** The missing parts of this Kafka, as far as headers tell. {@link TopicImporter} finds missing partitions. */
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
