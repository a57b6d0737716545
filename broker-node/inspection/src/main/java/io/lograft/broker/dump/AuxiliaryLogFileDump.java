package io.lograft.broker.dump;

import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.InventoryFile;
import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.broker.log.state.AbortIndex;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.SegmentSummary;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.SentinelOptionals;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * Dumps and verifies the small files beside the segments, such as producer snapshots, transaction indexes and
 * checkpoints. Each is read whole, and checked on its own. Stateless.
 */
final class AuxiliaryLogFileDump {
    private static final int SNAPSHOT_ENTRIES_POSITION = 10;
    private static final int SNAPSHOT_ENTRY_BYTES = 46;
    private static final int FLUSHED_IDENTITY_LINES_MIN = 2;
    private static final String CRC_KEY = "crc: ";

    private record ProducerState(
            long producerId,
            short producerEpoch,
            int lastSequence,
            long lastOffset,
            int offsetDelta,
            long timestampMs,
            int coordinatorEpoch,
            long transactionFirstOffset) {}

    private record Summary(
            long baseOffset,
            long nextOffset,
            int lastEpoch,
            int sizeBytes,
            int offsetIndexEntries,
            int timeIndexEntries,
            long maxTimestampMs,
            long maxTimestampOffset,
            long firstAppendMs,
            @Json.IfPresent Optional<Long> transactionIndexEntries) {}

    private record Aborted(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}

    private record Epoch(int epoch, long startOffset) {}

    private record Cut(long offset) {}

    private record Damaged(long firstOffset, long lastOffset) {}

    private record Gap(long firstOffset, long lastOffset, long doubtfulFromOffset, boolean holdsWrites) {}

    private record Checkpoint(String topic, long partition, long offset) {}

    private record ListedLog(
            String folder,
            Optional<String> topicId,
            int partition,
            String state,
            long recoveryPoint,
            long highWatermark,
            long logStartOffset) {}

    private record Property(String name, Optional<String> value) {}

    private AuxiliaryLogFileDump() {}

    /** Dumps a file. Returns false if its name is of no known type. */
    static boolean dump(LogDumpOutput out, String path) throws IOException {
        String name = LogDumpFileNames.of(path);
        if (!isKnown(name)) {
            return false;
        }
        Optional<byte[]> content = ReadOnlyFiles.readWhole(path, TextFileReader.SIZE_BYTES_MAX);
        if (content.isEmpty()) {
            out.notice(path, -1, -1, "the file vanished before it was read");
            return true;
        }
        dump(out, path, name, content.get());
        return true;
    }

    static boolean isKnown(String name) {
        return LogDumpFileNames.offset(name, LogDumpFileNames.SNAPSHOT).isPresent()
                || LogDumpFileNames.offset(name, LogDumpFileNames.TRANSACTION_INDEX)
                        .isPresent()
                || switch (name) {
                    case LogDumpFileNames.EPOCHS,
                            LogDumpFileNames.PARTITION_METADATA,
                            LogDumpFileNames.TRUNCATION_POINT,
                            LogDumpFileNames.COMPACTION,
                            LogDumpFileNames.COMPACTION_COPY,
                            LogDumpFileNames.TOMBSTONE_HORIZON,
                            LogDumpFileNames.DAMAGED_RANGES,
                            LogDumpFileNames.RECOVERY_POINTS,
                            LogDumpFileNames.HIGH_WATERMARKS,
                            LogDumpFileNames.LOG_STARTS,
                            LogDumpFileNames.CLEANER_OFFSETS,
                            InventoryFile.NAME,
                            InventoryFile.COPY_NAME,
                            LogDumpFileNames.META,
                            LogDumpFileNames.CLEAN,
                            LogDumpFileNames.KAFKA_CLEAN,
                            "boot-id",
                            "failed-boot-id",
                            "lost-producers",
                            "append-times",
                            "other-disks",
                            "broker.pid" -> true;
                    default -> false;
                };
    }

    private static void dump(LogDumpOutput out, String path, String name, byte[] content) {
        OptionalLong snapshot = LogDumpFileNames.offset(name, LogDumpFileNames.SNAPSHOT);
        if (snapshot.isPresent()) {
            snapshot(out, path, content, snapshot.getAsLong());
            return;
        }
        if (name.endsWith(LogDumpFileNames.TRANSACTION_INDEX)) {
            aborts(out, path, content);
            return;
        }
        switch (name) {
            case LogDumpFileNames.EPOCHS -> epochs(out, path, content);
            case LogDumpFileNames.TRUNCATION_POINT -> truncationPoint(out, path, content);
            case LogDumpFileNames.RECOVERY_POINTS,
                    LogDumpFileNames.HIGH_WATERMARKS,
                    LogDumpFileNames.LOG_STARTS,
                    LogDumpFileNames.CLEANER_OFFSETS -> offsets(out, path, content);
            case LogDumpFileNames.PARTITION_METADATA, LogDumpFileNames.COMPACTION, LogDumpFileNames.COMPACTION_COPY ->
                fields(out, path, name, content);
            case LogDumpFileNames.DAMAGED_RANGES -> damagedRanges(out, path, content);
            case InventoryFile.NAME, InventoryFile.COPY_NAME -> inventory(out, path, content);
            case LogDumpFileNames.META -> properties(out, path, content);
            default -> mark(out, path, content);
        }
    }

    private static void snapshot(LogDumpOutput out, String path, byte[] content, long nameOffset) {
        out.file(path, "producer-snapshot", content.length);
        if (content.length == 0) {
            out.notice(
                    path,
                    0,
                    -1,
                    "the snapshot is empty, because the disk was full when it was written: the broker recreates it");
            return;
        }
        if (ProducerSnapshotCodec.decode(content).isEmpty()) {
            out.problem(path, 0, -1, "version, checksum or count do not fit the " + content.length + " bytes");
            return;
        }
        ByteBuffer bytes = ByteBuffer.wrap(content);
        Optional<SegmentSummary> summary = SegmentSummary.decodeLast(bytes);
        int end = content.length - summary.map(SegmentSummary::encodedBytes).orElse(0);
        for (int at = SNAPSHOT_ENTRIES_POSITION; at < end; at += SNAPSHOT_ENTRY_BYTES) {
            bytes.position(at);
            ProducerState producer = new ProducerState(
                    bytes.getLong(),
                    bytes.getShort(),
                    bytes.getInt(),
                    bytes.getLong(),
                    bytes.getInt(),
                    bytes.getLong(),
                    bytes.getInt(),
                    bytes.getLong());
            out.content("producer", producer);
            long lastOffset = producer.lastOffset();
            if (lastOffset >= nameOffset) {
                out.problem(
                        path,
                        at,
                        lastOffset,
                        "producer " + producer.producerId() + " has offset " + lastOffset
                                + ", but the snapshot is of the log's end at " + nameOffset);
            }
        }
        summary.ifPresent(segment -> out.content("segmentSummary", summary(segment)));
    }

    private static Summary summary(SegmentSummary segment) {
        return new Summary(
                segment.baseOffset(),
                segment.nextOffset(),
                segment.lastEpoch(),
                segment.sizeBytes(),
                segment.entries().offsets(),
                segment.entries().times(),
                segment.times().maxMs(),
                segment.times().maxOffset(),
                segment.times().firstAppendMs(),
                SentinelOptionals.ifZero(segment.aborts().count()));
    }

    private static void aborts(LogDumpOutput out, String path, byte[] content) {
        out.file(path, "transaction-index", content.length);
        long position = 0;
        long lastMarker = -1;
        for (AbortedTransaction aborted : AbortIndex.entriesOf(content)) {
            out.content(
                    "aborted-transaction",
                    new Aborted(
                            aborted.producerId(),
                            aborted.firstOffset(),
                            aborted.markerOffset(),
                            aborted.stableOffset()));
            if (aborted.markerOffset() <= lastMarker || aborted.firstOffset() > aborted.markerOffset()) {
                out.problem(path, position, aborted.markerOffset(), "the entry's offsets do not ascend");
            }
            lastMarker = aborted.markerOffset();
            position += AbortIndex.ENTRY_BYTES;
        }
        if (position < content.length) {
            out.notice(path, position, -1, "the file ends within an entry: the broker rebuilds it");
        }
    }

    private static void epochs(LogDumpOutput out, String path, byte[] content) {
        out.file(path, "leader-epochs", content.length);
        Optional<EpochHistory> history = TextFileReader.checkpoint(content).flatMap(EpochHistory::parse);
        if (history.isEmpty()) {
            out.problem(
                    path, 0, -1, "not a version 0 checkpoint with the stated number of entries, both numbers rising");
            return;
        }
        history.get()
                .starts()
                .forEach(start -> out.content("leader-epoch", new Epoch(start.epoch(), start.startOffset())));
    }

    private static void damagedRanges(LogDumpOutput out, String path, byte[] content) {
        out.file(path, "damaged-ranges", content.length);
        Optional<KnownDamage> damage = TextFileReader.checkpoint(content).flatMap(KnownDamage::parse);
        if (damage.isEmpty()) {
            out.problem(path, 0, -1, "not a version 0 checkpoint with the stated number of ranges");
            return;
        }
        damage.get()
                .ranges()
                .forEach(
                        range -> out.content("damaged-range", new Damaged(range.startOffset(), range.endOffset() - 1)));
        damage.get()
                .gaps()
                .forEach(gap -> out.content(
                        "producer-state-gap",
                        new Gap(
                                gap.range().startOffset(),
                                gap.range().endOffset() - 1,
                                gap.doubtfulFrom(),
                                gap.holdsWrites())));
    }

    private static void truncationPoint(LogDumpOutput out, String path, byte[] content) {
        out.file(path, "truncation-point", content.length);
        List<String> lines = TextFileReader.checkpoint(content).orElse(List.of());
        OptionalLong offset = lines.size() == 1 ? TextFileReader.number(lines.getFirst()) : OptionalLong.empty();
        if (offset.isEmpty()) {
            out.problem(path, 0, -1, "not a version 0 checkpoint with one offset");
            return;
        }
        out.content("truncation-point", new Cut(offset.getAsLong()));
    }

    private static void offsets(LogDumpOutput out, String path, byte[] content) {
        out.file(path, "checkpoint", content.length);
        if (content.length == 0) {
            out.notice(path, 0, -1, "the checkpoint is empty, as Kafka creates it; Lograft treats it as missing");
            return;
        }
        Optional<List<String>> lines = TextFileReader.checkpoint(content);
        if (lines.isEmpty()) {
            out.problem(path, 0, -1, "not a version 0 checkpoint with the stated number of entries");
            return;
        }
        for (int i = 0; i < lines.get().size(); i++) {
            String[] fields = lines.get().get(i).split(" ", -1);
            OptionalLong partition = fields.length == 3 ? TextFileReader.number(fields[1]) : OptionalLong.empty();
            OptionalLong offset = fields.length == 3 ? TextFileReader.number(fields[2]) : OptionalLong.empty();
            if (partition.isEmpty() || offset.isEmpty()) {
                out.problem(path, -1, -1, "line " + (i + 3) + " is not a topic, a partition and an offset");
                return;
            }
            out.content("checkpoint-entry", new Checkpoint(fields[0], partition.getAsLong(), offset.getAsLong()));
        }
    }

    private static void inventory(LogDumpOutput out, String path, byte[] content) {
        out.file(path, "inventory", content.length);
        Optional<InventoryFile.Content> parsed = InventoryFile.parse(content);
        if (parsed.isEmpty()) {
            out.problem(path, 0, -1, "version, checksum or count do not fit the " + content.length + " bytes");
            return;
        }
        if (parsed.get().hasDamage()) {
            out.problem(path, parsed.get().intactBytes(), -1, "version, checksum or count of a change do not fit");
        }
        for (InventoryEntry entry : parsed.get().entries()) {
            out.content(
                    "inventory-entry",
                    new ListedLog(
                            entry.folder().name(),
                            entry.topic().map(TopicId::toString),
                            entry.folder().partition().partition(),
                            InventoryFile.nameOf(entry.state()),
                            entry.offsets().recoveryPoint(),
                            entry.offsets().highWatermark(),
                            entry.offsets().logStartOffset()));
        }
    }

    /** Lines of {@code name: value}, with the checksum of those before in the last; Kafka's has no checksum. */
    private static void fields(LogDumpOutput out, String path, String name, byte[] content) {
        out.file(path, name.replace('.', '-'), content.length);
        String text = new String(content, StandardCharsets.ISO_8859_1);
        text.lines().forEach(line -> property(out, line, ": "));
        int crcAt = text.lastIndexOf(CRC_KEY);
        boolean isKafkas = crcAt < 0 && text.matches("version: 0\ntopic_id: [A-Za-z0-9_-]{22}\n?");
        if (!isKafkas && (crcAt < 0 || !text.substring(crcAt).equals(crcLine(text.substring(0, crcAt))))) {
            out.problem(path, Math.max(0, crcAt), -1, "the checksum in the last line is not that of the lines before");
        }
    }

    private static String crcLine(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return String.format(Locale.ROOT, "%s%08x\n", CRC_KEY, crc.getValue());
    }

    private static void properties(LogDumpOutput out, String path, byte[] content) {
        out.file(path, "meta-properties", content.length);
        String text = new String(content, StandardCharsets.UTF_8);
        text.lines().filter(line -> !line.startsWith("#")).forEach(line -> property(out, line, "="));
        long lines = text.lines().filter(line -> line.contains("=")).count();
        if (!text.endsWith("\n") || lines < FLUSHED_IDENTITY_LINES_MIN) {
            out.problem(path, content.length, -1, "the file is cut: its last line has no end, or lines are missing");
        }
    }

    private static void property(LogDumpOutput out, String line, String separator) {
        int at = line.indexOf(separator);
        out.content(
                "property",
                at < 0
                        ? new Property(line, Optional.empty())
                        : new Property(line.substring(0, at), Optional.of(line.substring(at + separator.length()))));
    }

    private static void mark(LogDumpOutput out, String path, byte[] content) {
        out.file(path, "mark", content.length);
        String value = new String(content, StandardCharsets.UTF_8).strip();
        out.content("property", new Property(LogDumpFileNames.of(path), Optional.of(value)));
    }
}
