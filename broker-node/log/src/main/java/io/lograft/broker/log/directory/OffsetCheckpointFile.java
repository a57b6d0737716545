package io.lograft.broker.log.directory;

import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One of a log directory's checkpoint files, which stores an offset for each partition. A missing entry counts as 0.
 */
final class OffsetCheckpointFile {
    private final String path;
    private final Map<TopicPartition, Long> offsets = new TreeMap<>();
    /** Partitions that have left the table but may still be in the file. */
    private final Set<TopicPartition> removed = new HashSet<>();

    private boolean isChanged;

    private OffsetCheckpointFile(String path) {
        this.path = path;
    }

    /** Reads the file. One with a malformed line is treated as missing. */
    static OffsetCheckpointFile read(FileStore store, String path) throws IOException {
        OffsetCheckpointFile table = new OffsetCheckpointFile(path);
        for (String line : CheckpointFile.read(store, path).orElse(List.of())) {
            if (!table.parseLine(line)) {
                table.offsets.clear();
                break;
            }
        }
        return table;
    }

    private boolean parseLine(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != 3) {
            return false;
        }
        try {
            offsets.put(new TopicPartition(fields[0], Integer.parseInt(fields[1])), Long.parseLong(fields[2]));
            return true;
        } catch (IllegalArgumentException damaged) {
            return false;
        }
    }

    long offset(TopicPartition name) {
        return offset(name, 0);
    }

    long offset(TopicPartition name, long unknown) {
        return offsets.getOrDefault(name, unknown);
    }

    void put(TopicPartition name, long offset) {
        Long before = offsets.put(name, offset);
        isChanged |= before == null || before != offset;
    }

    void copy(TopicPartition from, TopicPartition to) {
        if (offsets.containsKey(from)) {
            put(to, offsets.get(from));
        } else {
            remove(to);
        }
    }

    void remove(TopicPartition name) {
        if (offsets.remove(name) != null) {
            isChanged = true;
            removed.add(name);
        }
    }

    Set<TopicPartition> names() {
        return Set.copyOf(offsets.keySet());
    }

    boolean has(TopicPartition name) {
        return offsets.containsKey(name);
    }

    /** Returns true if the partition has an entry in memory, or may still have one in the checkpoint file. */
    boolean mayHave(TopicPartition name) {
        return offsets.containsKey(name) || removed.contains(name);
    }

    void writeIfChanged(FileStore store) throws IOException {
        if (!isChanged) {
            return;
        }
        List<String> lines = new ArrayList<>(offsets.size());
        offsets.forEach((name, offset) -> lines.add(name.topic() + " " + name.partition() + " " + offset));
        CheckpointFile.replace(store, path, lines);
        removed.clear();
        isChanged = false;
    }
}
