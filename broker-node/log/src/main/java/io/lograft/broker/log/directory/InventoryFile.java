package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.model.TopicId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The format of the file {@code log-inventory}: a block with all entries, and then a block for each later write, with
 * the entries that it has changed. Each block has the layout of a {@link CheckpointFile}. Does no I/O.
 */
public final class InventoryFile {
    public static final String NAME = "log-inventory";
    public static final String COPY_NAME = "log-inventory-copy";

    private static final String NO_TOPIC = "-";
    private static final String GONE = "gone";
    private static final int FIELD_COUNT = 7;
    private static final Pattern BLOCK_END = Pattern.compile("\ncrc [0-9a-f]{8}\n");

    /** Identifies an entry. A missing log and a log of a later topic may have the same folder. */
    record Key(Optional<TopicId> topic, LogFolder folder) {
        static Key of(InventoryEntry entry) {
            return new Key(entry.topic(), entry.folder());
        }
    }

    /**
     * What a file has up to its first damaged or unfinished block.
     *
     * @param intactBytes the size of the blocks before that one
     * @param hasDamage true if a whole block follows that one, so that it is not an unfinished write
     */
    public record Content(List<InventoryEntry> entries, int blockCount, int intactBytes, boolean hasDamage) {}

    private InventoryFile() {}

    /** Returns the content of a file, or empty if its first block is damaged. */
    public static Optional<Content> parse(byte[] file) {
        Map<Key, InventoryEntry> entries = new LinkedHashMap<>();
        // This charset has one character for each byte, so the matches are positions in the file.
        Matcher ends = BLOCK_END.matcher(new String(file, StandardCharsets.ISO_8859_1));
        int blockCount = 0;
        int position = 0;
        while (ends.find()) {
            Optional<Map<Key, Optional<InventoryEntry>>> changes =
                    parseBlock(new String(file, position, ends.end() - position, StandardCharsets.UTF_8));
            if (changes.isEmpty()) {
                break;
            }
            changes.get().forEach((key, entry) -> entries.compute(key, (same, former) -> entry.orElse(null)));
            position = ends.end();
            blockCount++;
        }
        return blockCount == 0
                ? Optional.empty()
                : Optional.of(new Content(
                        List.copyOf(entries.values()), blockCount, position, position < file.length && ends.find()));
    }

    private static Optional<Map<Key, Optional<InventoryEntry>>> parseBlock(String block) {
        try {
            return CheckpointFile.parse(block).map(lines -> {
                Map<Key, Optional<InventoryEntry>> changes = new LinkedHashMap<>();
                for (String line : lines) {
                    String[] fields = line.split(" ", FIELD_COUNT);
                    Key key = parseKey(fields);
                    changes.put(
                            key,
                            fields[2].equals(GONE)
                                    ? Optional.empty()
                                    : Optional.of(new InventoryEntry(key.folder(), key.topic(), parseOffsets(fields))));
                }
                return changes;
            });
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    private static Key parseKey(String[] fields) {
        LogFolder folder = LogFolder.parse(fields.length == FIELD_COUNT ? fields[FIELD_COUNT - 1] : "")
                .orElseThrow(() -> new IllegalArgumentException("no folder in the line " + String.join(" ", fields)));
        return new Key(fields[0].equals(NO_TOPIC) ? Optional.empty() : Optional.of(TopicId.parse(fields[0])), folder);
    }

    private static InventoryEntry.Offsets parseOffsets(String[] fields) {
        return new InventoryEntry.Offsets(
                Long.parseLong(fields[3]), Long.parseLong(fields[4]), Long.parseLong(fields[5]));
    }

    /** Returns the first block of a file with these entries. */
    static byte[] format(List<InventoryEntry> entries) {
        return blockOf(entries.stream().map(InventoryFile::lineOf).toList());
    }

    /** Returns the block that adds, replaces or removes these entries. An empty value removes its entry. */
    static byte[] formatChanges(Map<Key, Optional<InventoryEntry>> changes) {
        List<String> lines = new ArrayList<>();
        changes.forEach((key, entry) -> lines.add(
                entry.map(InventoryFile::lineOf).orElseGet(() -> lineOf(key, GONE, InventoryEntry.Offsets.UNKNOWN))));
        return blockOf(lines);
    }

    private static byte[] blockOf(List<String> lines) {
        return CheckpointFile.format(lines).getBytes(StandardCharsets.UTF_8);
    }

    private static String lineOf(InventoryEntry entry) {
        return lineOf(Key.of(entry), nameOf(entry.state()), entry.offsets());
    }

    private static String lineOf(Key key, String state, InventoryEntry.Offsets offsets) {
        return key.topic().map(TopicId::toString).orElse(NO_TOPIC) + " "
                + key.folder().partition().partition()
                + " " + state + " " + offsets.recoveryPoint() + " " + offsets.highWatermark()
                + " " + offsets.logStartOffset() + " " + key.folder().name();
    }

    /** Returns a state as the file spells it, such as {@code in-use}. */
    public static String nameOf(LogFolder.State state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
