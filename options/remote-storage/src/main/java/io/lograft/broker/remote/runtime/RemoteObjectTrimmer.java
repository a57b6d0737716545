package io.lograft.broker.remote.runtime;

import static io.lograft.broker.concurrent.Task.await;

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

/** Downloads a remote object chunk by chunk, to find its expired records or to copy it without them. For tasks. */
record RemoteObjectTrimmer(RemoteObjectDownloader downloads, RemoteObject object) {
    /** Returns the offset after the object's expired batches, or 0 if its first record is not overdue. */
    long findOverdue(OverdueRecordSearch.Rules rules) {
        OverdueRecordSearch search = new OverdueRecordSearch(rules);
        for (RemoteObjectIndex.Chunk chunk : await(downloads.index(object)).chunks()) {
            for (BatchReader reader = BatchReader.over(await(downloads.chunk(object, chunk))); reader.advance(); ) {
                if (!search.accept(reader.batch().header(), object.uploadedMs())) {
                    return search.expiredBelow();
                }
            }
        }
        // Markers and empty batches at the end must not hide the next object from the search.
        return rules.hasExpired(object.maxTimestampMs(), object.uploadedMs())
                ? object.nextOffset()
                : search.expiredBelow();
    }

    /** Builds an object of the batches from an offset on. It keeps this one's producers, aborts and upload time. */
    RemoteObjectBuilder.Finished copyFrom(long offset, String key) {
        RemoteObjectBuilder copy = new RemoteObjectBuilder(offset, List.of(), AppendTimes.NONE, object.uploadedMs());
        RemoteObjectIndex index = await(downloads.index(object));
        List<AbortedTransaction> aborted = index.abortedIn(offset, object.nextOffset());
        for (RemoteObjectIndex.Chunk chunk :
                index.chunks().subList(index.chunkOf(offset), index.chunks().size())) {
            copy.add(List.of(batchesFrom(offset, await(downloads.chunk(object, chunk)))), aborted);
        }
        return copy.buildWithProducers(key, await(downloads.producers(object)));
    }

    /** Returns the batches that end above an offset, of which there must be one. */
    static ByteBuffer batchesFrom(long offset, ByteBuffer batches) {
        int position = 0;
        while (BatchHeader.read(batches, position).nextOffset() <= offset) {
            position += BatchHeader.read(batches, position).sizeBytes();
        }
        return batches.slice(position, batches.limit() - position);
    }
}
