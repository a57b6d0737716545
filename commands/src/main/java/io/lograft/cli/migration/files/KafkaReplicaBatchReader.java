package io.lograft.cli.migration.files;

import io.lograft.record.BatchReader;
import io.lograft.record.RecordBatch;
import io.lograft.record.legacy.LegacyConverter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Reads the batches of a Kafka replica's segment files in offset order, and verifies their checksums. It converts v0
 * and v1 messages to batches.
 */
public final class KafkaReplicaBatchReader implements AutoCloseable {
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int CONVERTED_BYTES = 64 << 10;

    private final Deque<Path> segments;
    private final Map<Path, JournalSegmentOverlay> overlays;
    private final long fromOffset;
    private final boolean isSnapshot;
    private final LegacyConverter converter = new LegacyConverter(CONVERTED_BYTES, 0);
    private final Deque<RecordBatch> converted = new ArrayDeque<>();
    private KafkaSegmentScanner frames;
    /** True where {@link #frames} is at one that has not been used yet. */
    private boolean isAtFrame;
    /** The damage that follows the converted batches; null for none. */
    private DamagedImportSegmentException fault;

    private KafkaReplicaBatchReader(
            List<Path> segments, Map<Path, JournalSegmentOverlay> overlays, long fromOffset, boolean isSnapshot) {
        this.segments = new ArrayDeque<>(segments);
        this.overlays = overlays;
        this.fromOffset = fromOffset;
        this.isSnapshot = isSnapshot;
    }

    /** Begins with the batch that holds this offset, or the first one behind it. */
    public static KafkaReplicaBatchReader of(KafkaReplicaFiles copy, long fromOffset) {
        List<Path> segments = copy.segments();
        int first = 0;
        for (int i = 0; i < segments.size(); i++) {
            first = KafkaReplicaFiles.baseOffset(segments.get(i)) <= fromOffset ? i : first;
        }
        return new KafkaReplicaBatchReader(
                segments.subList(first, segments.size()), copy.overlays(), fromOffset, false);
    }

    /** Reads a snapshot of Kafka's metadata, which is a file of batches with offsets of their own. */
    static KafkaReplicaBatchReader ofSnapshot(Path file) {
        return new KafkaReplicaBatchReader(List.of(file), Map.of(file, JournalSegmentOverlay.NONE), 0, true);
    }

    /**
     * The next batch, null at the end. Throws {@link DamagedImportSegmentException} where the next one cannot be read.
     */
    public RecordBatch next() throws IOException {
        while (converted.isEmpty()) {
            if (fault != null) {
                throw fault;
            }
            if (!advance()) {
                return null;
            }
            if (frames.isOldFormat()) {
                convert();
                continue;
            }
            isAtFrame = false;
            if (frames.lastOffset() >= fromOffset) {
                return batch();
            }
        }
        return converted.poll();
    }

    private boolean advance() throws IOException {
        while (!isAtFrame) {
            if (frames != null && frames.advance()) {
                isAtFrame = true;
                break;
            }
            close();
            if (segments.isEmpty()) {
                return false;
            }
            Path next = segments.poll();
            frames = new KafkaSegmentScanner(
                    next, overlays.get(next), isSnapshot ? 0 : KafkaReplicaFiles.baseOffset(next), WINDOW_BYTES);
        }
        return true;
    }

    private RecordBatch batch() throws IOException {
        RecordBatch batch = RecordBatch.at(frames.bytes(), 0);
        if (!batch.verifyCrc()) {
            throw frames.damaged("the checksum of a batch of " + frames.sizeBytes() + " bytes is wrong");
        }
        return batch;
    }

    /** Converts consecutive old-format messages together, so that they share a batch header. */
    private void convert() throws IOException {
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        while (isAtFrame && frames.isOldFormat() && messages.size() < CONVERTED_BYTES) {
            messages.write(frames.bytes().array());
            try {
                isAtFrame = frames.advance();
            } catch (DamagedImportSegmentException e) {
                isAtFrame = false;
                fault = e;
            }
        }
        LegacyConverter.Converted result = converter.convert(ByteBuffer.wrap(messages.toByteArray()));
        if (result.fault().isPresent()) {
            fault = frames.damaged(result.fault().get().message());
        }
        for (BatchReader batches = BatchReader.over(result.batches()); batches.advance(); ) {
            if (batches.batch().lastOffset() >= fromOffset) {
                converted.add(batches.batch());
            }
        }
    }

    /** Leaves out the rest of a segment that is damaged. */
    public void skipSegment() throws IOException {
        close();
        fault = null;
    }

    @Override
    public void close() throws IOException {
        isAtFrame = false;
        if (frames != null) {
            frames.close();
            frames = null;
        }
    }
}
