package io.lograft.broker.remote.read;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.store.RemoteTransferRateLimiter;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.offset.RemoteTimestampLookup;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.model.FutureErrors;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a tiered partition for consumers: local batches at once, and older ones after downloading them from remote
 * storage. Thread-safe.
 *
 * <p>A read downloads as much as it asks for, or as much as its reader has read in a row if that is more. A
 * {@link #scattered} read asks for one record. From a quarter of a chunk on, the whole chunk is downloaded. So is a chunk
 * without an {@link RemoteChunkOutline outline}, because only the whole chunk can be verified.
 *
 * <p>It reads ahead by up to 64 objects, within {@code remote.storage.cache.bytes}.
 */
public final class RemoteLogReader implements FetchBatchSource {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteLogReader.class);
    private static final long TICK_MS = 250;
    private static final long WARN_AGAIN_MS = 10_000;

    private static final int WHOLE_CHUNK_FROM_BYTES = RemoteChunkCache.USUAL_BYTES / 4;

    /**
     * The sizes with which a reader works.
     *
     * @param moreIndexBytes the room for manifests, pages and indexes, besides an eighth of the cache
     * @param smallObjectBytes an object up to this size is downloaded with one request, together with its index
     */
    public record Sizes(long cacheBytes, long moreIndexBytes, int smallObjectBytes) {
        /** Creates sizes in which an object is small if it fits into a usual chunk. */
        public static Sizes withUsualChunks(long cacheBytes, long moreIndexBytes) {
            return new Sizes(cacheBytes, moreIndexBytes, RemoteChunkCache.USUAL_BYTES);
        }
    }

    private final int smallObjectBytes;
    private final RemoteObjectDownloader downloader;
    private final RemoteTransferRateLimiter rateLimiter;
    private final EventLoop loop;
    private final Consumer<RemoteObject> lostObjects;
    private final RemoteIndexCache catalog;
    private final UpcomingEntryCache upcoming;
    private final RemoteChunkCache chunks;
    private final RemoteOutlineCache outlines;
    private final SequentialReadTracker runs;

    /** Ranges of chunks. Each view has its own, because a consumer must never get a part of a batch. */
    private final RemoteChunkCache ranges;

    private final RemoteTimestampSearch search;

    /** A view of the same caches for queues. In that view it refers to itself. */
    private final RemoteLogReader scattered;

    /** Owned by the loop. */
    private long warnAtMs = Long.MIN_VALUE;

    /**
     * Creates a reader. The rate limiter throttles downloads of records. The loop runs timers, and logs failures.
     *
     * @param lostObjects is told, on any thread, of each object or page that is missing or damaged
     */
    public RemoteLogReader(
            AsyncObjectStore store,
            Sizes sizes,
            RemoteTransferRateLimiter rateLimiter,
            EventLoop loop,
            Consumer<RemoteObject> lostObjects) {
        long cacheBytes = sizes.cacheBytes();
        this.smallObjectBytes = sizes.smallObjectBytes();
        this.downloader = new RemoteObjectDownloader(store);
        this.rateLimiter = rateLimiter;
        this.loop = loop;
        this.lostObjects = lostObjects;
        this.outlines = new RemoteOutlineCache(cacheBytes / 32);
        this.catalog = new RemoteIndexCache(
                downloader, cacheBytes / 8 + sizes.moreIndexBytes(), lostObjects, outlines::borrow);
        this.runs = new SequentialReadTracker();
        this.ranges = rangeCache(cacheBytes / 32);
        this.upcoming = new UpcomingEntryCache(cacheBytes / 8, loop.clock()::nowMs);
        this.chunks = new RemoteChunkCache(cacheBytes / 8 * 5, loop.clock()::nowMs);
        this.search = new RemoteTimestampSearch(downloader, catalog, outlines, loop.clock()::nowMs);
        this.scattered = new RemoteLogReader(this, cacheBytes / 16);
        loop.scheduleEvery(TICK_MS, () -> {
            chunks.tick();
            ranges.tick();
            scattered.ranges.tick();
            upcoming.tick();
        });
    }

    private RemoteLogReader(RemoteLogReader sequential, long rangeBytes) {
        this.smallObjectBytes = sequential.smallObjectBytes;
        this.downloader = sequential.downloader;
        this.rateLimiter = sequential.rateLimiter;
        this.loop = sequential.loop;
        this.lostObjects = sequential.lostObjects;
        this.catalog = sequential.catalog;
        this.outlines = sequential.outlines;
        this.runs = sequential.runs;
        this.ranges = rangeCache(rangeBytes);
        this.upcoming = sequential.upcoming;
        this.chunks = sequential.chunks;
        this.search = sequential.search;
        this.scattered = this;
    }

    private RemoteChunkCache rangeCache(long bytesMax) {
        return new RemoteChunkCache(bytesMax, 2 * RemoteChunkOutline.PIECE_BYTES, loop.clock()::nowMs);
    }

    @Override
    public FetchBatchSource scattered() {
        return scattered;
    }

    private boolean isScattered() {
        return equals(scattered);
    }

    public RemoteTimestampLookup times() {
        return search;
    }

    /** Returns a reader for repairs, which shares the cached manifests and indexes. */
    public RemoteRepairReader repairs() {
        return new RemoteRepairReader(downloader, catalog);
    }

    public long cachedBytes() {
        return cachedIndexBytes()
                + upcoming.usedBytes()
                + chunks.usedBytes()
                + ranges.usedBytes()
                + scattered.ranges.usedBytes();
    }

    /** Returns the part of {@link #cachedBytes} that manifests, pages, indexes and outlines take. */
    public long cachedIndexBytes() {
        return catalog.usedBytes() + outlines.usedBytes();
    }

    @Override
    public Optional<CompletableFuture<Void>> prepare(ReplicaRuntime partition, long offset, int bytesMax) {
        if (offset >= partition.log().logStartOffset()) {
            return Optional.empty();
        }
        RemoteOffsetRange span = partition.log().remote();
        RemoteChunkCache.Position position = positionOf(partition, offset);
        if (offset < span.startOffset()
                || offset >= span.endOffset()
                || ranges.find(position).isPresent()
                || chunks.find(position).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(request(partition, position, demandAt(position, bytesMax))
                // If the object has expired meanwhile, the reader finds its offset out of range.
                .exceptionallyCompose(failure -> offset < partition.log().firstOffset()
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure)));
    }

    /**
     * How much a read is expected to use.
     *
     * @param bytes how much is worth downloading
     * @param isLookup true for a queue's jump, which keeps nothing for a next read
     */
    private record Demand(int bytes, boolean isLookup) {
        static final Demand AHEAD = new Demand(Integer.MAX_VALUE, false);

        boolean isSmall() {
            return bytes < WHOLE_CHUNK_FROM_BYTES;
        }
    }

    private Demand demandAt(RemoteChunkCache.Position position, int bytesMax) {
        int runBytes = runs.bytesBefore(position);
        return new Demand(Math.max(runBytes, isScattered() ? 1 : bytesMax), isScattered() && runBytes == 0);
    }

    private CompletableFuture<Void> request(
            ReplicaRuntime partition, RemoteChunkCache.Position position, Demand demand) {
        PartitionOrigin origin = new PartitionOrigin(partition, demand);
        Optional<RemoteChunkOutline> outline = demand.isSmall() ? outlines.find(position) : Optional.empty();
        if (outline.isEmpty()) {
            return chunks.request(position, origin);
        }
        RemoteChunkOutline.Range range = isScattered()
                ? outline.get().recordsFrom(position.offset(), demand.bytes())
                : outline.get().batchesFrom(position.offset(), demand.bytes());
        return ranges.request(position, new RangeOrigin(origin, range));
    }

    @Override
    public LogReadResult read(
            ReplicaRuntime partition,
            long offset,
            LogReadSizeLimit limit,
            long endOffsetExclusive,
            SegmentReadCache.Loan memory)
            throws IOException {
        LogReadResult local = partition.log().read(offset, limit, endOffsetExclusive, memory);
        return isLocal(partition, offset, local)
                ? local
                : readOlder(partition, offset, limit, endOffsetExclusive).read();
    }

    @Override
    public ReadCommittedResult readCommitted(
            ReplicaRuntime partition,
            long offset,
            LogReadSizeLimit limit,
            long endOffsetExclusive,
            SegmentReadCache.Loan memory)
            throws IOException {
        ReadCommittedResult local = partition.log().readCommitted(offset, limit, endOffsetExclusive, memory);
        return isLocal(partition, offset, local.read())
                ? local
                : readOlder(partition, offset, limit, endOffsetExclusive);
    }

    @Override
    public boolean isLoss(Throwable failure) {
        return ObjectStoreException.isLoss(failure);
    }

    @Override
    public void leave(ReplicaRuntime partition, long offset) {
        if (offset < partition.log().logStartOffset()) {
            chunks.leave(positionOf(partition, offset));
            ranges.leave(positionOf(partition, offset));
        }
    }

    /** The local start follows a committed start only after a moment. */
    private static boolean isLocal(ReplicaRuntime partition, long offset, LogReadResult read) {
        return read instanceof LogReadResult.OutOfRange outside
                ? offset >= outside.logStartOffset()
                : offset >= partition.log().remote().startOffset();
    }

    private ReadCommittedResult readOlder(ReplicaRuntime partition, long offset, LogReadSizeLimit limit, long end) {
        PartitionLog log = partition.log();
        long localStart = log.logStartOffset();
        RemoteOffsetRange span = log.remote();
        if (offset < span.firstOffset(localStart)) {
            return new ReadCommittedResult(
                    new LogReadResult.OutOfRange(span.firstOffset(localStart), log.logEndOffset()), List.of());
        }
        if (offset >= span.endOffset() && offset < localStart) {
            // The log has lost records before they were uploaded.
            long next = Math.min(localStart, offset + Integer.MAX_VALUE);
            ByteBuffer filler = BatchRewriter.filler(offset, next - 1, Math.max(0, span.epochAt(offset)));
            return new ReadCommittedResult(
                    new LogReadResult.Batches(List.of(filler), next, filler.remaining()), List.of());
        }
        RemoteChunkCache.Position position = positionOf(partition, offset);
        Demand demand = demandAt(position, limit.bytesMax());
        LogReadSizeLimit used =
                new LogReadSizeLimit(Math.min(limit.bytesMax(), demand.bytes()), limit.firstBatchBytesMax());
        Optional<ReadCommittedResult> read = ranges.find(position)
                .map(range -> readRange(range, offset, used, end))
                .or(() -> chunks.find(position).map(chunk -> readChunks(partition, chunk, offset, used, end, demand)));
        if (read.isEmpty()) {
            // The offset has left the disk since the reader prepared it.
            partition.wakeWatchers();
            return new ReadCommittedResult(new LogReadResult.Batches(List.of(), offset, 0), List.of());
        }
        if (read.get().read() instanceof LogReadResult.Batches batches) {
            runs.read(position, batches.nextOffset(), batches.sizeBytes());
        }
        return read.get();
    }

    private ReadCommittedResult readRange(
            RemoteChunkCache.Loaded range, long offset, LogReadSizeLimit limit, long end) {
        ranges.unpin(List.of(range));
        LogReadResult.Batches batches = slice(range.batches(), offset, limit, end);
        return new ReadCommittedResult(batches, new ReadCommittedResult(batches, range.aborted()).abortedWithinRead());
    }

    /** Reads from this chunk, and continues in the cached chunks after it while it has less than one usual chunk. */
    private ReadCommittedResult readChunks(
            ReplicaRuntime partition,
            RemoteChunkCache.Loaded first,
            long offset,
            LogReadSizeLimit limit,
            long end,
            Demand demand) {
        long localStart = partition.log().logStartOffset();
        long remoteEnd = Math.min(localStart, partition.log().remote().endOffset());
        List<RemoteChunkCache.Loaded> consumed = new ArrayList<>();
        List<ByteBuffer> slices = new ArrayList<>();
        List<AbortedTransaction> aborted = new ArrayList<>();
        long nextOffset = offset;
        int sizeBytes = 0;
        for (Optional<RemoteChunkCache.Loaded> next = Optional.of(first); next.isPresent(); ) {
            RemoteChunkCache.Loaded chunk = next.get();
            int room = limit.bytesMax() - sizeBytes;
            LogReadResult.Batches batches = slice(
                    chunk.batches(), nextOffset, slices.isEmpty() ? limit : new LogReadSizeLimit(room, room), end);
            slices.addAll(batches.slices());
            aborted.addAll(new ReadCommittedResult(batches, chunk.aborted()).abortedWithinRead());
            nextOffset = batches.nextOffset();
            sizeBytes += batches.sizeBytes();
            if (nextOffset == chunk.nextOffset() || nextOffset >= localStart) {
                consumed.add(chunk);
            }
            boolean continues = !demand.isLookup()
                    && nextOffset == chunk.nextOffset()
                    && nextOffset < Math.min(end, remoteEnd)
                    && sizeBytes < Math.min(limit.bytesMax(), RemoteChunkCache.USUAL_BYTES)
                    && consumed.size() < RemoteChunkCache.AHEAD_MAX;
            next = continues ? chunks.find(chunk.base().at(nextOffset)) : Optional.empty();
        }
        if (demand.isLookup()) {
            chunks.unpin(List.of(first));
        } else if (!consumed.isEmpty()) {
            consumed.forEach(new PartitionOrigin(partition, demand)::passed);
            // A jump to the last batch of a chunk is no reason to read ahead.
            if (2L * demand.bytes() + sizeBytes < first.batches().limit()) {
                chunks.unpin(consumed);
            } else {
                chunks.consumed(consumed, new PartitionOrigin(partition, Demand.AHEAD), remoteEnd);
            }
        }
        if (isScattered() && demand.isSmall()) {
            // A queue caches what it has read, and a slice would keep its whole chunk in memory.
            slices.replaceAll(
                    slice -> ByteBuffer.allocate(slice.remaining()).put(slice).flip());
        }
        return new ReadCommittedResult(new LogReadResult.Batches(slices, nextOffset, sizeBytes), aborted);
    }

    /** Whole batches from the one that holds the offset, by the rules of a local read. */
    private static LogReadResult.Batches slice(ByteBuffer chunk, long offset, LogReadSizeLimit limit, long end) {
        int from = 0;
        int to = 0;
        long next = offset;
        while (to < chunk.limit()) {
            BatchHeader batch = BatchHeader.read(chunk, to);
            int room = to == from ? limit.firstBatchBytesMax() : limit.bytesMax() - (to - from);
            if (batch.nextOffset() <= offset) {
                from += batch.sizeBytes();
            } else if (batch.sizeBytes() > room || batch.nextOffset() > end) {
                break;
            } else {
                next = batch.nextOffset();
            }
            to += batch.sizeBytes();
        }
        return new LogReadResult.Batches(
                to == from ? List.of() : List.of(chunk.slice(from, to - from)), next, to - from);
    }

    private static RemoteChunkCache.Position positionOf(ReplicaRuntime partition, long offset) {
        return new RemoteChunkCache.Position(partition.id(), partition.view().leaderEpoch(), offset);
    }

    /** Completes when the quota lets a download begin. It keeps its room in the cache meanwhile, which bounds the wait. */
    private CompletableFuture<Void> throttle(int sizeBytes) {
        return rateLimiter.turn(sizeBytes, loop);
    }

    private final class PartitionOrigin implements RemoteChunkCache.Origin {
        private final ReplicaRuntime partition;
        private final String manifestKey;
        private final Demand demand;

        PartitionOrigin(ReplicaRuntime partition, Demand demand) {
            this.demand = demand;
            this.partition = partition;
            this.manifestKey = partition.log().remote().manifestKey();
        }

        @Override
        public boolean isOutdated() {
            return !manifestKey.equals(partition.log().remote().manifestKey());
        }

        @Override
        public List<RemoteObject> smallObjectsFrom(long offset) {
            return upcoming.from(positionOf(partition, offset), manifestKey).stream()
                    .takeWhile(this::isSmallObject)
                    .limit(RemoteChunkCache.AHEAD_MAX)
                    .toList();
        }

        private boolean isSmallObject(RemoteObject entry) {
            return !entry.isPage() && entry.sizeBytes() <= smallObjectBytes;
        }

        void passed(RemoteChunkCache.Loaded chunk) {
            upcoming.passed(chunk.base().at(chunk.nextOffset() - 1), manifestKey);
        }

        @Override
        public CompletableFuture<RemoteChunkCache.Location> locate(long offset) {
            return logged(objectAt(offset).thenCompose(object -> reportingLoss(object, locateIn(object, offset))));
        }

        /** Asks the shared cache only for the manifest and the pages that the reader's own entries do not cover. */
        private CompletableFuture<RemoteObject> objectAt(long offset) {
            RemoteOffsetRange span = partition.log().remote();
            RemoteChunkCache.Position position = positionOf(partition, offset);
            List<RemoteObject> kept = upcoming.from(position, span.manifestKey());
            if (!kept.isEmpty() && !kept.getFirst().isPage()) {
                return CompletableFuture.completedFuture(kept.getFirst());
            }
            CompletableFuture<List<RemoteObject>> known = kept.isEmpty()
                    ? catalog.manifest(partition.id(), span).thenApply(RemoteManifest::entries)
                    : CompletableFuture.completedFuture(kept);
            return known.thenCompose(entries -> catalog.entriesFrom(entries, offset, span))
                    .thenApply(entries -> {
                        if (!demand.isLookup()) {
                            upcoming.keep(position, span.manifestKey(), entries);
                        }
                        return entries.getFirst();
                    });
        }

        /** A small object is one chunk, and takes one request. If it is damaged, its intact chunks are read one by one. */
        private CompletableFuture<RemoteChunkCache.Location> locateIn(RemoteObject object, long offset) {
            Function<RemoteObjectIndex, RemoteChunkCache.Location> byIndex =
                    index -> new RemoteChunkCache.Location(object, index, index.chunkOf(offset), Optional.empty());
            if (!isSmallObject(object)) {
                return catalog.index(object).thenApply(byIndex);
            }
            return throttle((int) object.sizeBytes())
                    .thenCompose(now -> downloader.content(object))
                    .thenApply(content -> content.batches().isPresent()
                            ? new RemoteChunkCache.Location(
                                    object, content.index().asOneChunk(), 0, content.batches())
                            : byIndex.apply(content.index()));
        }

        @Override
        public CompletableFuture<ByteBuffer> download(RemoteChunkCache.Location location) {
            RemoteObject object = location.object();
            RemoteObjectIndex.Chunk chunk = location.chunk();
            return location.batches()
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> throttled(object, chunk.sizeBytes(), () -> downloader.chunk(object, chunk)))
                    .thenApply(batches -> {
                        if (demand.isSmall()) {
                            outlines.keep(
                                    positionOf(partition, chunk.baseOffset()),
                                    new RemoteChunkOutline(location, batches));
                        }
                        return batches;
                    });
        }

        CompletableFuture<ByteBuffer> download(RemoteChunkOutline.Range range) {
            return throttled(
                    range.object(),
                    range.sizeBytes(),
                    () -> downloader.range(range.object(), range.position(), range.sizeBytes(), range::verified));
        }

        private CompletableFuture<ByteBuffer> throttled(
                RemoteObject object, int sizeBytes, Supplier<CompletableFuture<ByteBuffer>> download) {
            return logged(throttle(sizeBytes).thenCompose(now -> reportingLoss(object, download.get())));
        }

        private <T> CompletableFuture<T> reportingLoss(RemoteObject object, CompletableFuture<T> download) {
            return download.whenComplete((value, failure) -> {
                if (failure != null && isLoss(failure)) {
                    lostObjects.accept(object);
                }
            });
        }

        /** Kafka's protocol has no room for the message, so the broker's log is where an operator finds it. */
        private <T> CompletableFuture<T> logged(CompletableFuture<T> response) {
            return response.whenComplete((value, failure) -> {
                if (failure != null) {
                    loop.execute(() -> warn(partition.name(), FutureErrors.unwrap(failure)));
                }
            });
        }
    }

    /** One range of a chunk. If retention has replaced its object with a shorter copy, the copy's chunk is downloaded. */
    private record RangeOrigin(PartitionOrigin partition, RemoteChunkOutline.Range range)
            implements RemoteChunkCache.Origin {
        @Override
        public CompletableFuture<RemoteChunkCache.Location> locate(long offset) {
            return partition
                    .logged(partition.objectAt(offset))
                    .thenCompose(object -> object.equals(range.object())
                            ? CompletableFuture.completedFuture(range.location())
                            : partition.locate(offset));
        }

        @Override
        public CompletableFuture<ByteBuffer> download(RemoteChunkCache.Location location) {
            return location.object().equals(range.object()) ? partition.download(range) : partition.download(location);
        }
    }

    private void warn(String partition, Throwable failure) {
        if (loop.clock().nowMs() >= warnAtMs) {
            warnAtMs = loop.clock().nowMs() + WARN_AGAIN_MS;
            LOG.warn("{}: cannot read from remote storage: {}", partition, failure.getMessage());
        }
    }
}
