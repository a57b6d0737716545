package io.lograft.broker.remote.read;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.CommittedRead;
import io.lograft.broker.log.LogRead;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.ReadLimit;
import io.lograft.broker.log.cache.ReadCache;
import io.lograft.broker.log.state.RemoteSpan;
import io.lograft.broker.remote.format.Downloads;
import io.lograft.broker.remote.store.BytePace;
import io.lograft.broker.remote.store.StoreCalls;
import io.lograft.broker.remote.store.StoreException;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.service.offset.RemoteTimes;
import io.lograft.broker.service.read.ReadSource;
import io.lograft.model.FutureErrors;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a tiered partition for consumers: local batches at once, and older ones after downloading them from remote
 * storage. Thread-safe.
 */
public final class RemoteReads implements ReadSource {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteReads.class);
    private static final long TICK_MS = 250;
    private static final long WARN_AGAIN_MS = 10_000;

    private final Downloads downloads;
    private final BytePace pace;
    private final EventLoop loop;
    private final ObjectCatalog catalog;
    private final ChunkCache chunks;
    private final ChunkOutlines outlines;
    private final ChunkCache pieces;
    private final RemoteSearch search;

    /** A view of the same caches for random-access readers. In that view it refers to itself. */
    private final RemoteReads scattered;

    /** Owned by the loop. */
    private long warnAtMs = Long.MIN_VALUE;

    /** Creates a reader. The rate limiter throttles downloads of records. The loop runs timers, and logs failures. */
    public RemoteReads(StoreCalls store, long cacheBytes, BytePace pace, EventLoop loop) {
        this.downloads = new Downloads(store);
        this.pace = pace;
        this.loop = loop;
        this.catalog = new ObjectCatalog(downloads, cacheBytes / 8);
        this.outlines = new ChunkOutlines(cacheBytes / 16);
        this.pieces = new ChunkCache(cacheBytes / 16, ChunkOutlines.PIECE_BYTES, loop.clock()::nowMs);
        this.chunks = new ChunkCache(cacheBytes - cacheBytes / 4, loop.clock()::nowMs);
        this.search = new RemoteSearch(downloads, catalog, loop.clock()::nowMs);
        this.scattered = new RemoteReads(this);
        loop.scheduleEvery(TICK_MS, () -> {
            chunks.tick();
            pieces.tick();
        });
    }

    private RemoteReads(RemoteReads sequential) {
        this.downloads = sequential.downloads;
        this.pace = sequential.pace;
        this.loop = sequential.loop;
        this.catalog = sequential.catalog;
        this.outlines = sequential.outlines;
        this.pieces = sequential.pieces;
        this.chunks = sequential.chunks;
        this.search = sequential.search;
        this.scattered = this;
    }

    @Override
    public ReadSource scattered() {
        return scattered;
    }

    private boolean isScattered() {
        return equals(scattered);
    }

    public RemoteTimes times() {
        return search;
    }

    public long cachedBytes() {
        return catalog.usedBytes() + chunks.usedBytes() + outlines.usedBytes() + pieces.usedBytes();
    }

    @Override
    public Optional<CompletableFuture<Void>> prepare(PartitionRuntime partition, long offset) {
        if (offset >= partition.log().logStartOffset()) {
            return Optional.empty();
        }
        RemoteSpan span = partition.log().remote();
        ChunkCache.Spot spot = spot(partition, offset);
        if (offset < span.startOffset()
                || offset >= span.endOffset()
                || (isScattered() && pieces.find(spot).isPresent())
                || chunks.find(spot).isPresent()) {
            return Optional.empty();
        }
        Optional<ChunkCache.Location> piece = isScattered() ? outlines.find(spot) : Optional.empty();
        CompletableFuture<Void> downloaded = piece.isPresent()
                ? pieces.request(spot, new PieceOrigin(new PartitionOrigin(partition), piece.get()))
                : chunks.request(spot, new PartitionOrigin(partition));
        return Optional.of(downloaded
                // If the object has expired meanwhile, the reader finds its offset out of range.
                .exceptionallyCompose(failure -> offset < partition.log().firstOffset()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failure)));
    }

    @Override
    public LogRead read(
            PartitionRuntime partition, long offset, ReadLimit limit, long endOffsetExclusive, ReadCache.Loan memory)
            throws IOException {
        LogRead local = partition.log().read(offset, limit, endOffsetExclusive, memory);
        return isLocal(partition, offset, local)
                ? local
                : readOlder(partition, offset, limit, endOffsetExclusive).read();
    }

    @Override
    public CommittedRead readCommitted(
            PartitionRuntime partition, long offset, ReadLimit limit, long endOffsetExclusive, ReadCache.Loan memory)
            throws IOException {
        CommittedRead local = partition.log().readCommitted(offset, limit, endOffsetExclusive, memory);
        return isLocal(partition, offset, local.read())
                ? local
                : readOlder(partition, offset, limit, endOffsetExclusive);
    }

    @Override
    public boolean isLoss(Throwable failure) {
        return StoreException.isLoss(failure);
    }

    @Override
    public void leave(PartitionRuntime partition, long offset) {
        if (offset < partition.log().logStartOffset()) {
            chunks.leave(spot(partition, offset));
        }
    }

    /** The local start follows a committed start only after a moment. */
    private static boolean isLocal(PartitionRuntime partition, long offset, LogRead read) {
        return read instanceof LogRead.OutOfRange outside
                ? offset >= outside.logStartOffset()
                : offset >= partition.log().remote().startOffset();
    }

    private CommittedRead readOlder(PartitionRuntime partition, long offset, ReadLimit limit, long end) {
        PartitionLog log = partition.log();
        long localStart = log.logStartOffset();
        RemoteSpan span = log.remote();
        if (offset < span.firstOffset(localStart)) {
            return new CommittedRead(
                    new LogRead.OutOfRange(span.firstOffset(localStart), log.logEndOffset()), List.of());
        }
        if (offset >= span.endOffset() && offset < localStart) {
            // The log has lost records before they were uploaded.
            long next = Math.min(localStart, offset + Integer.MAX_VALUE);
            ByteBuffer filler = BatchRewriter.filler(offset, next - 1, Math.max(0, span.epochAt(offset)));
            return new CommittedRead(new LogRead.Batches(List.of(filler), next, filler.remaining()), List.of());
        }
        Optional<ChunkCache.Loaded> piece = isScattered() ? pieces.find(spot(partition, offset)) : Optional.empty();
        if (piece.isPresent()) {
            pieces.leave(spot(partition, offset));
            return new CommittedRead(
                    slice(piece.get().batches(), offset, limit, end),
                    piece.get().aborted());
        }
        Optional<ChunkCache.Loaded> chunk = chunks.find(spot(partition, offset));
        if (chunk.isEmpty()) {
            // The offset has left the disk since the reader prepared it.
            partition.wakeWatchers();
            return new CommittedRead(new LogRead.Batches(List.of(), offset, 0), List.of());
        }
        LogRead.Batches batches = slice(chunk.get().batches(), offset, limit, end);
        if (batches.nextOffset() == chunk.get().nextOffset() || batches.nextOffset() >= localStart) {
            chunks.consumed(chunk.get(), new PartitionOrigin(partition), Math.min(localStart, span.endOffset()));
        }
        return new CommittedRead(batches, chunk.get().aborted());
    }

    /** Whole batches from the one that holds the offset, by the rules of a local read. */
    private static LogRead.Batches slice(ByteBuffer chunk, long offset, ReadLimit limit, long end) {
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
        return new LogRead.Batches(to == from ? List.of() : List.of(chunk.slice(from, to - from)), next, to - from);
    }

    private static ChunkCache.Spot spot(PartitionRuntime partition, long offset) {
        return new ChunkCache.Spot(partition.id(), partition.view().leaderEpoch(), offset);
    }

    /** Completes when the quota lets a download begin. It keeps its room in the cache meanwhile, which bounds the wait. */
    private CompletableFuture<Void> turnOf(int sizeBytes) {
        long delayMs = pace.book(sizeBytes, loop.clock().nowMs());
        if (delayMs == 0) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> turn = new CompletableFuture<>();
        loop.schedule(delayMs, () -> turn.complete(null));
        return turn;
    }

    private final class PartitionOrigin implements ChunkCache.Origin {
        private final PartitionRuntime partition;

        PartitionOrigin(PartitionRuntime partition) {
            this.partition = partition;
        }

        @Override
        public CompletableFuture<ChunkCache.Location> locate(long offset) {
            return logged(catalog.locate(partition.id(), partition.log().remote(), offset));
        }

        @Override
        public CompletableFuture<ByteBuffer> download(ChunkCache.Location location) {
            ChunkCache.Spot base = spot(partition, location.chunk().baseOffset());
            return downloadOnly(location).thenApply(batches -> {
                if (isScattered()) {
                    outlines.learn(base, location, batches);
                }
                return batches;
            });
        }

        CompletableFuture<ByteBuffer> downloadOnly(ChunkCache.Location location) {
            return logged(turnOf(location.chunk().sizeBytes())
                    .thenCompose(now -> downloads.chunk(location.object(), location.chunk())));
        }

        /** Kafka's protocol has no room for the message, so the broker's log is where an operator finds it. */
        private <T> CompletableFuture<T> logged(CompletableFuture<T> answer) {
            return answer.whenComplete((value, failure) -> {
                if (failure != null) {
                    loop.execute(() -> warn(partition.name(), FutureErrors.unwrap(failure)));
                }
            });
        }
    }

    /** One piece of a chunk. Nothing is downloaded ahead of it. */
    private record PieceOrigin(PartitionOrigin partition, ChunkCache.Location piece) implements ChunkCache.Origin {
        @Override
        public CompletableFuture<ChunkCache.Location> locate(long offset) {
            return CompletableFuture.completedFuture(piece);
        }

        @Override
        public CompletableFuture<ByteBuffer> download(ChunkCache.Location location) {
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
