package io.lograft.broker.log;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.CRC32C;

/** Stores {@code partition.metadata}, which says whose log a directory holds. */
record PartitionMetadataFile(PartitionFiles files) {
    private static final String NAME = "partition.metadata";
    private static final String CRC_KEY = "crc: ";

    /**
     * The content of the file.
     *
     * @param partition the partition's number, by which a renamed folder is noticed. Older logs lack it
     */
    record Metadata(TopicId topicId, FlushMode flushMode, OptionalInt partition) {}

    /**
     * Reads {@code partition.metadata}. Returns empty if it is missing or damaged, which means that the replica is
     * lost.
     */
    Optional<Metadata> read() throws IOException {
        String path = files.pathOf(NAME);
        if (!files.store().exists(path)) {
            return Optional.empty();
        }
        String text = new String(AtomicFileIo.read(files.store(), path), StandardCharsets.ISO_8859_1);
        int end = text.lastIndexOf(CRC_KEY);
        if (end < 0 || !text.substring(end).equals(crcLine(text.substring(0, end)))) {
            return Optional.empty();
        }
        Map<String, String> fields = new HashMap<>();
        for (String line : text.lines().toList()) {
            int colon = line.indexOf(": ");
            fields.put(colon < 0 ? line : line.substring(0, colon), colon < 0 ? "" : line.substring(colon + 2));
        }
        return parse(fields);
    }

    /**
     * Returns the checksum line. Without it, a corrupt topic id would make the log look unknown, and it would be
     * deleted.
     */
    private static String crcLine(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return String.format(Locale.ROOT, "%s%08x\n", CRC_KEY, crc.getValue());
    }

    private static Optional<Metadata> parse(Map<String, String> fields) {
        if (!"0".equals(fields.get("version"))) {
            return Optional.empty();
        }
        try {
            TopicId topicId = TopicId.parse(fields.getOrDefault("topic_id", ""));
            String mode = fields.getOrDefault("flush_mode", "").toUpperCase(Locale.ROOT);
            OptionalInt partition = fields.containsKey("partition")
                    ? OptionalInt.of(Integer.parseInt(fields.get("partition")))
                    : OptionalInt.empty();
            return Optional.of(new Metadata(topicId, FlushMode.valueOf(mode), partition));
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    /** Records another flush mode, durably. */
    void writeFlushMode(TopicId topicId, FlushMode mode) throws IOException {
        OptionalInt partition = read().map(Metadata::partition).orElse(OptionalInt.empty());
        write(new Metadata(topicId, mode, partition));
    }

    void write(Metadata metadata) throws IOException {
        AtomicFileIo.replace(files.store(), files.pathOf(NAME), content(metadata));
    }

    /** Writes the metadata of a directory that is not in use yet; its name is durable with the directory. */
    void writeFirst(Metadata metadata) throws IOException {
        try (LogFile file = files.store().open(files.pathOf(NAME), FileStore.OpenMode.REPLACE)) {
            file.write(0, ByteBuffer.wrap(content(metadata)));
            file.force();
        }
    }

    private static byte[] content(Metadata metadata) {
        String text = "version: 0\ntopic_id: " + metadata.topicId() + "\nflush_mode: "
                + metadata.flushMode().name().toLowerCase(Locale.ROOT) + "\n"
                + (metadata.partition().isPresent()
                        ? "partition: " + metadata.partition().getAsInt() + "\n"
                        : "");
        return (text + crcLine(text)).getBytes(StandardCharsets.ISO_8859_1);
    }
}
