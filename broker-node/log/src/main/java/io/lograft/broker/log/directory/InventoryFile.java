package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Reads and writes the file {@code log-inventory} and its copy. The inventory is the only record of a log's start, and
 * of a folder that is gone, so it cannot be rebuilt in full. With the copy, one damaged file costs nothing.
 */
public final class InventoryFile {

    public static final String NAME = "log-inventory";
    public static final String COPY_NAME = "log-inventory-copy";

    private static final String NO_TOPIC = "-";
    private static final int FIELD_COUNT = 7;

    private InventoryFile() {}

    /** Returns the entries of the file with one of the two names, or empty if it is missing or damaged. */
    public static Optional<List<InventoryEntry>> read(FileStore store, String name) throws IOException {
        return store.exists(name) ? parse(AtomicFileIo.readOrEmpty(store, name)) : Optional.empty();
    }

    /** Returns the entries in a file's content, or empty if it is damaged. */
    public static Optional<List<InventoryEntry>> parse(byte[] content) {
        try {
            // Formatting the entries again checks the checksum, which other files of this layout may lack.
            return CheckpointFile.parse(new String(content, StandardCharsets.UTF_8))
                    .map(lines -> lines.stream().map(InventoryFile::parseLine).toList())
                    .filter(entries -> Arrays.equals(format(entries), content));
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    private static InventoryEntry parseLine(String line) {
        String[] fields = line.split(" ", FIELD_COUNT);
        LogFolder folder = LogFolder.parse(fields.length == FIELD_COUNT ? fields[FIELD_COUNT - 1] : "")
                .orElseThrow(() -> new IllegalArgumentException("no folder in the line " + line));
        return new InventoryEntry(
                folder,
                fields[0].equals(NO_TOPIC) ? Optional.empty() : Optional.of(TopicId.parse(fields[0])),
                new InventoryEntry.Offsets(
                        Long.parseLong(fields[3]), Long.parseLong(fields[4]), Long.parseLong(fields[5])));
    }

    /** Replaces the file and then its copy, durably. After a crash in between, either content is valid. */
    public static void write(FileStore store, List<InventoryEntry> entries) throws IOException {
        byte[] content = format(entries);
        AtomicFileIo.replace(store, NAME, content);
        AtomicFileIo.replace(store, COPY_NAME, content);
    }

    private static byte[] format(List<InventoryEntry> entries) {
        return CheckpointFile.format(entries.stream().map(InventoryFile::lineOf).toList())
                .getBytes(StandardCharsets.UTF_8);
    }

    private static String lineOf(InventoryEntry entry) {
        InventoryEntry.Offsets offsets = entry.offsets();
        return entry.topic().map(TopicId::toString).orElse(NO_TOPIC) + " "
                + entry.folder().partition().partition()
                + " " + nameOf(entry.state()) + " " + offsets.recoveryPoint() + " " + offsets.highWatermark()
                + " " + offsets.logStartOffset() + " " + entry.folder().name();
    }

    /** Returns a state as the file spells it, such as {@code in-use}. */
    public static String nameOf(LogFolder.State state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
