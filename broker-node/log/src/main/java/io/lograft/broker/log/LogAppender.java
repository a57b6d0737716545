package io.lograft.broker.log;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.buffer.BufferedLogFile.Route;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.damage.DamagePlaceholder;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.StoredBatchChecks;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Appends record batches to a partition's log, on the leader or on a follower, and rolls the active segment when
 * needed. The guarantees of each append are documented in {@link PartitionLog}. Owned by the partition loop.
 */
final class LogAppender {

    private final TopicPartition name;
    private final PartitionLogState contents;
    private final PartitionFiles files;
    private final LogStartOffsetTracker start;
    private final LogFlushTracker flushTracker;
    private final LogWriteBackTracker writeBacks;
    private boolean hasFollowerReaders;

    /** Whether the tail cache has its batches only for the journal, as on a follower without consumers or a write buffer. */
    private boolean isCachingForJournal;

    LogAppender(TopicPartition name, PartitionLogState contents, LogWriteBackTracker writeBacks) {
        this.name = name;
        this.writeBacks = writeBacks;
        this.contents = contents;
        this.files = contents.files();
        this.start = contents.start();
        this.flushTracker = contents.flushTracker();
    }

    AppendResult.Appended appendAsLeader(ByteBuffer batch, BatchHeader header, int leaderEpoch, long nowMs)
            throws IOException {
        if (contents.config().timestamps() != LogConfig.Timestamps.LOG_APPEND_TIME) {
            return appendWithItsTimes(batch, header, leaderEpoch, nowMs);
        }
        RecordBatch stamped = RecordBatch.at(batch, batch.position());
        stamped.assignLogAppendTime(nowMs);
        return appendWithItsTimes(batch, stamped.header(), leaderEpoch, nowMs);
    }

    AppendResult.Appended appendWithItsTimes(ByteBuffer batch, BatchHeader header, int leaderEpoch, long nowMs)
            throws IOException {
        int size = batch.remaining();
        Check.that(header.sizeBytes() == size, "the buffer does not hold exactly one batch");
        Check.atMost(contents.epochs().lastEpoch(), leaderEpoch, "the leader epoch falls");
        BatchHeader placed = header.assigned(contents.active().nextOffset(), leaderEpoch);
        makeRoomFor(size, placed.lastOffset(), nowMs);
        flushTracker.beforeAppend(leaderEpoch, placed.baseOffset());
        RecordBatch.at(batch, batch.position()).assign(placed.baseOffset(), leaderEpoch);
        write(batch.duplicate(), Route.CACHED, nowMs);
        contents.recordBatch(placed, batch, batch.position(), nowMs);
        isCachingForJournal = false;
        contents.tail().append(new LogTailCache.Entry(placed.baseOffset(), placed.nextOffset(), batch.slice(), nowMs));
        contents.publish();
        return AppendResult.Appended.of(List.of(placed), size);
    }

    /** With {@code flush.mode=os} a batch is acknowledged before its flush, so it must survive the end of the process. */
    private void write(ByteBuffer batches, Route route, long nowMs) throws IOException {
        writeBacks.appended(batches.remaining());
        contents.active().write(batches, contents.view().flushMode() == FlushMode.OS ? Route.UNBUFFERED : route, nowMs);
    }

    void cacheAsFollower(boolean hasReaders) {
        hasFollowerReaders = hasReaders;
    }

    AppendResult appendAsFollower(ByteBuffer batches, long nowMs) throws IOException {
        if (DamagePlaceholder.isAlone(batches)) {
            return appendPlaceholder(batches, nowMs);
        }
        List<BatchHeader> headers = new ArrayList<>();
        String damage = StoredBatchChecks.readAll(
                batches, contents.active().nextOffset(), contents.epochs().lastEpoch(), headers);
        if (damage != null && startsWithinFirst(batches)) {
            return appendAroundStart(batches, nowMs);
        }
        if (damage != null) {
            return new AppendResult.Refused(ErrorCode.CORRUPT_BATCH, name + ": " + damage);
        }
        int at = batches.position();
        for (List<BatchHeader> left = headers; !left.isEmpty(); ) {
            makeRoomFor(left.getFirst().sizeBytes(), left.getFirst().lastOffset(), nowMs);
            int room = contents.rollBytes() - contents.active().sizeBytes();
            List<BatchHeader> run =
                    StoredBatchChecks.firstThatFit(left, room, contents.active().baseOffset());
            int size = StoredBatchChecks.sizeBytes(run);
            isCachingForJournal = !hasFollowerReaders
                    && !contents.active().log().isBuffered()
                    && flushTracker.expectsJournal(contents.active(), size);
            for (BatchHeader header : run) {
                flushTracker.beforeAppend(header.leaderEpoch(), header.baseOffset());
            }
            write(batches.slice(at, size), needsPageCacheAsFollower() ? Route.CACHED : Route.DIRECT, nowMs);
            for (BatchHeader header : run) {
                contents.recordBatch(header, batches, at, nowMs);
                if (hasFollowerReaders || isCachingForJournal) {
                    keepCopy(header, batches.slice(at, header.sizeBytes()), nowMs);
                }
                at += header.sizeBytes();
            }
            if (!hasFollowerReaders) {
                releaseMemory();
            }
            contents.publish();
            left = left.subList(run.size(), left.size());
        }
        return AppendResult.Appended.of(headers, batches.remaining());
    }

    /** Appends a placeholder as a segment of its own, which then has room for the records that may still fill it. */
    private AppendResult appendPlaceholder(ByteBuffer batch, long nowMs) throws IOException {
        BatchHeader header = BatchHeader.read(batch, batch.position());
        String damage = StoredBatchChecks.damageOf(
                header,
                batch.get(batch.position() + BatchHeader.MAGIC_POSITION),
                contents.active().nextOffset(),
                Math.max(0, contents.epochs().lastEpoch()));
        if (damage != null) {
            return new AppendResult.Refused(ErrorCode.CORRUPT_BATCH, name + ": " + damage);
        }
        if (!contents.active().isEmpty()) {
            contents.roll();
        }
        contents.active().truncateFailedWrite();
        flushTracker.beforeAppend(header.leaderEpoch(), header.baseOffset());
        contents.active().write(batch.duplicate(), nowMs);
        contents.recordPlaceholder(header);
        contents.roll();
        contents.publish();
        return AppendResult.Appended.of(List.of(header), batch.remaining());
    }

    /** Adds a copy of the batch to the tail cache, because the memory of a leader's message is reused. */
    private void keepCopy(BatchHeader header, ByteBuffer batch, long nowMs) {
        ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch).flip();
        contents.tail().append(new LogTailCache.Entry(header.baseOffset(), header.nextOffset(), copy, nowMs));
    }

    private void releaseMemory() {
        if (!isCachingForJournal) {
            // The collector would copy batches that nothing reads from generation to generation.
            contents.tail().clear();
        }
        if (!needsPageCacheAsFollower()) {
            flushTracker.followed(contents.active());
        }
    }

    /** The cleaner reads a compacted log on every replica, and a new coordinator the whole log of its groups. */
    private boolean needsPageCacheAsFollower() {
        return hasFollowerReaders || contents.config().cleanup().compacts();
    }

    /** Drops the cached batches that only the journal needed, after the flushed offset has risen. */
    void flushed() {
        if (isCachingForJournal) {
            contents.tail().dropBelow(flushTracker.flushedOffset());
        }
    }

    private void makeRoomFor(int size, long lastOffset, long nowMs) throws IOException {
        Segment active = contents.active();
        active.truncateFailedWrite();
        active.indexes().spill();
        if (!active.hasRoomFor(size, lastOffset, contents.rollBytes())
                || active.isOlderThan(contents.config().rollAgeMs(), nowMs)) {
            contents.roll();
        }
        flushTracker.grows(
                contents.active(), contents.budgeted(), contents.epochs().lastEpoch());
    }

    /**
     * Returns whether the log is empty and its start offset lies inside the first of these batches, because some of
     * that batch's records were deleted.
     */
    boolean startsWithinFirst(ByteBuffer batches) {
        LogView log = contents.view();
        return log.sizeBytes() == 0
                && log.logStartOffset() == log.logEndOffset()
                && StoredBatchChecks.isFirstAround(batches, log.logStartOffset());
    }

    /**
     * Batches are kept whole: the files begin with the one in which the log starts. The known high watermark reaches up
     * to the log start, so the log never ends before it, whatever becomes of the batch.
     */
    private AppendResult appendAroundStart(ByteBuffer batches, long nowMs) throws IOException {
        int at = batches.position();
        List<BatchHeader> headers = new ArrayList<>();
        long base = BatchHeader.read(batches, at).baseOffset();
        String damage =
                StoredBatchChecks.readAll(batches, base, contents.epochs().lastEpoch(), headers);
        if (damage != null) {
            return new AppendResult.Refused(ErrorCode.CORRUPT_BATCH, name + ": " + damage);
        }
        BatchHeader first = headers.getFirst();
        // The snapshot's fsync makes the epoch's mark durable before the batch is.
        flushTracker.beforeAppend(first.leaderEpoch(), start.offset());
        ProducerSnapshotFiles.write(
                files, base, ProducerSnapshotCodec.encode(contents.producers().entries()));
        Segment written = writeAside(first, batches.slice(at, first.sizeBytes()), nowMs);
        EpochHistory epoch =
                EpochHistory.EMPTY.appended(first.leaderEpoch(), base).startingAt(start.offset(), first.nextOffset());
        contents.startWithin(swapIn(written, nowMs), epoch, first, nowMs);
        if (headers.size() > 1) {
            int rest = at + first.sizeBytes();
            appendAsFollower(batches.slice(rest, batches.limit() - rest), nowMs);
        }
        return AppendResult.Appended.of(headers, batches.remaining());
    }

    /**
     * Writes a segment of one batch beside the log, durably; deletes it again on failure.
     */
    private Segment writeAside(BatchHeader header, ByteBuffer batch, long nowMs) throws IOException {
        Segment written = Segment.createAside(files, header.baseOffset(), PartitionFiles.FIRST_SUFFIX);
        boolean isWritten = false;
        try {
            written.write(batch, nowMs);
            written.recordBatch(header, contents.config().indexIntervalBytes());
            written.seal();
            written.files().force();
            written.close();
            // The rename becomes durable with the next directory fsync; from there on a recovery finishes it.
            String swap = new SegmentSwaps(files).swapPath(header.baseOffset(), start.offset() + 1);
            files.store().rename(written.log().path(), swap);
            isWritten = true;
        } finally {
            if (!isWritten) {
                written.delete();
            }
        }
        return written;
    }

    /** Puts the segment in the place of the empty one that begins at the log start. */
    private Segment swapIn(Segment written, long nowMs) throws IOException {
        long base = written.baseOffset();
        try {
            files.store().syncDirectory(files.directory());
            SegmentSwaps swaps = new SegmentSwaps(files);
            swaps.finishAll();
            swaps.nameIndexes(base, PartitionFiles.FIRST_SUFFIX);
            Segment placed = Compaction.opened(
                    files, base, written.nextOffset(), nowMs, contents.config().indexIntervalBytes());
            placed.firstAppendAt(nowMs);
            return placed;
        } catch (DiskFullException full) {
            throw new IOException(files.directory() + ": no room for the batch in which the log starts", full);
        }
    }
}
