package io.lograft.broker.remote.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Many readers of a store whose every answer takes a second. */
final class RemoteChunkCacheTest {
    private static final int CHUNK_BYTES = RemoteChunkCache.USUAL_BYTES;
    private static final long CACHE_BYTES = 16L * CHUNK_BYTES;
    private static final ByteBuffer BYTES = ByteBuffer.allocate(CHUNK_BYTES);

    private long nowMs;
    private int downloads;
    private final Queue<CompletableFuture<ByteBuffer>> running = new ArrayDeque<>();
    private final RemoteChunkCache cache = new RemoteChunkCache(CACHE_BYTES, () -> nowMs);

    /** Each chunk has one offset. */
    private final RemoteChunkCache.Origin origin = new RemoteChunkCache.Origin() {
        @Override
        public CompletableFuture<RemoteChunkCache.Location> locate(long offset) {
            List<RemoteObjectIndex.Chunk> chunks = LongStream.range(offset, offset + 10)
                    .mapToObj(base -> new RemoteObjectIndex.Chunk(base, base + 1, 0, CHUNK_BYTES, 0, 0))
                    .toList();
            return CompletableFuture.completedFuture(
                    new RemoteChunkCache.Location(null, new RemoteObjectIndex(chunks, List.of()), 0, Optional.empty()));
        }

        @Override
        public CompletableFuture<ByteBuffer> download(RemoteChunkCache.Location location) {
            downloads++;
            CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
            running.add(answer);
            return answer;
        }
    };

    private static RemoteChunkCache.Position spot(int partition, long offset) {
        return new RemoteChunkCache.Position(new PartitionId(new TopicId(1, 1), partition), 0, offset);
    }

    /** Returns how many chunks each reader has read. */
    private long[] read(int readers, int seconds) {
        long[] next = new long[readers];
        for (int second = 0; second < seconds; second++) {
            for (int reader = 0; reader < readers; reader++) {
                for (var chunk = cache.find(spot(reader, next[reader]));
                        chunk.isPresent();
                        chunk = cache.find(spot(reader, ++next[reader]))) {
                    cache.consumed(List.of(chunk.get()), origin, Long.MAX_VALUE);
                }
                cache.request(spot(reader, next[reader]), origin);
            }
            assertThat(cache.usedBytes()).isLessThanOrEqualTo(CACHE_BYTES);
            passASecond();
        }
        return next;
    }

    private void passASecond() {
        nowMs += 1_000;
        cache.tick();
        for (int count = running.size(); count > 0; count--) {
            running.remove().complete(BYTES);
        }
    }

    @Test
    void allPartitionsOfAFetchOverAThousandAdvanceAndWasteNoDownload() {
        long[] read = read(1_000, 70);

        assertThat(LongStream.of(read).min().orElseThrow()).isPositive();
        assertThat((long) downloads).isLessThanOrEqualTo(LongStream.of(read).sum() + 16);
    }

    @Test
    void aSingleReaderIsServedAheadAndWastesAtMostAThird() {
        long read = read(1, 15)[0];

        assertThat(read).isGreaterThan(40);
        assertThat((long) downloads).isLessThanOrEqualTo(read * 3 / 2);
    }

    @Test
    void readersThatLeaveGiveUpTheirRoomAndTheirTurns() {
        read(1_000, 1);
        for (long ms = 0; ms <= RemoteChunkCache.HOLD_MS; ms += 1_000) {
            passASecond();
        }
        assertThat(downloads).isEqualTo(16);

        CompletableFuture<Void> next = cache.request(spot(2_000, 0), origin);
        passASecond();

        assertThat(next).isCompleted();
        assertThat(cache.find(spot(2_000, 0))).isPresent();
    }

    @Test
    void aSecondReaderDoesNotChangeWhatARunningRequestDownloads() {
        CompletableFuture<Void> manifest = new CompletableFuture<>();
        cache.request(spot(0, 0), new RangeOrigin(2, manifest));
        cache.request(spot(0, 0), new RangeOrigin(1, manifest));

        manifest.complete(null);

        RemoteChunkCache.Loaded range = cache.find(spot(0, 0)).orElseThrow();
        assertThat(range.nextOffset()).isEqualTo(2);
        assertThat(range.batches().limit()).isEqualTo(2);
    }

    /** Knows by itself which offsets it downloads, as the origin of a part of a chunk does. Each offset is one byte. */
    private record RangeOrigin(int count, CompletableFuture<Void> manifest) implements RemoteChunkCache.Origin {
        @Override
        public CompletableFuture<RemoteChunkCache.Location> locate(long offset) {
            RemoteObjectIndex.Chunk range = new RemoteObjectIndex.Chunk(offset, offset + count, 0, count, 0, 0);
            return manifest.thenApply(known -> new RemoteChunkCache.Location(
                    null, new RemoteObjectIndex(List.of(range), List.of()), 0, Optional.empty()));
        }

        @Override
        public CompletableFuture<ByteBuffer> download(RemoteChunkCache.Location location) {
            return CompletableFuture.completedFuture(ByteBuffer.allocate(count));
        }
    }

    @Test
    void retriesAfterAFailureSendOneRequestASecond() {
        cache.request(spot(0, 0), origin);
        running.remove().completeExceptionally(ObjectStoreException.missing("a.log"));

        assertThat(cache.request(spot(0, 0), origin)).isCompletedExceptionally();
        assertThat(downloads).isEqualTo(1);
        passASecond();
        assertThat(cache.request(spot(0, 0), origin)).isNotDone();
        assertThat(downloads).isEqualTo(2);
    }

    @Test
    void readersOfSingleRecordsDoNotKeepTheRoomFromOthers() {
        for (int reader = 0; reader < 17; reader++) {
            cache.request(spot(reader, 0), origin);
        }
        running.remove().complete(BYTES);
        assertThat(downloads).isEqualTo(16);

        cache.leave(spot(0, 0));

        assertThat(downloads).isEqualTo(17);
    }

    private void load(long offset, long base, long end) {
        RemoteObjectIndex index =
                new RemoteObjectIndex(List.of(new RemoteObjectIndex.Chunk(base, end, 0, CHUNK_BYTES, 0, 0)), List.of());
        cache.request(spot(0, offset), new RemoteChunkCache.Origin() {
            @Override
            public CompletableFuture<RemoteChunkCache.Location> locate(long wanted) {
                return CompletableFuture.completedFuture(
                        new RemoteChunkCache.Location(null, index, 0, Optional.empty()));
            }

            @Override
            public CompletableFuture<ByteBuffer> download(RemoteChunkCache.Location location) {
                return CompletableFuture.completedFuture(BYTES);
            }
        });
    }

    @Test
    void aRepairedObjectReplacesThePartsThatWereReadWhileItWasDamaged() {
        load(0, 0, 10);
        load(10, 10, 20);
        cache.leave(spot(0, 10));

        load(20, 0, 30);

        assertThat(cache.find(spot(0, 20))).isPresent();
        assertThat(cache.usedBytes()).isEqualTo(CHUNK_BYTES);
        assertThat(read(20, 5)[19]).isPositive();
    }
}
