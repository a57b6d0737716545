package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.mirror.MirrorLocalLogTail;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.OffsetPreservingAppender;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.record.BatchReader;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Reads and appends to the local replica of a mirrored partition while this broker leads it. Callable from any thread;
 * reads may block.
 */
record MirrorLocalLog(ReplicaRuntime replica, ReplicaReadBounds view) {
    private static final long COMMIT_MS_MAX = 30_000;
    private static final long DOWNLOAD_MS_MAX = 30_000;
    private static final int READ_BYTES = 1 << 20;

    /** Returns true if the topic is compacted, which is inferred from its requiring keys in produced records. */
    boolean isCompacted() {
        return replica.produceCheck().rules().areKeysNeeded();
    }

    long startOffset() {
        return Math.min(view.logStartOffset(), view.highWatermark());
    }

    boolean isAllCommitted() {
        return view.highWatermark() == replica.log().logEndOffset();
    }

    /**
     * Throws {@link RequestFailedException} if the log cannot be read now. It looks only at the local part, because
     * remote storage would hold up the copies of all other partitions.
     */
    MirrorLocalLogTail tail() {
        return MirrorLocalLogTail.find(
                Math.min(replica.log().logStartOffset(), view.highWatermark()),
                view.highWatermark(),
                offset -> read(FetchBatchSource.LOCAL, offset, 1).getFirst());
    }

    /** The batches that hold the committed offsets from the first to below the second; throws as {@link #tail}. */
    List<RecordBatch> batches(FetchBatchSource source, long fromOffset, long toOffset) {
        List<RecordBatch> batches = new ArrayList<>();
        for (long offset = fromOffset;
                offset < toOffset;
                offset = batches.getLast().nextOffset()) {
            awaitDownload(source, offset);
            batches.addAll(read(source, offset, READ_BYTES));
        }
        return batches;
    }

    private void awaitDownload(FetchBatchSource source, long offset) {
        try {
            // The copy takes the time limit, as other readers may wait for the same download.
            for (var download = source.prepare(replica, offset, READ_BYTES);
                    download.isPresent();
                    download = source.prepare(replica, offset, READ_BYTES)) {
                download.get()
                        .copy()
                        .orTimeout(DOWNLOAD_MS_MAX, TimeUnit.MILLISECONDS)
                        .join();
            }
        } catch (CompletionException failed) {
            String why = FutureErrors.unwrap(failed) instanceof TimeoutException
                    ? "remote storage does not answer"
                    : FutureErrors.unwrap(failed).getMessage();
            throw new RequestFailedException(ErrorCode.REMOTE_STORAGE_UNAVAILABLE, replica.name() + ": " + why);
        }
    }

    private List<RecordBatch> read(FetchBatchSource source, long offset, int bytesMax) {
        List<RecordBatch> batches = new ArrayList<>();
        LogReadSizeLimit limit = new LogReadSizeLimit(bytesMax, Integer.MAX_VALUE);
        try {
            if (source.read(replica, offset, limit, view.highWatermark(), SegmentReadCache.unshared())
                    instanceof LogReadResult.Batches read) {
                for (ByteBuffer slice : read.slices()) {
                    for (BatchReader reader = BatchReader.over(slice); reader.advance(); ) {
                        batches.add(reader.batch());
                    }
                }
            }
        } catch (IOException failed) {
            replica.readFailed(failed);
            throw new RequestFailedException(
                    ErrorCode.STORAGE_ERROR, replica.name() + " cannot be read: " + failed.getMessage());
        }
        if (batches.isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.OFFSET_NOT_AVAILABLE, "offset " + offset + " of " + replica.name() + " was just deleted");
        }
        return batches;
    }

    /** The leader epoch fences an append that was decided under an earlier leadership. */
    void append(List<RecordBatch> batches, int leaderEpoch, Consumer<OffsetPreservingAppender.Outcome> reply) {
        OffsetPreservingAppender.appendChecked(
                replica, batches, new OffsetPreservingAppender.Options(leaderEpoch, COMMIT_MS_MAX), reply);
    }

    void advanceStart(long offset) {
        replica.advanceStart(offset);
    }
}
