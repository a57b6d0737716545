package io.lograft.cli.migration.files;

import io.lograft.broker.log.directory.InventoryStore;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.io.Reader;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the partition replicas in one of a stopped Kafka broker's {@code log.dirs}. It holds the directory's lock while
 * open, so that Kafka cannot start on it.
 */
public final class KafkaLogDirectory implements AutoCloseable {
    private static final Pattern PARTITION = Pattern.compile("(?<topic>[a-zA-Z0-9._-]{1,249})-(?<number>\\d{1,9})");
    private static final Pattern SEGMENT = Pattern.compile("\\d{20}\\.log");

    private final Path path;
    private final FileChannel lock;
    private final String clusterId;
    private final ImportedWriteAheadJournalReader journals;
    private final List<KafkaReplicaFiles> copies = new ArrayList<>();

    private KafkaLogDirectory(Path path, FileChannel lock) throws IOException {
        this.path = path;
        this.lock = lock;
        this.journals = new ImportedWriteAheadJournalReader(path);
        this.clusterId = properties(path.resolve("meta.properties")).getProperty("cluster.id", "");
    }

    /**
     * Opens a log directory and finds its partitions. Throws if it is no log directory, or if Kafka is running on it.
     */
    public static KafkaLogDirectory open(Path path) throws IOException {
        if (!Files.exists(path)) {
            throw new NoSuchFileException(path.toString());
        }
        if (!Files.isDirectory(path)) {
            throw new NotDirectoryException(path.toString());
        }
        KafkaLogDirectory directory = new KafkaLogDirectory(path, lock(path));
        try {
            directory.findCopies();
            return directory;
        } catch (IOException e) {
            directory.close();
            throw e;
        }
    }

    /** Locks the directory. Returns null if there is no lock file, as in a copy. */
    private static FileChannel lock(Path path) throws IOException {
        Path file = path.resolve(".lock");
        if (!Files.exists(file)) {
            return null;
        }
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        if (!isFree(channel)) {
            channel.close();
            throw new IOException("Kafka is running on " + path + "; stop it first (kafka-server-stop.sh)");
        }
        return channel;
    }

    /** Tries to take a shared lock, which is enough because a starting Kafka needs an exclusive one. */
    private static boolean isFree(FileChannel channel) throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, true) != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    private static Properties properties(Path file) throws IOException {
        Properties properties = new Properties();
        if (Files.exists(file)) {
            try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
                properties.load(reader);
            }
        }
        return properties;
    }

    private void findCopies() throws IOException {
        Map<TopicPartition, Long> starts = logStarts();
        try (Stream<Path> entries = Files.list(path)) {
            for (Path entry : entries.sorted().toList()) {
                Matcher name = PARTITION.matcher(entry.getFileName().toString());
                if (name.matches() && Files.isDirectory(entry)) {
                    copies.add(copy(
                            entry,
                            new TopicPartition(name.group("topic"), Integer.parseInt(name.group("number"))),
                            starts));
                }
            }
        }
        if (copies.isEmpty() && !Files.exists(path.resolve("meta.properties"))) {
            throw new IOException(path + " is not a Kafka log directory: it has neither partitions such as orders-0"
                    + " nor meta.properties (log.dirs in server.properties names them)");
        }
    }

    private KafkaReplicaFiles copy(Path directory, TopicPartition partition, Map<TopicPartition, Long> starts)
            throws IOException {
        List<Path> segments;
        List<JournaledSegmentMark> marks;
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> all = files.sorted().toList();
            for (Path file : all) {
                if (file.toString().endsWith(".log.swap")) {
                    throw new IOException(
                            file + " was left by a compaction that did not end; let Kafka start and stop once");
                }
            }
            marks = JournaledSegmentMark.among(
                    all.stream().map(file -> file.getFileName().toString()).toList());
            segments = all.stream()
                    .filter(file ->
                            SEGMENT.matcher(file.getFileName().toString()).matches())
                    .toList();
        }
        Map<Path, JournalSegmentOverlay> overlays = new HashMap<>();
        for (Path segment : segments) {
            overlays.put(segment, journals.overlayOf(segment, marks));
        }
        long firstOffset = segments.isEmpty() ? 0 : KafkaReplicaFiles.baseOffset(segments.get(0));
        Properties metadata = properties(directory.resolve("partition.metadata"));
        return new KafkaReplicaFiles(
                directory,
                partition,
                metadata.getProperty("topic_id", ""),
                segments,
                starts.getOrDefault(partition, firstOffset),
                lastEpoch(directory),
                metadata.containsKey("flush_mode"),
                overlays,
                !journals.areIntactFor(marks, segments));
    }

    /**
     * Reads the log start offsets that lie above the first segment's base. The file has two header lines, then lines of
     * topic, partition and offset. In a log directory of Lograft that file may lag, so its inventory counts too.
     */
    private Map<TopicPartition, Long> logStarts() throws IOException {
        Map<TopicPartition, Long> starts = new HashMap<>();
        for (String line : lines(path.resolve("log-start-offset-checkpoint"))) {
            String[] words = line.split(" ", -1);
            if (words.length == 3) {
                starts.put(new TopicPartition(words[0], Integer.parseInt(words[1])), Long.parseLong(words[2]));
            }
        }
        starts.putAll(InventoryStore.logStartsIn(NioFileStore.at(path.toString())));
        return starts;
    }

    /**
     * The epoch of the leader that this copy followed last; the file has two header lines, then lines of epoch and
     * offset.
     */
    private static int lastEpoch(Path directory) throws IOException {
        int epoch = -1;
        for (String line : lines(directory.resolve("leader-epoch-checkpoint"))) {
            String[] words = line.split(" ", -1);
            // Lograft's version of this file ends with a checksum line.
            epoch = line.matches("[0-9]{1,9} [0-9]+") ? Integer.parseInt(words[0]) : epoch;
        }
        return epoch;
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.UTF_8) : List.of();
    }

    public Path path() {
        return path;
    }

    /** Returns Kafka's cluster id, or an empty string for a version too old to have one. */
    public String clusterId() {
        return clusterId;
    }

    /** One for each partition that has files here, Kafka's own topics included. */
    public List<KafkaReplicaFiles> copies() {
        return List.copyOf(copies);
    }

    @Override
    public void close() throws IOException {
        journals.close();
        if (lock != null) {
            lock.close();
        }
    }
}
