package io.lograft.broker.dump;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.broker.dump.format.BatchDumpFormatter;
import io.lograft.broker.dump.format.GroupRecordDumpFormatter;
import io.lograft.broker.dump.format.LogDumpEntry;
import io.lograft.broker.group.runtime.GroupRecordCodec;
import io.lograft.broker.log.damage.DamagePlaceholder;
import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.broker.log.io.ReadOnlyFiles.ReadOnlyFile;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchValidator;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Prints or verifies the segment files of one partition, for the {@code log dump} command.
 *
 * <p>Invalid bytes at the end of the active segment are read again, since a broker may still be writing them. If they
 * stay invalid, they are reported as damage when they had been flushed or when valid batches follow. Otherwise they are
 * reported as an incomplete last write.
 */
public final class SegmentDump {
    private static final int ATTEMPTS = 3;
    /** A broker of 0.3.0 writes up to so many zeros behind the last batch of a segment. */
    private static final int ZEROS_BYTES_MAX = 128 << 10;

    private record OfGroupLog(LogDumpEntry.Typed group) {}

    private record NotOfGroupLog(String group) {}

    private final LogDumpOutput out;
    private final LogDumpOptions options;
    private final PartitionDumpContext context;
    private final ConsistencyVerifier checks;
    private final Optional<DumpedTopic> topicOfOption;
    private String path;
    private long base;
    private DumpedBatch suspect;
    private boolean isTorn;

    SegmentDump(LogDumpOutput out, PartitionDumpContext context, ConsistencyVerifier checks) {
        this.out = out;
        this.options = out.options();
        this.context = context;
        this.checks = checks;
        this.topicOfOption = out.topics().stream()
                .filter(topic -> context.isOfTopic(topic.name()))
                .findFirst();
    }

    /** Shows or checks a run of batches in a file that is no segment. They stand alone, and none may be torn. */
    public static void dumpBatches(LogDumpOutput out, ReadOnlyFile file, long baseOffset, long position, long sizeBytes)
            throws IOException {
        PartitionDumpContext alone = new PartitionDumpContext(
                LogDumpFileNames.parent(file.path()), List.of(), true, 0, 0, 0, 0, Optional.empty());
        SegmentDump dump = new SegmentDump(out, alone, new ConsistencyVerifier(out, alone));
        dump.path = file.path();
        dump.base = baseOffset;
        dump.walk(file, position, position + sizeBytes, Optional.empty());
    }

    /** Shows or checks the segment; false where its end is torn, so that nothing can follow. */
    boolean dump(String segmentPath, long baseOffset) throws IOException {
        path = segmentPath;
        base = baseOffset;
        suspect = null;
        isTorn = false;
        if (!options.isVerifying()) {
            try (OffsetIndexLookup seek = OffsetIndexLookup.open(path)) {
                dump(Optional.empty(), seek);
            }
            return !isTorn;
        }
        boolean isClosed = !context.isActive(base);
        try (SegmentIndexVerifier indexes = SegmentIndexVerifier.open(out, path, base, isClosed)) {
            dump(Optional.of(indexes), null);
        }
        return !isTorn;
    }

    private void dump(Optional<SegmentIndexVerifier> indexes, OffsetIndexLookup seek) throws IOException {
        Optional<ReadOnlyFile> opened = ReadOnlyFiles.open(path);
        if (opened.isEmpty()) {
            out.notice(path, -1, base, "the file vanished before it was read; retention deletes old segments");
            checks.onSegmentDeleted();
            return;
        }
        try (ReadOnlyFile file = opened.get()) {
            long end = file.sizeBytes();
            out.file(path, "segment", end);
            if (options.isVerifying()) {
                checks.segment(path, base);
            }
            long start = seek == null ? 0 : seek.positionOf(options.fromOffset(), base);
            walk(file, isBatch(file, start, end) ? start : 0, end, indexes);
        }
    }

    /**
     * Returns whether a suitable batch starts at the position from the index. If not, the scan begins at the start of
     * the file.
     */
    private boolean isBatch(ReadOnlyFile file, long start, long end) throws IOException {
        SegmentDumpScanner probe = new SegmentDumpScanner(file, start, end, SegmentDumpScanner.Depth.CHECKSUMS);
        return start == 0
                || (probe.next()
                        && probe.frame().isValid()
                        && probe.frame().baseOffset() >= base
                        && probe.frame().baseOffset() <= options.fromOffset());
    }

    private void walk(ReadOnlyFile file, long start, long end, Optional<SegmentIndexVerifier> indexes)
            throws IOException {
        SegmentDumpScanner frames = frames(file, start, end);
        long lastOffset = base - 1;
        boolean isPastRange = false;
        // Stop at the original size. A broker that overwrites its trailing zeros ends no batch exactly there, and a
        // slow dump would follow it forever.
        while (!isPastRange && frames.nextPosition() < end) {
            if (!frames.next()) {
                SegmentDumpScanner again = frames.damage() == null ? frames : reread(file, frames);
                if (again == frames) {
                    break;
                }
                frames = again;
            }
            DumpedBatch frame = frames.frame();
            if (!frame.isValid()) {
                SegmentDumpScanner again = rereadFrame(file, frame);
                frames = again == null ? frames : again;
                frame = frames.frame();
            }
            if (suspect != null && frame.isValid() && rereadFrame(file, suspect) != null) {
                // The broker was writing that batch over the zeros at the end of the file.
                suspect = null;
            }
            isPastRange = !options.isVerifying() && frame.baseOffset() > options.toOffset();
            if (!isPastRange) {
                frame(frame, indexes);
                lastOffset = frame.lastOffset();
            }
        }
        end(file, frames, lastOffset + 1);
        if (indexes.isPresent()) {
            indexes.get().end(lastOffset, isTorn || frames.damage() != null);
        }
    }

    private SegmentDumpScanner frames(ReadOnlyFile file, long start, long end) {
        boolean needsRecords = options.isVerifying() || options.showsRecords();
        return new SegmentDumpScanner(
                file, start, end, needsRecords ? SegmentDumpScanner.Depth.RECORDS : SegmentDumpScanner.Depth.CHECKSUMS);
    }

    /** Rereads the position at which no batch was found. Returns the given scanner if there still is none. */
    private SegmentDumpScanner reread(ReadOnlyFile file, SegmentDumpScanner frames) throws IOException {
        for (int i = 0; i < ATTEMPTS; i++) {
            SegmentDumpScanner again = frames(file, frames.nextPosition(), file.sizeBytes());
            if (again.next() && again.frame().isValid()) {
                return again;
            }
        }
        return frames;
    }

    private SegmentDumpScanner rereadFrame(ReadOnlyFile file, DumpedBatch frame) throws IOException {
        SegmentDumpScanner again = frames(file, frame.position(), file.sizeBytes());
        return again.next() && again.frame().isValid() ? again : null;
    }

    private void frame(DumpedBatch frame, Optional<SegmentIndexVerifier> indexes) throws IOException {
        if (suspect != null && frame.isValid()) {
            reportBadChecksum(suspect, false);
            suspect = null;
        }
        boolean isShown = options.isInRange(frame.baseOffset(), frame.lastOffset());
        if (isShown) {
            out.countBatch(frame.recordCount());
            out.content(document(frame));
        }
        if (!frame.isValid() && frame.header() != null && DamagePlaceholder.is(frame.header())) {
            placeholder(frame, indexes);
            return;
        }
        if (!frame.isValid()) {
            if (context.mayBeTorn(base, frame.baseOffset())) {
                suspect = suspect == null ? frame : suspect;
            } else {
                reportBadChecksum(frame, false);
            }
            return;
        }
        if (isShown && options.showsRecords() && frame.bytes() != null) {
            showRecords(frame);
        } else if (isShown && frame.bytes() == null && (options.showsRecords() || options.isVerifying())) {
            out.notice(
                    path,
                    frame.position(),
                    frame.baseOffset(),
                    "the batch has " + frame.sizeBytes() + " bytes; only its checksum was verified");
        }
        if (options.isVerifying()) {
            checks.frame(path, frame);
            checkContent(frame);
            if (indexes.isPresent()) {
                indexes.get().frame(frame);
            }
        }
    }

    /** Reports a placeholder. Its offsets and its epoch are valid, so the other checks continue across it. */
    private void placeholder(DumpedBatch frame, Optional<SegmentIndexVerifier> indexes) throws IOException {
        out.problem(
                path,
                frame.position(),
                frame.baseOffset(),
                "a placeholder for offsets " + frame.baseOffset() + " to " + frame.lastOffset()
                        + ", whose records are damaged and not repaired yet");
        if (options.isVerifying()) {
            checks.frame(path, frame);
        }
        if (indexes.isPresent()) {
            indexes.get().frame(frame);
        }
    }

    private void reportBadChecksum(DumpedBatch frame, boolean mayBeTorn) {
        String text = "the checksum of the batch of " + frame.sizeBytes() + " bytes does not match";
        if (mayBeTorn) {
            isTorn = true;
            out.notice(
                    path,
                    frame.position(),
                    frame.baseOffset(),
                    "torn tail: " + text + "; no valid batch follows, and it was not known to be on the disk");
        } else {
            out.problem(path, frame.position(), frame.baseOffset(), text);
        }
    }

    private static LogDumpEntry document(DumpedBatch frame) {
        if (frame.header() != null) {
            return BatchDumpFormatter.batch(frame.header(), frame.position(), frame.isValid());
        }
        var bytes = frame.bytes();
        return BatchDumpFormatter.legacy(
                new BatchDumpFormatter.LegacyMessageInfo(
                        frame.sizeBytes(),
                        frame.baseOffset(),
                        frame.lastOffset(),
                        bytes.get(BatchHeader.MAGIC_POSITION),
                        bytes.get(BatchHeader.MAGIC_POSITION + 1),
                        frame.maxTimestampMs(),
                        bytes.getInt(BatchHeader.LEADER_EPOCH_POSITION)),
                frame.position(),
                frame.recordCount(),
                frame.isValid());
    }

    private void showRecords(DumpedBatch frame) {
        BatchHeader header = frame.header();
        boolean isControl = header != null && header.isControl();
        BatchFault fault = frame.forEachRecord(record -> {
            if (options.isInRange(record.offset(), record.offset())) {
                out.content(recordDocument(header, record, isControl));
            }
        });
        if (fault != null && !options.isVerifying()) {
            out.problem(path, frame.position(), frame.baseOffset(), fault.message());
        }
    }

    private LogDumpEntry recordDocument(BatchHeader header, DecodedRecord record, boolean isControl) {
        boolean hasSequence = header != null && header.baseSequence() >= 0;
        int sequence = hasSequence
                ? (int) ((header.baseSequence() + record.offset() - header.baseOffset()) & Integer.MAX_VALUE)
                : -1;
        Optional<Record> meaning = Optional.empty();
        if (isControl) {
            meaning = Optional.of(BatchDumpFormatter.control(record));
        } else if (context.isGroupLog() && record.hasKey()) {
            meaning = Optional.of(group(record));
        } else if (record.hasKey()) {
            meaning = topicOfOption.map(topic -> topic.fieldsOf(record));
        }
        return BatchDumpFormatter.record(record, sequence, meaning);
    }

    private Record group(DecodedRecord record) {
        try {
            return new OfGroupLog(GroupRecordDumpFormatter.group(GroupRecordCodec.decode(
                    ByteString.copyFrom(record.key()),
                    Optional.ofNullable(record.value()).map(ByteString::copyFrom))));
        } catch (InvalidProtocolBufferException | IllegalArgumentException notOurs) {
            return new NotOfGroupLog("not a record of the group log: " + notOurs.getMessage());
        }
    }

    /** Validates the header's fields, each record's structure, and the records of the group log. */
    private void checkContent(DumpedBatch frame) {
        if (frame.header() == null || frame.bytes() == null) {
            return;
        }
        RecordBatch batch = RecordBatch.at(frame.bytes(), 0);
        BatchValidator validator = BatchValidator.forLeaders();
        validator
                .check(batch)
                .or(() -> validator.checkRecords(batch, io.lograft.record.RecordCursor.DECOMPRESSED_BYTES_MAX))
                .ifPresent(fault ->
                        out.problem(path, frame.position(), frame.baseOffset(), fault.code() + ": " + fault.message()));
        if (context.isGroupLog() && !frame.header().isControl()) {
            frame.forEachRecord(record -> {
                if (record.hasKey() && group(record) instanceof NotOfGroupLog(String notOurs)) {
                    out.problem(path, frame.position(), record.offset(), notOurs);
                }
            });
        }
    }

    private void end(ReadOnlyFile file, SegmentDumpScanner frames, long nextOffset) throws IOException {
        if (suspect != null) {
            reportBadChecksum(suspect, true);
        }
        if (frames.damage() == null) {
            return;
        }
        long position = frames.nextPosition();
        long left = file.sizeBytes() - position;
        if (left <= 0) {
            out.notice(path, position, nextOffset, "the file was cut here while it was read");
        } else if (context.mayBeTorn(base, nextOffset)) {
            isTorn = true;
            if (!isWrittenAhead(file, position, left)) {
                out.notice(path, position, nextOffset, "torn tail of " + left + " bytes: " + frames.damage());
            }
        } else {
            out.problem(
                    path,
                    position,
                    nextOffset,
                    frames.damage() + "; the " + left + " bytes from there on are not read");
        }
    }

    private static boolean isWrittenAhead(ReadOnlyFile file, long position, long sizeBytes) throws IOException {
        // A batch that was torn within its header begins with zeros too.
        if (sizeBytes < BatchHeader.SIZE_BYTES || sizeBytes > ZEROS_BYTES_MAX) {
            return false;
        }
        ByteBuffer rest = ByteBuffer.allocate((int) sizeBytes);
        file.read(rest, position);
        return rest.flip().equals(ByteBuffer.allocate(rest.limit()));
    }
}
