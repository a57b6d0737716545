package io.lograft.broker.remote.runtime;

import io.lograft.broker.log.retention.OverdueRecordSearch;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectBuilder;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchReader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Downloads a remote object chunk by chunk, to find its expired records or to copy it without them. Thread-safe. */
record RemoteObjectTrimmer(RemoteObjectDownloader downloads, RemoteObject object) {
    /** Returns the offset after the object's expired batches, or 0 if its first record is not overdue. */
    CompletableFuture<Long> findOverdue(OverdueRecordSearch.Rules rules) {
        OverdueRecordSearch search = new OverdueRecordSearch(rules);
        return downloads
                .index(object)
                .thenCompose(index -> readWhile(index.chunks(), batches -> {
                    for (BatchReader reader = BatchReader.over(batches); reader.advance(); ) {
                        if (!search.accept(reader.batch().header(), object.uploadedMs())) {
                            return false;
                        }
                    }
                    return true;
                }))
                // Markers and empty batches at the end must not hide the next object from the search.
                .thenApply(isAllRead -> isAllRead && rules.hasExpired(object.maxTimestampMs(), object.uploadedMs())
                        ? object.nextOffset()
                        : search.expiredBelow());
    }

    /** Builds an object of the batches from an offset on. It keeps this one's producers, aborts and upload time. */
    CompletableFuture<RemoteObjectBuilder.Finished> copyFrom(long offset, String key) {
        RemoteObjectBuilder copy = new RemoteObjectBuilder(offset, List.of(), AppendTimes.NONE, object.uploadedMs());
        return downloads
                .index(object)
                .thenCompose(index -> {
                    List<AbortedTransaction> aborted = index.abortedIn(offset, object.nextOffset());
                    return readWhile(
                            index.chunks()
                                    .subList(
                                            index.chunkOf(offset),
                                            index.chunks().size()),
                            batches -> {
                                copy.add(List.of(batchesFrom(offset, batches)), aborted);
                                return true;
                            });
                })
                .thenCompose(copied -> downloads.producers(object))
                .thenApply(producers -> copy.buildWithProducers(key, producers));
    }

    /** Returns the batches that end above an offset, of which there must be one. */
    static ByteBuffer batchesFrom(long offset, ByteBuffer batches) {
        int position = 0;
        while (BatchHeader.read(batches, position).nextOffset() <= offset) {
            position += BatchHeader.read(batches, position).sizeBytes();
        }
        return batches.slice(position, batches.limit() - position);
    }

    /** Passes each chunk to the reader until that returns false. The result is true if it never did. */
    private CompletableFuture<Boolean> readWhile(List<RemoteObjectIndex.Chunk> chunks, Predicate<ByteBuffer> reader) {
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
        for (RemoteObjectIndex.Chunk chunk : chunks) {
            done = done.thenCompose(continues -> continues
                    ? downloads.chunk(object, chunk).thenApply(reader::test)
                    : CompletableFuture.completedFuture(false));
        }
        return done;
    }
}
