package io.lograft.broker.log;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.damage.DamagePlaceholder;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.ProducerStateGap;
import io.lograft.broker.log.damage.RepairBatchPolicy;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import io.lograft.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes a new file for a closed segment, from its own intact batches and those that other copies have for its damaged
 * ranges. A range that gets none stays damaged. The log does not change before {@link LogDamage#replace}, so an interrupted
 * rebuild loses nothing.
 *
 * <p>Call {@link #fill} with ascending offsets, and then {@link #finish}. {@link #discard} must follow in any case. Used by
 * one thread at a time, which may block.
 *
 * <p>A source is refused if it lacks the abort marker of a transaction whose records this log still has. That happens
 * if a leader that had compacted those records away gives up the range.
 */
public final class SegmentRebuild {
    private static final int BUFFER_BYTES = 256 << 10;

    private final PartitionFiles files;
    private final LogView view;
    private final SegmentView old;
    private final int indexIntervalBytes;
    private final boolean isCompacted;
    private final long tombstonesGoneAtStart;
    private final List<DamagedRange> filled = new ArrayList<>();
    private final Set<Long> filledAbortMarkers = new HashSet<>();

    private CompactionCheckpoint compaction;
    private boolean hasFilledTransactionalRecords;
    private boolean lacksUnreadableBytes;
    private int lastEpoch;

    // These are null until the first write, so that a search without result costs nothing.
    private Segment written;
    private SegmentWalker walker;
    private ByteBuffer buffer;
    private long writtenBytes;

    SegmentRebuild(PartitionLogState contents, long offset, CompactionCheckpoint compaction) {
        this.files = contents.files();
        this.view = contents.view();
        this.old = view.segment(view.segmentOf(offset));
        this.indexIntervalBytes = contents.config().indexIntervalBytes();
        this.compaction = compaction;
        this.isCompacted = contents.config().cleanup().compacts() || !compaction.equals(CompactionCheckpoint.NOTHING);
        this.tombstonesGoneAtStart = compaction.tombstonesGoneBelow();
    }

    /** Returns the offset at which the segment ends. */
    public long endOffset() {
        return old.nextOffset();
    }

    /** Returns the ranges that other copies have filled. */
    public List<DamagedRange> filled() {
        return DamagedRange.merged(filled);
    }

    /** Writes the usable batches of a copy for the damage at this offset, after everything of the segment before them. */
    public RepairBatchPolicy.Choice fill(long offset, RepairBatches copy) throws IOException {
        // The checkpoint accounts for the batches that earlier sources have contributed.
        return fill(offset, copy, isCompacted ? Optional.of(compaction) : Optional.empty());
    }

    /** Fills like {@link #fill}, but also from a copy with which deleted keys or aborted records may return. */
    public RepairBatchPolicy.Choice fillForced(long offset, RepairBatches copy) throws IOException {
        return fill(offset, copy, Optional.empty());
    }

    private RepairBatchPolicy.Choice fill(long offset, RepairBatches copy, Optional<CompactionCheckpoint> checked)
            throws IOException {
        DamagedRange range = old.damageAt(offset)
                .orElseThrow(() -> new IOException("the damage at offset " + offset + " has changed during its repair"))
                .range();
        RepairBatchPolicy.Choice choice = new RepairBatchPolicy(
                        view.epochs(), checked, view.aborted(offset, range.endOffset()))
                .choose(range, offset, copy);
        if (choice instanceof RepairBatchPolicy.Usable usable) {
            for (ByteBuffer batch : usable.batches()) {
                BatchHeader header = BatchHeader.read(batch, 0);
                copyBelow(header.baseOffset());
                if (written.nextOffset() == header.baseOffset()) {
                    noteFilled(header, batch, copy);
                    append(header, batch);
                }
            }
            filled.add(new DamagedRange(offset, usable.nextOffset()));
        }
        return choice;
    }

    private void noteFilled(BatchHeader header, ByteBuffer batch, RepairBatches copy) {
        if (isCompacted) {
            compaction = RepairBatchPolicy.afterTaking(compaction, header, copy);
        }
        hasFilledTransactionalRecords |= header.isTransactional() && !header.isControl() && header.recordCount() > 0;
        TransactionMarker.read(batch, 0)
                .filter(marker -> marker.outcome() == TransactionMarker.Outcome.ABORT)
                .ifPresent(marker -> filledAbortMarkers.add(header.baseOffset()));
    }

    /** Copies the rest of the segment, and makes the new files durable. */
    public void finish() throws IOException {
        copyBelow(old.nextOffset());
        lacksUnreadableBytes =
                !written.damage().isEmpty() && walker.readFailure().isPresent();
        if (filled.isEmpty() && lacksUnreadableBytes) {
            throw walker.readFailure().orElseThrow();
        }
        writeBuffer();
        written.firstAppendAt(old.firstAppendMs());
        written.seal();
        written.files().force();
        written.close();
    }

    /** Deletes the new files, unless they have replaced the old ones. */
    public void discard() throws IOException {
        if (written != null) {
            written.delete();
            written = null;
        }
    }

    private void copyBelow(long end) throws IOException {
        if (written == null) {
            begin();
        }
        while (written.nextOffset() < end) {
            long from = written.nextOffset();
            long to = Math.min(end, walker.seek(from).nextOffset());
            if (!walker.isAtDamage() && walker.header().baseOffset() == from) {
                append(walker.header(), walker.bytes());
            } else if (to <= view.logStartOffset()) {
                ByteBuffer filler = BatchRewriter.filler(from, Math.min(to - 1, from + Integer.MAX_VALUE), lastEpoch);
                append(BatchHeader.read(filler, 0), filler);
            } else if (walker.isAtDamage() && walker.damage().range().equals(new DamagedRange(from, to))) {
                copyDamage(walker.damage());
            } else {
                ByteBuffer placeholder = DamagePlaceholder.of(from, to, view.epochs());
                write(placeholder);
                written.recordDamage(
                        SegmentDamage.ofPlaceholder(BatchHeader.read(placeholder, 0), written.sizeBytes()));
            }
        }
    }

    private void begin() throws IOException {
        if (old.sizeBytes() > files.store().usableBytes() / 2) {
            throw new DiskFullException(
                    "too little room for a copy of " + old.log().path(), null);
        }
        buffer = ByteBuffer.allocate(BUFFER_BYTES);
        walker = old.walk(old.baseOffset(), view.epochs());
        written = Segment.createAside(files, old.baseOffset(), PartitionFiles.REBUILT_SUFFIX);
    }

    /** Keeps the bytes of unfilled damage, from which an operator may still rescue something. */
    private void copyDamage(SegmentDamage damage) throws IOException {
        BadSectorReader reader = new BadSectorReader(old.log());
        for (long at = damage.position(); at < damage.endPosition(); at += BUFFER_BYTES) {
            write(reader.bytesAt(at, (int) Math.min(BUFFER_BYTES, damage.endPosition() - at)));
        }
        written.recordDamage(damage.movedTo(written.sizeBytes()));
    }

    private void append(BatchHeader header, ByteBuffer batch) throws IOException {
        if (!written.hasRoomFor(header.sizeBytes(), header.lastOffset(), Integer.MAX_VALUE)) {
            throw tooLarge();
        }
        write(batch);
        written.recordBatch(header, indexIntervalBytes);
        written.indexes().spill();
        lastEpoch = header.leaderEpoch();
    }

    private void write(ByteBuffer bytes) throws IOException {
        if (writtenBytes + buffer.position() + bytes.remaining() > Integer.MAX_VALUE) {
            throw tooLarge();
        }
        if (buffer.remaining() < bytes.remaining()) {
            writeBuffer();
        }
        if (buffer.capacity() < bytes.remaining()) {
            buffer = ByteBuffer.allocate(bytes.remaining());
        }
        buffer.put(bytes.duplicate());
    }

    private IOException tooLarge() {
        return new IOException(old.log().path() + ": the missing batches do not fit into one segment");
    }

    private void writeBuffer() throws IOException {
        int sizeBytes = buffer.flip().remaining();
        written.log().write(writtenBytes, buffer);
        writtenBytes += sizeBytes;
        buffer.clear();
    }

    // ---- replacing the old segment

    SegmentView old() {
        return old;
    }

    /** Returns true if no truncation and no removal of tombstones has outdated the choice of batches. */
    boolean isCurrent(long truncations, CompactionCheckpoint now) {
        return truncations == view.truncations() && now.tombstonesGoneBelow() == tombstonesGoneAtStart;
    }

    /** Returns true if damage remains that a read error may have caused. The old file is then set aside. */
    public boolean lacksUnreadableBytes() {
        return lacksUnreadableBytes;
    }

    CompactionCheckpoint compaction() {
        return compaction;
    }

    /**
     * Returns the filled ranges for which the log's aborted transactions must be computed again. That is needed if their abort
     * markers differ from the known ones, or if they may bring back aborted records that the cleaner had removed.
     */
    List<ProducerStateGap> gaps() {
        // Retention has the cleaner rewrite the first segment of any topic.
        boolean mayBeCleaned =
                isCompacted || old.baseOffset() == view.segment(0).baseOffset();
        List<ProducerStateGap> gaps = new ArrayList<>();
        for (DamagedRange range : filled()) {
            List<AbortedTransaction> aborted = view.aborted(range.startOffset(), range.endOffset());
            Set<Long> known = aborted.stream()
                    .map(AbortedTransaction::markerOffset)
                    .filter(range::contains)
                    .collect(Collectors.toSet());
            Set<Long> found =
                    filledAbortMarkers.stream().filter(range::contains).collect(Collectors.toSet());
            if (!known.equals(found) || (hasFilledTransactionalRecords && mayBeCleaned)) {
                gaps.add(new ProducerStateGap(
                        range,
                        aborted.stream()
                                .mapToLong(AbortedTransaction::firstOffset)
                                .reduce(range.startOffset(), Math::min),
                        false));
            }
        }
        return gaps;
    }

    /** Replaces the old segment's files. One rename commits this, and a crash around it costs only the indexes. */
    Segment swapIn(Segment replaced) throws IOException {
        FileStore store = files.store();
        long base = old.baseOffset();
        replaced.files().keepOpen();
        for (LogFile file : replaced.files().all()) {
            // The store keeps a replaced file open for its readers, which it cannot do with a missing one.
            if (!store.exists(file.path())) {
                file.close();
            }
        }
        store.delete(files.path(base, PartitionFiles.INDEX_SUFFIX));
        store.delete(files.path(base, PartitionFiles.TIME_INDEX_SUFFIX));
        store.syncDirectory(files.directory());
        store.rename(written.log().path(), files.path(base, PartitionFiles.LOG_SUFFIX));
        store.syncDirectory(files.directory());
        new SegmentSwaps(files).nameIndexes(base, PartitionFiles.REBUILT_SUFFIX);
        Segment placed = Segment.open(files, base);
        if (!placed.restore(written.summary(lastEpoch))) {
            placed.close();
            throw new CorruptLogException(
                    placed.log().path(), 0, base, "the files have changed since they were rebuilt");
        }
        written.damage().forEach(placed::addDamage);
        written = null;
        placed.restoreAborts(replaced.view().aborts());
        placed.abortsLost();
        placed.lastAppendAt(replaced.retained().lastAppendMs());
        return placed;
    }
}
