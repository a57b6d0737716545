package io.lograft.broker.log.damage;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What another copy of a partition has at an offset that is damaged here.
 *
 * @param batches consecutive whole batches, the first of which holds that offset; empty if the copy lacks it
 * @param nextOffset the offset after the batches. Without batches, it is the next offset that the copy may have, or
 *     Long.MAX_VALUE
 * @param compaction how far the copy is compacted; empty if that is unknown
 */
public record RepairBatches(ByteBuffer batches, long nextOffset, Optional<CompactionCheckpoint> compaction) {
    /** Returns the answer of a copy that has nothing before {@code nextOffset}. */
    public static RepairBatches noneBefore(long nextOffset) {
        return new RepairBatches(ByteBuffer.allocate(0), nextOffset, Optional.empty());
    }

    public boolean isEmpty() {
        return !batches.hasRemaining();
    }

    /** Returns the leading batches that pass a test. If the first one fails, the copy lacks its offsets. They must be verified. */
    public RepairBatches takeWhile(Predicate<BatchHeader> test) {
        for (int at = batches.position(); at < batches.limit(); ) {
            BatchHeader batch = BatchHeader.read(batches, at);
            if (!test.test(batch)) {
                return at == batches.position()
                        ? noneBefore(batch.nextOffset())
                        : new RepairBatches(batches.duplicate().limit(at), batch.baseOffset(), compaction);
            }
            at += batch.sizeBytes();
        }
        return this;
    }
}
