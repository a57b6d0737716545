package io.lograft.broker.log;

import io.lograft.broker.log.cache.CachedBatchRange;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.ProducerStateGap;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.StoredBatchChecks;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads batches from an immutable snapshot of a partition's log: from the in-memory cache of its newest batches, from
 * the {@link SegmentReadCache}, or else from the segment file. Batches from the file are verified, because a damaged
 * batch must reach neither consumers nor followers, which would reject it forever. Stateless.
 */
final class LogReader {
    private static final int READ_ATTEMPTS = 5;

    /**
     * Under one version of a file, an offset always has the same batch. Compaction, a repair and a restart make
     * other files. So the cache never has to be cleared.
     */
    private record FileVersion(LogFile file, long truncations) {}

    private LogReader() {}

    /** A read operation on one view of the log. */
    interface Read<T> {
        T from(LogView view) throws IOException;
    }

    /**
     * Reads from the newest view; once more if the files changed under it, by a truncation, a raised log start, or a
     * compaction.
     */
    static <T> T consistently(Supplier<LogView> newest, Read<T> read) throws IOException {
        for (int attempt = 1; ; attempt++) {
            LogView before = newest.get();
            try {
                T result = read.from(before);
                if (newest.get().truncations() == before.truncations()) {
                    return result;
                }
            } catch (ClosedChannelException | CorruptLogException e) {
                if (attempt >= READ_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    static LogReadResult read(
            LogView view, long offset, LogReadSizeLimit limit, long endOffsetExclusive, SegmentReadCache.Loan memory)
            throws IOException {
        if (offset < view.logStartOffset() || offset > view.logEndOffset()) {
            return new LogReadResult.OutOfRange(view.logStartOffset(), view.logEndOffset());
        }
        long end = Math.min(endOffsetExclusive, view.logEndOffset());
        if (offset >= end) {
            return new LogReadResult.Batches(List.of(), offset, 0);
        }
        LogReadResult.Batches fromTail = readTail(view.tail(), offset, limit.bytesMax(), end);
        LogReadResult.Batches read = fromTail != null ? fromTail : readSegment(view, offset, limit, end, memory);
        boolean isTooLarge = read.sizeBytes() > Math.max(limit.bytesMax(), limit.firstBatchBytesMax());
        return isTooLarge ? new LogReadResult.Batches(List.of(), offset, 0) : read;
    }

    static Optional<LogReadResult.Batches> readFromMemory(LogView view, long offset, int maxBytes) {
        return Optional.ofNullable(readTail(view.tail(), offset, maxBytes, view.logEndOffset()));
    }

    /** Reads batches from the cached tail of the log, or returns null if the offset is not cached. */
    private static LogReadResult.Batches readTail(LogTailCache.View tail, long offset, int maxBytes, long end) {
        int index = tail.find(offset);
        LogTailCache.Entry entry = index < 0 ? null : tail.at(index);
        if (entry == null) {
            return null;
        }
        LogReadCollector collector = new LogReadCollector(offset, maxBytes, end);
        while (entry != null && collector.wantsMore() && collector.take(entry.bytes(), entry.nextOffset())) {
            entry = tail.at(++index);
        }
        return collector.batches();
    }

    /** Reads from a segment, using the ranges that other readers have cached and loading the rest. */
    private static LogReadResult.Batches readSegment(
            LogView view, long offset, LogReadSizeLimit limit, long end, SegmentReadCache.Loan memory)
            throws IOException {
        SegmentView segment = view.segment(view.segmentOf(offset));
        FileVersion origin = new FileVersion(segment.log(), view.truncations());
        LogReadCollector collector = new LogReadCollector(offset, limit.bytesMax(), end);
        boolean mayFitMore;
        do {
            Optional<CachedBatchRange> run = memory.find(origin, collector.nextOffset());
            mayFitMore = run.isPresent() || collector.roomBytes() > memory.loadBytesMax();
            if (run.isEmpty()) {
                int firstBytesMax = collector.isEmpty() ? limit.firstBatchBytesMax() : collector.roomBytes();
                LogReadSizeLimit rest =
                        new LogReadSizeLimit(Math.min(collector.roomBytes(), memory.loadBytesMax()), firstBytesMax);
                try {
                    run = load(view, origin, collector.nextOffset(), rest, end, memory);
                } catch (CorruptLogException damage) {
                    // The reader gets the intact batches, and its next read begins with this load.
                    if (collector.isEmpty()) {
                        throw damage;
                    }
                }
            }
            mayFitMore &= run.isPresent()
                    && collector.take(run.get().bytes(), run.get().nextOffset());
        } while (mayFitMore && collector.wantsMore() && collector.nextOffset() < segment.nextOffset());
        return collector.batches();
    }

    /**
     * Loads batches from the segment that holds the offset. Returns empty if the first batch is too large, or reaches
     * beyond {@code end}, or if the loan allows no file to be read.
     */
    private static Optional<CachedBatchRange> load(
            LogView view,
            FileVersion origin,
            long offset,
            LogReadSizeLimit limit,
            long end,
            SegmentReadCache.Loan memory)
            throws IOException {
        requireNoKnownDamage(view, offset);
        if (!memory.mayReadFile()) {
            return Optional.empty();
        }
        SegmentView segment = view.segment(view.segmentOf(offset));
        SegmentBatchScanner first = segment.seek(offset);
        int firstBytes = first.header().sizeBytes();
        if (firstBytes > limit.firstBatchBytesMax()) {
            return Optional.empty();
        }
        if (first.header().nextOffset() > end) {
            // Its header may be the damaged part. It is not shared, because a truncation may be about to drop it.
            readVerified(view, segment.log(), first, ByteBuffer.allocate(firstBytes), Long.MAX_VALUE);
            return Optional.empty();
        }
        int wanted = (int) Math.min(Math.max(limit.bytesMax(), firstBytes), segment.sizeBytes() - first.position());
        return Optional.of(
                memory.load(origin, wanted, target -> readVerified(view, segment.log(), first, target, end)));
    }

    static void requireNoKnownDamage(LogView view, long offset) throws DamagedRangeException {
        if (!view.damage().isEmpty()) {
            for (DamagedRange range : view.damage().from(view.logStartOffset())) {
                if (range.contains(offset)) {
                    throw new DamagedRangeException(view, range, "");
                }
            }
        }
    }

    /** Reads only batches whose transactions have a known outcome, and throws at the first one that has not. */
    static LogReadResult readDecided(
            LogView view, long offset, LogReadSizeLimit limit, long end, SegmentReadCache.Loan memory)
            throws IOException {
        long decidedEnd = decidedEnd(view, offset, end);
        LogReadResult read = read(view, offset, limit, decidedEnd, memory);
        if (decidedEnd < end
                && read instanceof LogReadResult.Batches batches
                && batches.sizeBytes() == 0
                && memory.mayReadFile()) {
            // Compaction may have merged the first doubtful offset into the reader's batch.
            BatchHeader first =
                    view.segment(view.segmentOf(offset)).seek(offset).header();
            return read(view, offset, limit, decidedEnd(view, first.lastOffset(), end), memory);
        }
        return read;
    }

    /** Returns how far from this offset the outcomes of transactions are known, which is at most {@code end}. */
    private static long decidedEnd(LogView view, long offset, long end) throws DamagedRangeException {
        long decidedEnd = end;
        for (ProducerStateGap gap : view.damage().gaps()) {
            if (offset < gap.doubtfulFrom()) {
                decidedEnd = Math.min(decidedEnd, gap.doubtfulFrom());
            } else if (offset >= view.logStartOffset()
                    && offset < Math.min(end, gap.range().endOffset())) {
                requireNoKnownDamage(view, offset);
                DamagedRange range = view.damage().from(view.logStartOffset()).stream()
                        .filter(gap.range()::overlaps)
                        .findFirst()
                        .orElse(gap.range());
                throw new DamagedRangeException(
                        view,
                        range,
                        ", so the outcome of transactions from offset " + gap.doubtfulFrom() + " on is unknown");
            }
        }
        return decidedEnd;
    }

    /** Fills the buffer from the scanner's batch on, and verifies the whole batches in it that lie below the end. */
    private static CachedBatchRange readVerified(
            LogView view, LogFile file, SegmentBatchScanner from, ByteBuffer bytes, long end) throws IOException {
        BatchHeader first = from.header();
        long position = from.position();
        int count = file.read(bytes, position);
        if (count < first.sizeBytes()) {
            throw new CorruptLogException(file.path(), position + count, first.baseOffset(), "the file is too short");
        }
        bytes.flip().limit(LogReadCollector.endOfBatches(bytes, 0, count, end, true));
        List<BatchHeader> headers = new ArrayList<>();
        String damage = StoredBatchChecks.readAll(bytes, first.baseOffset(), first.leaderEpoch(), headers);
        if (damage != null && headers.isEmpty()) {
            throw new CorruptLogException(file.path(), position, first.baseOffset(), damage);
        }
        // The batches before any damage are served, and the reader's next read reports it.
        requireEpoch(view.epochs(), headers.getFirst(), file.path(), position);
        List<BatchHeader> intact = headers.stream()
                .takeWhile(header -> hasItsEpoch(view.epochs(), header))
                .toList();
        bytes.limit(StoredBatchChecks.sizeBytes(intact));
        return new CachedBatchRange(first.baseOffset(), intact.getLast().nextOffset(), bytes);
    }

    static void requireEpoch(EpochHistory epochs, BatchHeader header, String path, long position)
            throws CorruptLogException {
        if (!hasItsEpoch(epochs, header)) {
            String reason = "leader epoch " + header.leaderEpoch() + ", not " + epochs.epochAt(header.lastOffset());
            throw new CorruptLogException(path, position, header.baseOffset(), reason);
        }
    }

    /** The format's checksum does not cover the leader epoch, but the history of epochs has the expected value. */
    private static boolean hasItsEpoch(EpochHistory epochs, BatchHeader header) {
        int known = epochs.epochAt(header.lastOffset());
        return known < 0 || known == header.leaderEpoch();
    }
}
