package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Reads and writes checkpoint files in Kafka's format: the version (0), the number of entries, and one line for each. A
 * last line holds the CRC-32C of the others; Kafka's files and older ones lack it. A truncated, empty, zeroed or
 * modified file fails its count or checksum, and is reported as damaged.
 */
public final class CheckpointFile {
    private static final String VERSION = "0";
    private static final String CRC_KEY = "crc ";

    private CheckpointFile() {}

    /** The entries of the file; empty if it is missing or damaged. */
    public static Optional<List<String>> read(FileStore store, String path) throws IOException {
        if (!store.exists(path)) {
            return Optional.empty();
        }
        return parse(new String(AtomicFileIo.readOrEmpty(store, path), StandardCharsets.UTF_8));
    }

    /** Replaces the file durably and in one step. */
    public static void replace(FileStore store, String path, List<String> entries) throws IOException {
        AtomicFileIo.replace(store, path, format(entries).getBytes(StandardCharsets.UTF_8));
    }

    /** Replaces the file in one step. A power failure may bring the old content back, or damage the file. */
    public static void replaceWithoutFsync(FileStore store, String path, List<String> entries) throws IOException {
        try (LogFile file = store.open(path + ".tmp", FileStore.OpenMode.REPLACE)) {
            file.write(0, ByteBuffer.wrap(format(entries).getBytes(StandardCharsets.UTF_8)));
        }
        store.rename(path + ".tmp", path);
    }

    /** Returns the text of a file with these entries. */
    public static String format(List<String> entries) {
        StringBuilder text = new StringBuilder();
        text.append(VERSION).append('\n').append(entries.size()).append('\n');
        for (String entry : entries) {
            text.append(entry).append('\n');
        }
        return text.append(crcLine(text.toString())).append('\n').toString();
    }

    private static String crcLine(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return String.format(Locale.ROOT, "%s%08x", CRC_KEY, crc.getValue());
    }

    /** The entries in such a text; empty if it is damaged. */
    public static Optional<List<String>> parse(String text) {
        if (!text.endsWith("\n")) {
            return Optional.empty();
        }
        List<String> lines = text.lines().toList();
        String last = lines.getLast();
        if (last.startsWith(CRC_KEY)) {
            String checked = text.substring(0, text.length() - last.length() - 1);
            if (!last.equals(crcLine(checked))) {
                return Optional.empty();
            }
            lines = lines.subList(0, lines.size() - 1);
        }
        boolean isWhole = lines.size() >= 2
                && lines.get(0).equals(VERSION)
                && lines.get(1).equals(Integer.toString(lines.size() - 2));
        return isWhole ? Optional.of(lines.subList(2, lines.size())) : Optional.empty();
    }
}
