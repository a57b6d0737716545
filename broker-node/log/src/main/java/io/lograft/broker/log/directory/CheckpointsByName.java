package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Kafka's three offset checkpoints, in which a log goes by its name. They are a view for tools. In a directory that is
 * not converted yet, they hold the inventory:
 *
 * <ul>
 *   <li>A recovery point is the evidence that a log of that name exists.
 *   <li>A move's copy goes by the topic {@code <topic id>~future}, or before version 0.5.0 by its name.
 * </ul>
 */
final class CheckpointsByName {

    private static final String COPY_SUFFIX = "~future";

    /** The files, in the order in which they are written. */
    private enum Kind {
        RECOVERY_POINTS("recovery-point-offset-checkpoint"),
        HIGH_WATERMARKS("replication-offset-checkpoint"),
        LOG_STARTS("log-start-offset-checkpoint");

        private final String file;

        Kind(String file) {
            this.file = file;
        }

        long offsetIn(InventoryEntry.Offsets offsets) {
            return switch (this) {
                case RECOVERY_POINTS -> offsets.recoveryPoint();
                case HIGH_WATERMARKS -> offsets.highWatermark();
                case LOG_STARTS -> offsets.logStartOffset();
            };
        }
    }

    private final FileStore store;
    /** The content of each file, as far as it is certain. */
    private final Map<Kind, Map<TopicPartition, Long>> written = new EnumMap<>(Kind.class);

    CheckpointsByName(FileStore store) {
        this.store = store;
    }

    /** Reads the files. A damaged one counts as empty. */
    void read() throws IOException {
        for (Kind kind : Kind.values()) {
            written.put(kind, read(store, kind.file));
        }
    }

    private static Map<TopicPartition, Long> read(FileStore store, String path) throws IOException {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        try {
            for (String line : CheckpointFile.read(store, path).orElse(List.of())) {
                String[] fields = line.split(" ", -1);
                if (fields.length != 3) {
                    return new TreeMap<>();
                }
                offsets.put(new TopicPartition(fields[0], Integer.parseInt(fields[1])), Long.parseLong(fields[2]));
            }
            return offsets;
        } catch (IllegalArgumentException damaged) {
            return new TreeMap<>();
        }
    }

    /** Returns the inventory that the files stand for, given the folders that exist. The files have no topic ids. */
    List<InventoryEntry> toEntries(List<LogFolder> folders) {
        List<InventoryEntry> entries = new ArrayList<>();
        Set<TopicPartition> withoutFolder =
                new TreeSet<>(written.get(Kind.RECOVERY_POINTS).keySet());
        for (LogFolder folder : folders) {
            if (!folder.state().isSetAside()) {
                TopicPartition key =
                        written.get(Kind.LOG_STARTS).containsKey(keyOf(folder)) ? keyOf(folder) : folder.partition();
                entries.add(entryOf(folder, key));
                withoutFolder.remove(folder.partition());
            }
        }
        withoutFolder.stream()
                .filter(name -> !name.topic().endsWith(COPY_SUFFIX))
                .flatMap(name -> LogFolder.parse(name.toString()).stream())
                .forEach(folder -> entries.add(entryOf(folder, folder.partition())));
        return entries;
    }

    private InventoryEntry entryOf(LogFolder folder, TopicPartition key) {
        return new InventoryEntry(
                folder,
                Optional.empty(),
                new InventoryEntry.Offsets(
                        written.get(Kind.RECOVERY_POINTS).getOrDefault(key, 0L),
                        written.get(Kind.HIGH_WATERMARKS).getOrDefault(key, 0L),
                        written.get(Kind.LOG_STARTS).getOrDefault(key, -1L)));
    }

    private static TopicPartition keyOf(LogFolder folder) {
        return folder.id()
                .map(id -> new TopicPartition(id.topic() + COPY_SUFFIX, id.partition()))
                .orElse(folder.partition());
    }

    /** Writes the files that change, for tools, without an fsync. */
    void writeView(List<InventoryEntry> entries) throws IOException {
        for (Kind kind : Kind.values()) {
            Map<TopicPartition, Long> offsets = offsetsOf(kind, entries);
            if (!offsets.equals(written.remove(kind))) {
                CheckpointFile.replaceWithoutFsync(store, kind.file, linesOf(offsets));
            }
            written.put(kind, offsets);
        }
    }

    /** Adds these log starts to the checkpoint of a folder that keeps logs for an import, durably. */
    static void addLogStarts(FileStore store, String folder, Map<TopicPartition, Long> starts) throws IOException {
        String path = folder + "/" + Kind.LOG_STARTS.file;
        Map<TopicPartition, Long> offsets = read(store, path);
        if (!offsets.entrySet().containsAll(starts.entrySet())) {
            offsets.putAll(starts);
            CheckpointFile.replace(store, path, linesOf(offsets));
        }
    }

    private static Map<TopicPartition, Long> offsetsOf(Kind kind, List<InventoryEntry> entries) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        for (InventoryEntry entry : entries) {
            // One line with a space in its topic would make the whole file count as damaged.
            if (entry.state() == LogFolder.State.IN_USE
                    && !entry.folder().name().contains(" ")) {
                offsets.put(entry.folder().partition(), kind.offsetIn(entry.offsets()));
            }
        }
        offsets.values().removeIf(offset -> offset < 0);
        return offsets;
    }

    private static List<String> linesOf(Map<TopicPartition, Long> offsets) {
        List<String> lines = new ArrayList<>(offsets.size());
        offsets.forEach((name, offset) -> lines.add(name.topic() + " " + name.partition() + " " + offset));
        return lines;
    }
}
