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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a tiered partition for consumers: local batches at once, and older ones after downloading them from remote
 * storage. Thread-safe.
 *
 * <p>It reads ahead by up to 64 objects, within {@code remote.storage.cache.bytes}.
 */
public final class RemoteLogReader implements FetchBatchSource {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteLogReader.class);
    private static final long TICK_MS = 250;
    private static final long WARN_AGAIN_MS = 10_000;

    /**
     * The sizes with which a reader works.
     *
     * @param moreIndexBytes the room for manifests, pages and indexes, besides an eighth of the cache
     * @param smallObjectBytes an object up to this size is downloaded with one request, together with its index
     */
    public record Sizes(long cacheBytes, long moreIndexBytes, int smallObjectBytes) {
        public Sizes(long cacheBytes, long moreIndexBytes) {
            this(cacheBytes, moreIndexBytes, RemoteChunkCache.USUAL_BYTES);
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
    private final RemoteBatchPositionCache outlines;
    private final RemoteChunkCache pieces;
    private final RemoteTimestampSearch search;

    /** A view of the same caches for random-access readers. In that view it refers to itself. */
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
        this.catalog = new RemoteIndexCache(downloader, cacheBytes / 8 + sizes.moreIndexBytes(), lostObjects);
        this.lostObjects = lostObjects;
        this.outlines = new RemoteBatchPositionCache(cacheBytes / 16);
        this.pieces = new RemoteChunkCache(cacheBytes / 16, RemoteBatchPositionCache.PIECE_BYTES, loop.clock()::nowMs);
        this.upcoming = new UpcomingEntryCache(cacheBytes / 8, loop.clock()::nowMs);
        this.chunks = new RemoteChunkCache(cacheBytes / 8 * 5, loop.clock()::nowMs);
        this.search = new RemoteTimestampSearch(downloader, catalog, loop.clock()::nowMs);
        this.scattered = new RemoteLogReader(this);
        loop.scheduleEvery(TICK_MS, () -> {
            chunks.tick();
            pieces.tick();
            upcoming.tick();
        });
    }

    private RemoteLogReader(RemoteLogReader sequential) {
        this.smallObjectBytes = sequential.smallObjectBytes;
        this.downloader = sequential.downloader;
        this.rateLimiter = sequential.rateLimiter;
        this.loop = sequential.loop;
        this.lostObjects = sequential.lostObjects;
        this.catalog = sequential.catalog;
        this.outlines = sequential.outlines;
        this.pieces = sequential.pieces;
        this.upcoming = sequential.upcoming;
        this.chunks = sequential.chunks;
        this.search = sequential.search;
        this.scattered = this;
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
        return catalog.usedBytes()
                + upcoming.usedBytes()
                + chunks.usedBytes()
                + outlines.usedBytes()
                + pieces.usedBytes();
    }

    /** Returns the part of {@link #cachedBytes} that manifests, pages and indexes take. */
    public long cachedIndexBytes() {
        return catalog.usedBytes();
    }

    @Override
    public Optional<CompletableFuture<Void>> prepare(ReplicaRuntime partition, long offset) {
        if (offset >= partition.log().logStartOffset()) {
            return Optional.empty();
        }
        RemoteOffsetRange span = partition.log().remote();
        RemoteChunkCache.Position position = positionOf(partition, offset);
        if (offset < span.startOffset()
                || offset >= span.endOffset()
                || (isScattered() && pieces.find(position).isPresent())
                || chunks.find(position).isPresent()) {
            return Optional.empty();
        }
        Optional<RemoteChunkCache.Location> piece = isScattered() ? outlines.find(position) : Optional.empty();
        CompletableFuture<Void> downloaded = piece.isPresent()
                ? pieces.request(position, new PieceOrigin(new PartitionOrigin(partition), piece.get()))
                : chunks.request(position, new PartitionOrigin(partition));
        return Optional.of(downloaded
                // If the object has expired meanwhile, the reader finds its offset out of range.
                .exceptionallyCompose(failure -> offset < partition.log().firstOffset()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failure)));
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
        Optional<RemoteChunkCache.Loaded> piece =
                isScattered() ? pieces.find(positionOf(partition, offset)) : Optional.empty();
        if (piece.isPresent()) {
            pieces.leave(positionOf(partition, offset));
            return new ReadCommittedResult(
                    slice(piece.get().batches(), offset, limit, end),
                    piece.get().aborted());
        }
        Optional<RemoteChunkCache.Loaded> chunk = chunks.find(positionOf(partition, offset));
        if (chunk.isEmpty()) {
            // The offset has left the disk since the reader prepared it.
            partition.wakeWatchers();
            return new ReadCommittedResult(new LogReadResult.Batches(List.of(), offset, 0), List.of());
        }
        return readCached(partition, chunk.get(), offset, limit, end);
    }

    /** Reads from this chunk, and continues in the cached chunks after it while it has less than one usual chunk. */
    private ReadCommittedResult readCached(
            ReplicaRuntime partition, RemoteChunkCache.Loaded first, long offset, LogReadSizeLimit limit, long end) {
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
            boolean continues = !isScattered()
                    && nextOffset == chunk.nextOffset()
                    && nextOffset < Math.min(end, remoteEnd)
                    && sizeBytes < Math.min(limit.bytesMax(), RemoteChunkCache.USUAL_BYTES)
                    && consumed.size() < RemoteChunkCache.AHEAD_MAX;
            next = continues ? chunks.find(chunk.base().at(nextOffset)) : Optional.empty();
        }
        if (!consumed.isEmpty()) {
            PartitionOrigin origin = new PartitionOrigin(partition);
            consumed.forEach(origin::passed);
            chunks.consumed(consumed, origin, remoteEnd);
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

        PartitionOrigin(ReplicaRuntime partition) {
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
            if (!isScattered()) {
                upcoming.passed(chunk.base().at(chunk.nextOffset() - 1), manifestKey);
            }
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
                        if (!isScattered()) {
                            upcoming.keep(position, span.manifestKey(), entries);
                        }
                        return entries.getFirst();
                    });
        }

        /** A small object is one chunk, and takes one request. If it is damaged, its intact chunks are read one by one. */
        private CompletableFuture<RemoteChunkCache.Location> locateIn(RemoteObject object, long offset) {
            Function<RemoteObjectIndex, RemoteChunkCache.Location> byIndex =
                    index -> new RemoteChunkCache.Location(object, index, index.chunkOf(offset));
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
            RemoteChunkCache.Position base =
                    positionOf(partition, location.chunk().baseOffset());
            CompletableFuture<ByteBuffer> download =
                    location.batches().map(CompletableFuture::completedFuture).orElseGet(() -> downloadOnly(location));
            return download.thenApply(batches -> {
                if (isScattered()) {
                    outlines.learn(base, location, batches);
                }
                return batches;
            });
        }

        CompletableFuture<ByteBuffer> downloadOnly(RemoteChunkCache.Location location) {
            return logged(throttle(location.chunk().sizeBytes())
                    .thenCompose(now ->
                            reportingLoss(location.object(), downloader.chunk(location.object(), location.chunk()))));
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

    /** One piece of a chunk. Nothing is downloaded ahead of it. */
    private record PieceOrigin(PartitionOrigin partition, RemoteChunkCache.Location piece)
            implements RemoteChunkCache.Origin {
        @Override
        public CompletableFuture<RemoteChunkCache.Location> locate(long offset) {
            return CompletableFuture.completedFuture(piece);
        }

        @Override
        public CompletableFuture<ByteBuffer> download(RemoteChunkCache.Location location) {
            return partition.downloadOnly(location);
        }
    }

    private void warn(String partition, Throwable failure) {
        if (loop.clock().nowMs() >= warnAtMs) {
            warnAtMs = loop.clock().nowMs() + WARN_AGAIN_MS;
            LOG.warn("{}: cannot read from remote storage: {}", partition, failure.getMessage());
        }
    }
}
