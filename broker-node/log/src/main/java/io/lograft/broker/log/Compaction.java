package io.lograft.broker.log;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.compact.BatchCleaner;
import io.lograft.broker.log.compact.CompactionKeyHasher;
import io.lograft.broker.log.compact.CompactionPolicy;
import io.lograft.broker.log.compact.CompactionSegmentGrouper;
import io.lograft.broker.log.compact.CompactionSegmentInfo;
import io.lograft.broker.log.compact.CompactionTransactionState;
import io.lograft.broker.log.compact.OffsetMap;
import io.lograft.broker.log.config.BatchRewriteSizeLimit;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.record.BatchHeader;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One compaction pass over one log. It maps each key in the dirty part to its newest offset, as far as memory allows,
 * and rewrites the closed segments that have superseded records, or are merged. {@link PartitionLog#beginCompaction} creates it on the
 * partition's loop, and {@link #run} is called once on a thread that may block. The new segments are swapped in on the
 * loop ({@link PartitionLog#replace}), one group at a time, oldest first.
 *
 * <p>A segment is left as it is only if it has no aborted records. So there are none before a new segment, which has no
 * index of aborts.
 *
 * <p>Memory: the offset map, a write buffer, two read buffers, one batch with its records, and the aborted transactions.
 *
 * <p>An erasure of expired records rewrites the rest of their segment. A record is rewritten about 16 times at most in
 * its retention time.
 */
public final class Compaction {
    /**
     * The resources of a compaction.
     *
     * @param mapBytesMax size of the map of offsets at most
     * @param bufferBytes size of the write buffer
     */
    public record Context(long mapBytesMax, int bufferBytes, Host host, CompactionKeyHasher hasher) {}

    /** Throttles a compaction, and connects it with the partition's loop. */
    public interface Host {
        /**
         * Counts bytes read or written, and sleeps as the rate limit requires. Returns false if the compaction must be
         * aborted.
         */
        boolean throttle(long bytes);

        /**
         * Asks for room on the disk before these bytes are written.
         *
         * @throws io.lograft.broker.log.io.DiskFullException if there is none
         */
        default void takeRoom(int bytes) throws IOException {}

        /** Runs a replacement on the partition's loop ({@link PartitionLog#replace}), and waits for it. */
        boolean replace(Replacement replacement) throws IOException;
    }

    /**
     * The outcome of a compaction.
     *
     * @param isDone false if it was given up
     * @param isErasure true if it only erased records, so that the log is no more compacted than before
     * @param cleanedTo up to where the log is compacted now
     * @param nextHorizonMs when the first tombstone that was kept may go
     * @param heldBelow the offset after the last expired tombstone that was kept for other replicas, or 0
     */
    public record Result(
            boolean isDone,
            boolean isErasure,
            long cleanedTo,
            long nextHorizonMs,
            long heldBelow,
            long bytesRead,
            long bytesWritten,
            long recordsRead,
            long recordsKept,
            long opaqueBatches) {}

    /** A closed segment, and its view from when the compaction began. */
    record Source(Segment segment, SegmentView view) {
        CompactionSegmentInfo shape() {
            return shapeOf(view);
        }
    }

    /** The state of the log when the compaction begins, taken on the loop. */
    record Input(
            PartitionFiles files,
            LogConfig config,
            List<Source> sources,
            EpochHistory epochs,
            CompactionPolicy.Plan plan,
            CompactionTransactionState transactions,
            long appliedBelow,
            long nowMs) {

        /** Returns the delete horizon for tombstones that are compacted for the first time. */
        long deleteHorizonMs() {
            long tombstoneMs = config.cleanup().compaction().tombstoneMs();
            return tombstoneMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + tombstoneMs;
        }

        long passedHorizonMs() {
            return config.cleanup().passedHorizonMs(nowMs);
        }
    }

    /** A written segment that is to take the place of others. Its files are on the disk. */
    public static final class Replacement {
        private final PartitionFiles files;
        private final List<Segment> old;
        private final Segment written;
        private final int indexIntervalBytes;
        private final long tombstonesGoneBelow;
        private final long markersGoneBelow;

        private Replacement(Input input, List<Segment> old, Segment written, BatchCleaner cleaner) {
            this.files = input.files();
            this.indexIntervalBytes = input.config().indexIntervalBytes();
            this.old = old;
            this.written = written;
            this.tombstonesGoneBelow = cleaner.tombstonesGoneBelow();
            this.markersGoneBelow = cleaner.markersGoneBelow();
        }

        List<Segment> old() {
            return old;
        }

        long tombstonesGoneBelow() {
            return tombstonesGoneBelow;
        }

        long markersGoneBelow() {
            return markersGoneBelow;
        }

        /**
         * Renames the files into the log. Once the first rename is durable, {@link LogLeftovers#delete}
         * finishes the swap after any crash.
         */
        Segment swapIn(long nowMs) throws IOException {
            long base = old.getFirst().baseOffset();
            String swap = new SegmentSwaps(files).swapPath(base, old.getLast().nextOffset());
            files.store().rename(written.log().path(), swap);
            files.store().syncDirectory(files.directory());
            for (Segment segment : old) {
                segment.discard(PartitionFiles.REPLACED_SUFFIX);
            }
            files.store().syncDirectory(files.directory());
            files.store().rename(swap, files.path(base, PartitionFiles.LOG_SUFFIX));
            new SegmentSwaps(files).nameIndexes(base, PartitionFiles.CLEANED_SUFFIX);
            return opened(files, base, old.getLast().nextOffset(), nowMs, indexIntervalBytes);
        }
    }

    private final Input input;
    private final Context context;
    private boolean keepsTombstones;
    private final Host host;
    private final CompactionKeyHasher hasher;
    private long bytesRead;
    private long bytesWritten;
    private boolean isAborted;

    Compaction(Input input, Context context) {
        this.input = input;
        this.context = context;
        this.host = context.host();
        this.hasher = context.hasher();
    }

    /** The closed segments up to an offset. */
    static List<Source> sources(List<Segment> segments, List<SegmentView> sealed, long endOffset) {
        List<Source> sources = new ArrayList<>();
        for (int i = 0; i < sealed.size() && sealed.get(i).nextOffset() <= endOffset; i++) {
            sources.add(new Source(segments.get(i), sealed.get(i)));
        }
        return sources;
    }

    static CompactionSegmentInfo shapeOf(SegmentView view) {
        return new CompactionSegmentInfo(
                view.baseOffset(), view.nextOffset(), view.sizeBytes(), view.maxTimestampMs(), view.firstAppendMs());
    }

    /** Opens a segment that was written under a temporary name, after its files have been renamed. */
    static Segment opened(PartitionFiles files, long base, long end, long nowMs, int indexIntervalBytes)
            throws IOException {
        Segment placed = Segment.open(files, base);
        if (!placed.loadIndexed(nowMs, indexIntervalBytes)) {
            // So few timestamps are left that the indexes look torn.
            placed.reset();
            placed.loadIndexed(nowMs, indexIntervalBytes);
            placed.seal();
            placed.files().force();
        }
        Check.that(
                placed.nextOffset() == end,
                placed.log().path() + " ends at " + placed.nextOffset() + " in its place, and at " + end + " before");
        return placed;
    }

    /** Returns the size of the map of keys, which exists while the compaction runs. */
    public long mapBytes() {
        long dirtyOffsets = input.plan().end() - input.plan().dirtyFrom();
        return Math.min(context.mapBytesMax(), OffsetMap.bytesFor(dirtyOffsets));
    }

    /** Makes this compaction remove no tombstone and no marker for its age. For a clock that cannot be trusted. */
    public void keepTombstones() {
        keepsTombstones = true;
    }

    /**
     * Runs the compaction. Nothing of the log has changed where it was given up or failed, but for groups of segments
     * that were replaced before.
     *
     * @throws java.nio.channels.ClosedChannelException if a segment left the log meanwhile
     * @throws CorruptLogException if a segment is damaged
     */
    public Result run() throws IOException {
        OffsetMap newest = new OffsetMap(mapBytes());
        long end = mapKeys(newest);
        BatchCleaner cleaner = new BatchCleaner(new BatchCleaner.Inputs(
                newest,
                end,
                input.appliedBelow(),
                input.transactions(),
                hasher,
                keepsTombstones ? Long.MIN_VALUE : input.passedHorizonMs(),
                input.deleteHorizonMs()));
        List<Source> concerned = input.sources().stream()
                .filter(source -> source.view().baseOffset() < end)
                .toList();
        int from = 0;
        for (List<CompactionSegmentInfo> group : CompactionSegmentGrouper.of(
                concerned.stream().map(Source::shape).toList(), input.config().segmentBytes())) {
            List<Source> sources = concerned.subList(from, from + group.size());
            from += group.size();
            if (isAborted || !rewrite(sources, cleaner)) {
                isAborted = true;
                break;
            }
        }
        return new Result(
                !isAborted,
                input.plan().isErasure(),
                end,
                cleaner.nextHorizonMs(),
                cleaner.heldBelow(),
                bytesRead,
                bytesWritten,
                cleaner.recordsRead(),
                cleaner.recordsKept(),
                cleaner.opaqueBatches());
    }

    /** Fills the map; returns the offset up to where it has all keys. */
    private long mapKeys(OffsetMap newest) throws IOException {
        long from = input.plan().dirtyFrom();
        for (Source source : input.sources()) {
            if (source.view().nextOffset() <= from) {
                continue;
            }
            SegmentBatchScanner scanner =
                    source.view().seek(Math.max(from, source.view().baseOffset()));
            long position = scanner.position();
            scanner = new SegmentBatchScanner(
                    source.view().log(), position, source.view().sizeBytes(), -1);
            while (!isAborted && scanner.nextVerified()) {
                long full = mapKeys(newest, scanner.header(), scanner.bytes(), from);
                if (full >= 0) {
                    return full;
                }
                read(scanner.header().sizeBytes());
            }
            if (scanner.damage() != null) {
                throw scanner.corruption();
            }
        }
        return input.plan().end();
    }

    /** Maps a batch's keys. Returns the offset of the first record that does not fit, or -1 if all fit. */
    private long mapKeys(OffsetMap newest, BatchHeader header, ByteBuffer bytes, long from) {
        input.transactions().mapped(header);
        if (header.isControl()
                || header.recordCount() == 0
                || input.transactions().isAborted(header)) {
            return -1;
        }
        RecordCursor records =
                RecordBatch.at(bytes, bytes.position()).records(BatchRewriteSizeLimit.DECOMPRESSED_BYTES_MAX);
        while (records.advance()) {
            DecodedRecord record = records.record();
            if (record.offset() >= from && record.hasKey()) {
                hasher.hash(record.array(), record.keyPosition(), record.keySizeBytes());
                if (!newest.put(hasher, record.offset())) {
                    return record.offset();
                }
            }
        }
        return -1;
    }

    /** Rewrites a group of segments as one, if that changes anything. Returns false if the compaction must be aborted. */
    private boolean rewrite(List<Source> sources, BatchCleaner cleaner) throws IOException {
        Writer writer = new Writer(sources, cleaner);
        boolean isKept = false;
        try {
            for (Source source : sources) {
                copy(source.view(), cleaner, writer);
            }
            cleaner.endGap(writer);
            if (isAborted || writer.segment == null) {
                return !isAborted;
            }
            writer.finish();
            if (isAborted) {
                return false;
            }
            List<Segment> old = sources.stream().map(Source::segment).toList();
            writer.segment.close();
            isKept = host.replace(new Replacement(input, old, writer.segment, cleaner));
            return isKept;
        } finally {
            if (!isKept && writer.segment != null) {
                writer.segment.delete();
            }
        }
    }

    private void copy(SegmentView view, BatchCleaner cleaner, Writer writer) throws IOException {
        SegmentBatchScanner scanner = new SegmentBatchScanner(view.log(), 0, view.sizeBytes(), view.baseOffset());
        while (!isAborted && scanner.nextVerified()) {
            LogReader.requireEpoch(input.epochs(), scanner.header(), view.log().path(), scanner.position());
            ByteBuffer bytes = scanner.bytes();
            if (input.plan().isErasure()) {
                cleaner.erase(scanner.header(), bytes, input.plan().eraseBelow(), writer);
            } else {
                cleaner.clean(scanner.header(), bytes, writer);
            }
            read(scanner.header().sizeBytes());
        }
        if (scanner.damage() != null) {
            throw scanner.corruption();
        }
    }

    private void read(int bytes) {
        bytesRead += bytes;
        isAborted |= !host.throttle(bytes);
    }

    /** Collects batches and appends them to the new segment. Unless segments are merged, it begins with the first change. */
    private final class Writer implements BatchCleaner.Sink<IOException> {
        private final SegmentView first;
        private final boolean merges;
        private final BatchCleaner cleaner;
        private final long changesBefore;
        private final List<BatchHeader> headers = new ArrayList<>();
        /** Null, like the buffer, as long as nothing has to be written. */
        private Segment segment;

        private ByteBuffer buffer;

        Writer(List<Source> sources, BatchCleaner cleaner) {
            this.first = sources.getFirst().view();
            this.merges = sources.size() > 1;
            this.cleaner = cleaner;
            this.changesBefore = cleaner.changes();
        }

        @Override
        public void batch(BatchHeader header, ByteBuffer bytes) throws IOException {
            if (segment == null && (merges || cleaner.changes() != changesBefore)) {
                segment = Segment.createAside(input.files(), first.baseOffset(), PartitionFiles.CLEANED_SUFFIX);
                buffer = ByteBuffer.allocate(context.bufferBytes());
                copyUnchangedBelow(header.baseOffset());
            }
            if (segment != null && !isAborted) {
                add(header, bytes);
            }
        }

        /** Reads the batches before the first change once more, and takes them as they are. */
        private void copyUnchangedBelow(long offset) throws IOException {
            SegmentBatchScanner scanner =
                    new SegmentBatchScanner(first.log(), 0, first.sizeBytes(), first.baseOffset());
            while (!isAborted && scanner.nextOffset() < offset) {
                if (!scanner.nextVerified()) {
                    throw scanner.corruption();
                }
                // No checksum covers the epoch, and this is another read.
                LogReader.requireEpoch(
                        input.epochs(), scanner.header(), first.log().path(), scanner.position());
                add(scanner.header(), scanner.bytes());
                read(scanner.header().sizeBytes());
            }
        }

        private void add(BatchHeader header, ByteBuffer bytes) throws IOException {
            if (buffer.remaining() < bytes.remaining()) {
                write();
            }
            if (buffer.capacity() < bytes.remaining()) {
                buffer = ByteBuffer.allocate(bytes.remaining());
            }
            buffer.put(bytes.duplicate());
            headers.add(header);
        }

        private void write() throws IOException {
            buffer.flip();
            if ((long) segment.sizeBytes() + buffer.remaining() > Integer.MAX_VALUE) {
                throw new IOException(segment.log().path() + ": a compacted segment would be too large: "
                        + segment.sizeBytes() + " bytes and " + buffer.remaining() + " more");
            }
            host.takeRoom(buffer.remaining());
            bytesWritten += buffer.remaining();
            isAborted |= !host.throttle(buffer.remaining());
            segment.write(buffer, input.nowMs());
            for (BatchHeader header : headers) {
                segment.recordBatch(header, input.config().indexIntervalBytes());
            }
            segment.indexes().spill();
            headers.clear();
            buffer.clear();
        }

        void finish() throws IOException {
            write();
            segment.seal();
            segment.files().force();
        }
    }
}
