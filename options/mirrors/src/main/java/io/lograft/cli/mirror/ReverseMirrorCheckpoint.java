package io.lograft.cli.mirror;

import io.lograft.client.MirrorPlan;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The checkpoint file that lets an interrupted {@code mirror create --reverse} be rerun. That command reverses the
 * direction of mirroring between two clusters. It first exports the records that exist only in this cluster, and then
 * deletes their topics. The checkpoint stays beside the export file until the new mirror has recreated the topics.
 *
 * @param recordCount how many records were exported
 * @param topics the topics as they were at the export, by name
 * @param offsets those of groups and queues that are given up. The ones in deleted topics are known only here
 */
record ReverseMirrorCheckpoint(
        long recordCount, SortedMap<String, Topic> topics, List<MirrorPlan.ReplacedOffset> offsets) {

    /**
     * A topic as it was when its records were saved.
     *
     * @param ends the end offsets of the partitions that were saved
     * @param settings those that belong to this cluster, which a mirror does not copy
     * @param isShared true if the other cluster has got all its records
     */
    record Topic(String id, SortedMap<Integer, Long> ends, SortedMap<String, String> settings, boolean isShared) {}

    Set<String> sharedTopics() {
        return topics.keySet().stream()
                .filter(name -> topics.get(name).isShared())
                .collect(Collectors.toSet());
    }

    /**
     * Returns whether the file of saved records has all of this partition's records beyond the offsets that both
     * clusters share.
     */
    boolean covers(TopicPartition partition, String topicId, long endOffset) {
        Topic topic = topics.get(partition.topic());
        return topic != null
                && topic.id().equals(topicId)
                && Long.valueOf(endOffset).equals(topic.ends().get(partition.partition()));
    }

    ReverseMirrorCheckpoint with(List<MirrorPlan.ReplacedOffset> others) {
        return new ReverseMirrorCheckpoint(recordCount, topics, others);
    }

    /**
     * The keys are {@code records}, {@code offset.N}, {@code TOPIC/id}, {@code TOPIC/shared}, {@code TOPIC/end/PARTITION}
     * and {@code TOPIC/setting/KEY}.
     */
    void write(Path file) throws IOException {
        Properties all = new Properties();
        all.setProperty("records", Long.toString(recordCount));
        topics.forEach((name, topic) -> {
            all.setProperty(name + "/id", topic.id());
            all.setProperty(name + "/shared", Boolean.toString(topic.isShared()));
            topic.ends().forEach((partition, end) -> all.setProperty(name + "/end/" + partition, end.toString()));
            topic.settings().forEach((key, value) -> all.setProperty(name + "/setting/" + key, value));
        });
        for (int i = 0; i < offsets.size(); i++) {
            MirrorPlan.ReplacedOffset one = offsets.get(i);
            all.setProperty(
                    "offset." + i,
                    one.queue() + " " + one.topic() + " " + one.partition() + " " + one.offset() + " "
                            + one.restartOffset().orElse(-1) + " " + one.skippedCount() + " " + one.group());
        }
        Path tempFile = file.resolveSibling(file.getFileName() + ".part");
        try (FileChannel channel = create(tempFile);
                Writer out = Channels.newWriter(channel, StandardCharsets.UTF_8)) {
            all.store(out, "An unfinished \"lograft mirror create --reverse\". Repeat that command.");
            channel.force(true);
        }
        publish(tempFile, file);
    }

    /** Reads a checkpoint file, or returns empty if it does not exist. */
    static Optional<ReverseMirrorCheckpoint> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Properties all = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            all.load(in);
        }
        SortedMap<String, Topic> topics = new TreeMap<>();
        try {
            for (Map.Entry<Object, Object> entry : all.entrySet()) {
                String[] key = entry.getKey().toString().split("/", 3);
                if (key.length == 3) {
                    Topic topic = topics.computeIfAbsent(
                            key[0],
                            name -> new Topic(
                                    all.getProperty(name + "/id", ""),
                                    new TreeMap<>(),
                                    new TreeMap<>(),
                                    Boolean.parseBoolean(all.getProperty(name + "/shared"))));
                    if (key[1].equals("end")) {
                        topic.ends()
                                .put(
                                        Integer.valueOf(key[2]),
                                        Long.valueOf(entry.getValue().toString()));
                    } else {
                        topic.settings().put(key[2], entry.getValue().toString());
                    }
                }
            }
            List<MirrorPlan.ReplacedOffset> offsets = new ArrayList<>();
            while (all.containsKey("offset." + offsets.size())) {
                offsets.add(offsetOf(all.getProperty("offset." + offsets.size())));
            }
            return Optional.of(
                    new ReverseMirrorCheckpoint(Long.parseLong(all.getProperty("records")), topics, offsets));
        } catch (IllegalArgumentException damaged) {
            throw new IOException(file + " is damaged: " + damaged.getMessage(), damaged);
        }
    }

    /** The group comes last, because its name may have spaces. */
    private static MirrorPlan.ReplacedOffset offsetOf(String text) {
        String[] words = text.split(" ", 7);
        if (words.length < 7) {
            throw new IllegalArgumentException("'" + text + "' is no offset");
        }
        long restart = Long.parseLong(words[4]);
        return new MirrorPlan.ReplacedOffset(
                words[6],
                Boolean.parseBoolean(words[0]),
                words[1],
                Integer.parseInt(words[2]),
                Long.parseLong(words[3]),
                restart < 0 ? OptionalLong.empty() : OptionalLong.of(restart),
                Long.parseLong(words[5]));
    }

    /** Opens a temporary file that only its owner may read. It replaces any that an interrupted command has left. */
    static FileChannel create(Path tempFile) throws IOException {
        Files.deleteIfExists(tempFile);
        return FileChannel.open(
                tempFile,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /** Renames a complete temporary file atomically, and fsyncs its directory. */
    static void publish(Path tempFile, Path file) throws IOException {
        Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel directory = FileChannel.open(file.toAbsolutePath().getParent())) {
            directory.force(true);
        }
    }
}
