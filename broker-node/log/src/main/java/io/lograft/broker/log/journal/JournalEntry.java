package io.lograft.broker.log.journal;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.nio.ByteBuffer;

/**
 * The header of an entry in a log directory's write-ahead journal. The entry holds consecutive batches of one segment,
 * whose bytes follow this header.
 *
 * @param mark the number of the {@link JournaledSegmentMark}, the marker file that identifies the segment
 * @param position where the batches begin in the segment's file
 * @param nextOffset the offset after the last batch
 */
public record JournalEntry(PartitionId partition, long mark, int position, int sizeBytes, long nextOffset) {
    static final int HEADER_BYTES = 44;

    static JournalEntry read(ByteBuffer block) {
        TopicId topic = new TopicId(block.getLong(), block.getLong());
        PartitionId partition = new PartitionId(topic, block.getInt() & Integer.MAX_VALUE);
        return new JournalEntry(partition, block.getLong(), block.getInt(), block.getInt(), block.getLong());
    }

    void write(ByteBuffer block) {
        block.putLong(partition.topic().high()).putLong(partition.topic().low()).putInt(partition.partition());
        block.putLong(mark).putInt(position).putInt(sizeBytes).putLong(nextOffset);
    }

    /** The room that it takes in a block. */
    public int storedBytes() {
        return HEADER_BYTES + sizeBytes;
    }
}
