package io.lograft.broker.log;

import io.lograft.broker.log.IntactBatchFinder.Boundary;
import io.lograft.broker.log.buffer.BufferedLogFile;
import io.lograft.broker.log.damage.DamagePlaceholder;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import io.lograft.broker.log.state.AbortIndex;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.SegmentSummary;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * One log segment: an append-only file of batches, with its {@link SegmentIndexes}. The transactions that its markers
 * abort are kept in memory, and saved in a transaction index if there are any. Owned by the partition loop; other
 * threads read through a {@link SegmentView}.
 */
final class Segment {
    private static final long MAX_OFFSET = Long.MAX_VALUE;

    private final SegmentFiles files;
    private final long baseOffset;
    private final BufferedLogFile log;
    private final SegmentIndexes indexes;
    private int sizeBytes;
    private long nextOffset;
    private long firstAppendMs = -1;
    private long lastAppendMs = -1;
    private boolean hasRemains;
    private AbortIndex aborts = AbortIndex.EMPTY;
    private boolean areAbortsUnwritten;
    /** The known damaged ranges, ascending. The list is immutable, because views share it. */
    private List<SegmentDamage> damage = List.of();

    private Segment(SegmentFiles files) throws IOException {
        this.files = files;
        this.baseOffset = files.baseOffset();
        this.nextOffset = baseOffset;
        this.log = files.log();
        this.indexes = new SegmentIndexes(files);
    }

    /** Makes an empty segment; the names of its files are not durable yet. */
    static Segment create(PartitionFiles files, long baseOffset) throws IOException {
        return createAside(files, baseOffset, "");
    }

    /** Makes an empty segment that is not part of the log yet: its files have this suffix, too. */
    static Segment createAside(PartitionFiles files, long baseOffset, String suffix) throws IOException {
        return new Segment(SegmentFiles.create(files, baseOffset, suffix));
    }

    /** Makes the first segment of an emptied log. There is no way back, so a full disk counts as one that failed. */
    static Segment createFirst(PartitionFiles files, long baseOffset) throws IOException {
        try {
            return create(files, baseOffset);
        } catch (DiskFullException full) {
            throw new IOException(files.directory() + ": no room for an empty log that replaces a deleted one", full);
        }
    }

    /** Opens the files of a segment without reading their content. Missing index files are made. */
    static Segment open(PartitionFiles files, long baseOffset) throws IOException {
        SegmentFiles opened = SegmentFiles.open(files, baseOffset);
        try {
            Segment segment = new Segment(opened);
            segment.lastAppendAt(files.store().lastModifiedMs(opened.log().path()));
            return segment;
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    /** Makes a segment over read-only files. Its indexes change only in memory, until another segment takes it over. */
    static Segment draft(SegmentFiles files) throws IOException {
        Segment draft = new Segment(files);
        draft.indexes.beginDraft();
        return draft;
    }

    /** Takes the state and the indexes from a draft of the same files. */
    void takeOver(Segment draft) throws IOException {
        sizeBytes = draft.sizeBytes;
        nextOffset = draft.nextOffset;
        firstAppendMs = draft.firstAppendMs;
        damage = draft.damage;
        indexes.takeOver(draft.indexes);
    }

    long baseOffset() {
        return baseOffset;
    }

    long nextOffset() {
        return nextOffset;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    boolean isEmpty() {
        return sizeBytes == 0;
    }

    long maxTimestampMs() {
        return indexes.maxTimestampMs();
    }

    SegmentFiles files() {
        return files;
    }

    SegmentIndexes indexes() {
        return indexes;
    }

    BufferedLogFile log() {
        return log;
    }

    boolean isOlderThan(long ageMs, long nowMs) {
        return !isEmpty() && nowMs - firstAppendMs >= ageMs;
    }

    /** Returns the time until {@link #isOlderThan} holds, if nothing is appended. */
    long msUntilOlderThan(long ageMs, long nowMs) {
        return isEmpty() ? Long.MAX_VALUE : ageMs - Math.max(0, nowMs - firstAppendMs);
    }

    void firstAppendAt(long ms) {
        firstAppendMs = ms;
    }

    /** Caps the first append time, for a segment whose records the partition had before they were copied here. */
    void notBegunAfter(long ms) {
        firstAppendMs = Math.min(firstAppendMs, ms);
    }

    /** Returns the properties that the retention policy needs. */
    SegmentRetentionInfo retained() {
        return new SegmentRetentionInfo(baseOffset, nextOffset, sizeBytes, maxTimestampMs(), lastAppendMs);
    }

    void lastAppendAt(long ms) {
        lastAppendMs = ms;
    }

    /** Caps the last append time at the present, since a later time came from a wrong clock. */
    void notAppendedAfter(long nowMs) {
        lastAppendMs = Math.min(lastAppendMs, nowMs);
    }

    /**
     * Returns true if a batch with this size and last offset fits into the segment. An empty segment accepts any batch.
     */
    boolean hasRoomFor(int batchBytes, long lastOffset, int segmentBytes) {
        boolean fits = (long) sizeBytes + batchBytes <= segmentBytes && lastOffset - baseOffset <= Integer.MAX_VALUE;
        return isEmpty() || fits;
    }

    /**
     * Writes batches at the end. {@link #recordBatch} has to follow for each of them. After a failure the segment is as
     * before; a part may be in the file beyond its end, which nothing reads and {@link #truncateFailedWrite} or a
     * recovery cuts off.
     */
    void write(ByteBuffer batches, long nowMs) throws IOException {
        write(batches, BufferedLogFile.Route.UNBUFFERED, nowMs);
    }

    /** Writes batches at the end by this route. */
    void write(ByteBuffer batches, BufferedLogFile.Route route, long nowMs) throws IOException {
        hasRemains = true;
        log.append(sizeBytes, batches, route);
        hasRemains = false;
        if (isEmpty()) {
            firstAppendMs = nowMs;
        }
        lastAppendMs = nowMs;
    }

    void truncateFailedWrite() throws IOException {
        if (hasRemains) {
            truncateTrailingBytes();
            hasRemains = false;
        }
    }

    /** Accounts for a batch that lies at the end of the file: size, offsets, indexes. */
    void recordBatch(BatchHeader batch, int indexIntervalBytes) {
        indexes.recordBatch(batch, sizeBytes, indexIntervalBytes);
        sizeBytes += batch.sizeBytes();
        nextOffset = batch.nextOffset();
    }

    /** Accounts for the batch or the damaged range at which a recovery's walk stands. */
    void recordFound(SegmentWalker walker, int indexIntervalBytes, long nowMs) {
        if (walker.isAtDamage()) {
            recordDamage(walker.damage());
            return;
        }
        if (isEmpty()) {
            firstAppendMs = Math.min(nowMs, Math.max(0, walker.header().maxTimestampMs()));
        }
        recordBatch(walker.header(), indexIntervalBytes);
    }

    /** Overwrites the leader epoch of the batch at this position, durably. The checksum does not cover it. */
    void rewriteEpoch(long position, int epoch) throws IOException {
        log.write(
                position + BatchHeader.LEADER_EPOCH_POSITION,
                ByteBuffer.allocate(Integer.BYTES).putInt(0, epoch));
        log.force();
    }

    /** Accounts for a damaged range at the end of the segment. */
    void recordDamage(SegmentDamage found) {
        addDamage(found);
        indexes.indexNextBatch();
        sizeBytes = Math.toIntExact(found.endPosition());
        nextOffset = found.range().endOffset();
    }

    /** Notes damage among the batches that the segment already has. It replaces any known damage that it overlaps. */
    void addDamage(SegmentDamage found) {
        damage = Stream.concat(
                        damage.stream().filter(known -> !known.range().overlaps(found.range())), Stream.of(found))
                .sorted(Comparator.comparingLong(each -> each.range().startOffset()))
                .toList();
    }

    List<SegmentDamage> damage() {
        return damage;
    }

    /** Drops the aborts whose markers are at or above this offset, before they are computed again. */
    void forgetAbortsFrom(long offset) {
        aborts = aborts.below(offset);
        areAbortsUnwritten = true;
    }

    /** Accounts for a marker in this segment that aborts a transaction. */
    void aborted(AbortedTransaction transaction) {
        aborts = aborts.with(transaction);
        areAbortsUnwritten = true;
    }

    int abortCount() {
        return aborts.count();
    }

    /** Takes the aborts from their file. */
    void restoreAborts(AbortIndex written) {
        aborts = written;
    }

    /** Records that the transaction index file was deleted and must be rewritten. */
    void abortsLost() {
        areAbortsUnwritten = aborts.count() > 0;
    }

    void writeAborts() throws IOException {
        if (areAbortsUnwritten) {
            new AbortIndexFiles(files.directory()).write(baseOffset, aborts);
            areAbortsUnwritten = false;
        }
    }

    /** Writes the indexes out, with a last entry in the time index; before the segment is closed or a new one begun. */
    void seal() throws IOException {
        indexes.seal();
        writeAborts();
    }

    /** The segment's current state, after {@link #seal}. */
    SegmentSummary summary(int lastEpoch) {
        return new SegmentSummary(
                baseOffset,
                nextOffset,
                lastEpoch,
                sizeBytes,
                indexes.entries(),
                new SegmentSummary.Times(maxTimestampMs(), indexes.maxTimestampOffset(), firstAppendMs),
                aborts.summary());
    }

    /**
     * Takes the state from a summary of the whole segment, and reads nothing. False if the files are not as it says.
     */
    boolean restore(SegmentSummary summary) throws IOException {
        return summary.baseOffset() == baseOffset
                && log.sizeBytes() == summary.sizeBytes()
                && indexes.hasExactly(summary.entries())
                && take(summary);
    }

    /**
     * Restores the state from a summary of the segment's first part, after which the later batches must be scanned.
     * Returns false if the files do not match it.
     */
    boolean resumeBehind(SegmentSummary summary) throws IOException {
        return summary.baseOffset() == baseOffset
                && log.sizeBytes() >= summary.sizeBytes()
                && succeeds(() -> indexes.cutBehind(summary))
                && take(summary);
    }

    private boolean take(SegmentSummary summary) {
        sizeBytes = summary.sizeBytes();
        nextOffset = summary.nextOffset();

        firstAppendMs = summary.times().firstAppendMs();
        indexes.resumeAfter(summary);
        return true;
    }

    /** Cuts off all that follows the last batch, such as the bytes of an append that failed. */
    void truncateTrailingBytes() throws IOException {
        log.truncate(sizeBytes);
    }

    void force() throws IOException {
        log.force();
    }

    /** Forgets all contents and both indexes, in memory and in the index files; the log file stays as it is. */
    void reset() throws IOException {
        indexes.clear();
        damage = List.of();
        firstAppendMs = -1;
        forget();
    }

    private void forget() throws IOException {
        sizeBytes = 0;
        nextOffset = baseOffset;
        indexes.rewind();
    }

    /** Cuts the log file where a batch or a damaged range begins, or behind the last batch. */
    void cutAt(Boundary end, int indexIntervalBytes, EpochHistory epochs) throws IOException {
        if (end.offset() == nextOffset) {
            truncateTrailingBytes();
            return;
        }
        damage = damage.stream()
                .filter(each -> each.range().startOffset() < end.offset())
                .toList();
        sizeBytes = Math.toIntExact(end.position());
        nextOffset = end.offset();
        truncateTo(end.offset(), indexIntervalBytes, epochs);
    }

    /** Cuts the log file to the batches that lie wholly below the offset and makes both indexes fit, durably. */
    void truncateTo(long offset, int indexIntervalBytes, EpochHistory epochs) throws IOException {
        Boundary end = new Boundary(sizeBytes, nextOffset);
        deleteAborts();
        aborts = aborts.below(offset);
        areAbortsUnwritten = aborts.count() > 0;
        boolean isResumed = damage.isEmpty()
                && succeeds(() -> {
                    indexes.truncateTo(offset);
                    return resume(end.position(), offset, indexIntervalBytes);
                });
        if (!isResumed || nextOffset != offset) {
            rescanBelow(offset, end, indexIntervalBytes, epochs);
        }
        truncateTrailingBytes();
        log.force();
        hasRemains = false;
        if (isEmpty()) {
            firstAppendMs = -1;
        }
    }

    /**
     * Rebuilds the state of a damaged segment up to an offset. Placeholders replace damage that reaches that offset, so that
     * the log still ends there after a restart.
     */
    private void rescanBelow(long offset, Boundary end, int indexIntervalBytes, EpochHistory epochs)
            throws IOException {
        SegmentWalker walker = walkAll(end);
        long firstMs = firstAppendMs;
        reset();
        firstAppendMs = firstMs;
        while (walker.next()
                && (walker.nextOffset() < offset || (walker.nextOffset() == offset && !walker.isAtDamage()))) {
            if (walker.isAtDamage()) {
                recordDamage(walker.damage());
            } else {
                recordBatch(walker.header(), indexIntervalBytes);
                indexes.spillIfRoom();
            }
        }
        while (nextOffset < offset) {
            ByteBuffer placeholder = DamagePlaceholder.of(nextOffset, offset, epochs);
            log.write(sizeBytes, placeholder.duplicate());
            recordDamage(SegmentDamage.ofPlaceholder(BatchHeader.read(placeholder, 0), sizeBytes));
        }
    }

    /** Returns a walker from the first batch up to this end. It stays usable when the indexes are reset. */
    SegmentWalker walkAll(Boundary end) throws IOException {
        return new SegmentWalker(
                log,
                new Boundary(0, baseOffset),
                end,
                indexes.offsets().copyFrom(0).batches(baseOffset),
                EpochHistory.EMPTY);
    }

    /**
     * Loads a sealed or cleanly closed segment from its index files, and reads only the headers that follow the last
     * index entry. False if the files do not fit each other: {@link #reset} and note each batch instead.
     */
    boolean loadIndexed(long nowMs, int indexIntervalBytes) throws IOException {
        long fileBytes = log.sizeBytes();
        if (fileBytes > Integer.MAX_VALUE
                || !succeeds(() -> indexes.looksWhole() && resume(fileBytes, MAX_OFFSET, indexIntervalBytes))) {
            return false;
        }
        firstAppendMs = firstTimestamp(nowMs);
        return true;
    }

    /** A use of the indexes that saves a scan of the segment. It returns false if the files do not fit each other. */
    private interface Shortcut {
        boolean take() throws IOException;
    }

    /** Takes a shortcut. It also fails if a file is cut or unreadable, which the scan can cope with. */
    private static boolean succeeds(Shortcut shortcut) throws IOException {
        try {
            return shortcut.take();
        } catch (IOException failed) {
            if (CorruptLogException.isDamage(failed)) {
                return false;
            }
            throw failed;
        }
    }

    /** Takes the state from the last index entries, and then notes the batches that follow, up to an offset. */
    private boolean resume(long endPosition, long belowOffset, int indexIntervalBytes) throws IOException {
        forget();
        IndexFile.View offsets = indexes.offsets();
        int last = offsets.count() - 1;
        SegmentBatchScanner scanner;
        if (last < 0) {
            scanner = new SegmentBatchScanner(log, 0, endPosition, baseOffset);
        } else {
            int position = offsets.value(last);
            scanner = new SegmentBatchScanner(log, Math.max(position, 0), endPosition, -1);
            boolean fits = position >= 0
                    && scanner.nextHeader()
                    && scanner.header().lastOffset() == baseOffset + offsets.key(last);
            if (!fits) {
                return false;
            }
            indexes.resumeAfter(scanner.header());
            sizeBytes = position + scanner.header().sizeBytes();
            nextOffset = scanner.header().nextOffset();
        }
        while (scanner.nextHeader() && scanner.header().lastOffset() < belowOffset) {
            recordBatch(scanner.header(), indexIntervalBytes);
            indexes.spillIfRoom();
        }
        return scanner.damage() == null;
    }

    /** The first batch's own time, which stands for the time of its append after a restart. */
    private long firstTimestamp(long nowMs) throws IOException {
        SegmentBatchScanner scanner = new BadSectorReader(log).scanner(0, sizeBytes, baseOffset);
        if (!scanner.nextHeader()) {
            return -1;
        }
        long timestampMs = scanner.header().maxTimestampMs();
        return timestampMs < 0 ? nowMs : Math.min(nowMs, timestampMs);
    }

    void close() throws IOException {
        files.close();
    }

    /** Closes and deletes all files, the log file first. */
    void delete() throws IOException {
        files.delete();
        deleteAborts();
    }

    /**
     * Deletes the transaction index if this segment has one. A temporary segment has none, and must not delete the live
     * segment's.
     */
    private void deleteAborts() throws IOException {
        if (aborts.count() > 0 || areAbortsUnwritten) {
            new AbortIndexFiles(files.directory()).write(baseOffset, AbortIndex.EMPTY);
        }
    }

    /** Renames all files out of the log, by a suffix; they stay open for readers that still use them. */
    void discard(String suffix) throws IOException {
        files.discard(suffix);
        deleteAborts();
    }

    SegmentView view() {
        return new SegmentView(
                baseOffset,
                nextOffset,
                log,
                sizeBytes,
                indexes.offsets(),
                indexes.times(),
                maxTimestampMs(),
                firstAppendMs,
                aborts,
                damage);
    }
}
