package io.lograft.broker.remote.runtime;

import io.lograft.broker.log.DamagedRangeException;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.remote.format.RemoteObjectBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Reads batches from a local log into the next object to be uploaded to remote storage. Callable from any thread; may
 * block on the disk.
 */
final class RemoteUploadBatchReader {
    /** A reader downloads so much at a time, which is also what clients ask of a partition by default. */
    private static final int CHUNK_BYTES = 1 << 20;

    private RemoteUploadBatchReader() {}

    /** Adds batches below an offset until the object has about this many bytes. Adds nothing if the log has none. */
    static void fill(RemoteObjectBuilder draft, PartitionLog log, long endOffset, int objectBytes) throws IOException {
        LogReadSizeLimit limit = new LogReadSizeLimit(Math.min(CHUNK_BYTES, objectBytes), Integer.MAX_VALUE);
        while (draft.sizeBytes() < objectBytes && draft.nextOffset() < endOffset) {
            long from = Math.max(draft.nextOffset(), log.logStartOffset());
            ReadCommittedResult read;
            try {
                read = log.readCommitted(from, limit, endOffset, SegmentReadCache.unshared());
            } catch (DamagedRangeException damaged) {
                if (draft.sizeBytes() == 0) {
                    throw damaged;
                }
                // The records before the range are uploaded. The next object meets the range again.
                return;
            }
            if (!(read.read() instanceof LogReadResult.Batches batches) || batches.sizeBytes() == 0) {
                return;
            }
            ByteBuffer bytes = batches.slices().getFirst();
            BatchHeader first = BatchHeader.read(bytes, bytes.position());
            // The log has lost its oldest segments. An empty batch takes their place, so that older objects stay.
            while (draft.nextOffset() < first.baseOffset()) {
                long last = Math.min(first.baseOffset(), draft.nextOffset() + Integer.MAX_VALUE) - 1;
                draft.add(List.of(BatchRewriter.filler(draft.nextOffset(), last, first.leaderEpoch())), List.of());
            }
            draft.add(batches.slices(), read.aborted());
        }
    }
}
