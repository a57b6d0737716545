package io.lograft.broker.remote.read;

import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.offset.RemoteTimestampLookup;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Finds offsets by timestamp in remote storage. The greatest timestamp is known at three levels: for the whole remote
 * log in the cluster metadata, for each object in the partition's manifest, and for each chunk of batches in the
 * object's index. So a search downloads one chunk, or none if the timestamp is later than all uploaded records. Later
 * searches in that chunk use its outline, and download one batch. Thread-safe.
 */
final class RemoteTimestampSearch implements RemoteTimestampLookup {
    /** What a search looks for. */
    private enum Goal {
        FIRST,
        GREATEST
    }

    /** The records between two offsets do not change within a leader epoch. */
    private record SearchKey(RemoteChunkCache.Position start, long localStart, Goal goal, long timeMs) {}

    private final TimestampSearchCache<SearchKey> searches = new TimestampSearchCache<>();
    private final RemoteObjectDownloader downloader;
    private final RemoteIndexCache catalog;
    private final RemoteOutlineCache outlines;
    private final RemoteTimestampEstimator estimates;

    RemoteTimestampSearch(
            RemoteObjectDownloader downloader,
            RemoteIndexCache catalog,
            RemoteOutlineCache outlines,
            LongSupplier nowMs) {
        this.outlines = outlines;
        this.downloader = downloader;
        this.catalog = catalog;
        this.estimates = new RemoteTimestampEstimator(catalog, nowMs);
    }

    @Override
    public CompletableFuture<Optional<OffsetAndTime>> firstFrom(ReplicaRuntime partition, long timestampMs) {
        return search(partition, Goal.FIRST, timestampMs);
    }

    @Override
    public CompletableFuture<Optional<OffsetAndTime>> greatestFrom(ReplicaRuntime partition, long timestampMs) {
        return search(partition, Goal.GREATEST, timestampMs);
    }

    private CompletableFuture<Optional<OffsetAndTime>> search(ReplicaRuntime partition, Goal goal, long timestampMs) {
        long localStart = partition.log().logStartOffset();
        RemoteOffsetRange span = partition.log().remote();
        if (span.firstOffset(localStart) >= localStart || span.maxTimestampMs() < timestampMs) {
            return nothing();
        }
        long start = span.startOffset();
        RemoteChunkCache.Position from =
                new RemoteChunkCache.Position(partition.id(), partition.view().leaderEpoch(), start);
        return searches.find(
                new SearchKey(from, localStart, goal, timestampMs),
                () -> catalog.manifest(partition.id(), span)
                        .thenApply(manifest -> new Scope(manifest, from, localStart))
                        .thenCompose(
                                scope -> goal == Goal.FIRST ? scope.first(timestampMs) : scope.greatest(timestampMs)));
    }

    private static CompletableFuture<Optional<OffsetAndTime>> nothing() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** The first finding among the candidates, each searched only if those before it have none. */
    private static <T> CompletableFuture<Optional<OffsetAndTime>> firstAmong(
            Stream<T> candidates, Function<T, CompletableFuture<Optional<OffsetAndTime>>> search) {
        CompletableFuture<Optional<OffsetAndTime>> result = nothing();
        for (T candidate : candidates.toList()) {
            result = result.thenCompose(
                    found -> found.isPresent() ? CompletableFuture.completedFuture(found) : search.apply(candidate));
        }
        return result;
    }

    /** The objects with records from the partition's start to below its local start. */
    private final class Scope {
        private final RemoteManifest manifest;
        private final RemoteChunkCache.Position from;
        private final long start;
        private final long localStart;

        Scope(RemoteManifest manifest, RemoteChunkCache.Position from, long localStart) {
            this.manifest = manifest;
            this.from = from;
            this.start = from.offset();
            this.localStart = localStart;
        }

        private Stream<RemoteObject> within(List<RemoteObject> entries) {
            return entries.stream().filter(entry -> entry.nextOffset() > start && entry.baseOffset() < localStart);
        }

        private Stream<RemoteObjectIndex.Chunk> within(RemoteObjectIndex index) {
            return index.chunks().stream().filter(chunk -> chunk.nextOffset() > start);
        }

        CompletableFuture<Optional<OffsetAndTime>> first(long timestampMs) {
            return firstUnder(manifest.entries(), timestampMs);
        }

        private CompletableFuture<Optional<OffsetAndTime>> firstUnder(List<RemoteObject> entries, long timestampMs) {
            return firstAmong(
                    within(entries).filter(entry -> entry.maxTimestampMs() >= timestampMs),
                    entry -> entry.isPage()
                            ? catalog.objects(entry).thenCompose(ofPage -> firstUnder(ofPage, timestampMs))
                            : firstIn(entry, timestampMs));
        }

        private CompletableFuture<Optional<OffsetAndTime>> firstIn(RemoteObject object, long timestampMs) {
            return catalog.index(object)
                    .thenCompose(index -> firstAmong(
                            within(index).filter(chunk -> chunk.maxTimestampMs() >= timestampMs),
                            chunk -> firstIn(
                                    new RemoteChunkCache.Location(
                                            object, index, index.chunkOf(chunk.baseOffset()), Optional.empty()),
                                    timestampMs)));
        }

        private CompletableFuture<Optional<OffsetAndTime>> firstIn(
                RemoteChunkCache.Location location, long timestampMs) {
            RemoteObject object = location.object();
            RemoteObjectIndex.Chunk chunk = location.chunk();
            Function<ByteBuffer, CompletableFuture<Optional<OffsetAndTime>>> search =
                    batches -> firstAndGreatest(object, batches, timestampMs)
                            .thenApply(records -> records.stream().findFirst());
            Optional<RemoteChunkOutline> outline = outlines.find(from.at(chunk.baseOffset()))
                    .filter(known -> known.object().equals(object) && known.nextOffset() >= chunk.nextOffset());
            if (outline.isEmpty()) {
                return downloader.chunk(object, chunk).thenCompose(batches -> {
                    outlines.keep(from, new RemoteChunkOutline(location, batches));
                    return search.apply(batches);
                });
            }
            return firstAmong(
                    outline.get().batchesReaching(timestampMs).filter(range -> range.nextOffset() > start),
                    range -> downloader
                            .range(object, range.position(), range.sizeBytes(), range::verified)
                            .thenCompose(search));
        }

        CompletableFuture<Optional<OffsetAndTime>> greatest(long fromMs) {
            return greatestUnder(manifest.entries())
                    .thenCompose(greatestMs -> greatestMs < fromMs ? nothing() : first(greatestMs));
        }

        /** Only the first chunk may have its greatest timestamp in a deleted record, so only that one is downloaded. */
        private CompletableFuture<Long> greatestUnder(List<RemoteObject> entries) {
            RemoteObject first = within(entries).findFirst().orElseThrow();
            long laterMs = within(entries)
                    .skip(1)
                    .mapToLong(RemoteObject::maxTimestampMs)
                    .max()
                    .orElse(-1);
            if (first.isPage()) {
                return catalog.objects(first)
                        .thenCompose(this::greatestUnder)
                        .thenApply(firstMs -> Math.max(firstMs, laterMs));
            }
            return first.baseOffset() >= start || first.maxTimestampMs() <= laterMs
                    ? CompletableFuture.completedFuture(Math.max(laterMs, first.maxTimestampMs()))
                    : greatestIn(first).thenApply(firstMs -> Math.max(firstMs, laterMs));
        }

        private CompletableFuture<Long> greatestIn(RemoteObject object) {
            return catalog.index(object).thenCompose(index -> {
                long laterMs = within(index)
                        .skip(1)
                        .mapToLong(RemoteObjectIndex.Chunk::maxTimestampMs)
                        .max()
                        .orElse(-1);
                return downloader
                        .chunk(object, index.chunks().get(index.chunkOf(start)))
                        .thenCompose(batches -> firstAndGreatest(object, batches, laterMs))
                        .thenApply(records ->
                                records.isEmpty() ? laterMs : records.getLast().timestampMs());
            });
        }

        /**
         * Searches batches for records at or after both the start offset and {@code timestampMs}. Returns the first
         * match and, if it is another record, the match with the greatest timestamp.
         */
        private CompletableFuture<List<OffsetAndTime>> firstAndGreatest(
                RemoteObject object, ByteBuffer batches, long timestampMs) {
            List<OffsetAndTime> found = new ArrayList<>();
            for (BatchReader reader = BatchReader.over(batches); reader.advance(); ) {
                if (reader.batch().header().maxTimestampMs() < timestampMs) {
                    continue;
                }
                Optional<BatchFault> fault = reader.batch().outline((offset, recordMs, hasKey) -> {
                    if (offset >= start
                            && (found.isEmpty()
                                    ? recordMs >= timestampMs
                                    : recordMs > found.getLast().timestampMs())) {
                        found.subList(Math.min(1, found.size()), found.size()).clear();
                        found.add(new OffsetAndTime(offset, recordMs));
                    }
                    return true;
                });
                if (fault.isPresent()) {
                    return CompletableFuture.failedFuture(ObjectStoreException.damaged(
                            object.key(), fault.get().message()));
                }
            }
            return CompletableFuture.completedFuture(found);
        }
    }

    @Override
    public long estimateMs(ReplicaRuntime partition, long offset) {
        return estimates.timestampMs(partition.id(), partition.log().remote(), offset);
    }
}
