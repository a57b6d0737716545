package io.lograft.record;

import io.lograft.record.codec.Decompressed;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A zero-copy view of one record batch in Kafka's format version 2. Its mutators write to the underlying buffer, and
 * throw ReadOnlyBufferException if that is read-only. Not thread-safe while a thread writes.
 */
public final class RecordBatch {
    /** No topic takes a larger batch, because one must fit into a message of 16 MiB between brokers. */
    public static final int SIZE_BYTES_LIMIT = (16 << 20) - (4 << 10);

    private final ByteBuffer buffer;
    /** Null until it is asked for, and after each write through this view. */
    private BatchHeader header;

    /** Null unless this view was made by {@link #decompressedOnce}. */
    private final Decompressed plain;

    private RecordBatch(ByteBuffer buffer, Decompressed plain) {
        this.buffer = buffer;
        this.plain = plain;
    }

    /**
     * Returns a view of the batch at {@code position}, with the size from its length field. The buffer's position is
     * neither used nor moved. Throws IllegalArgumentException if the batch exceeds the buffer's capacity or is shorter
     * than a header. For other checks, see {@link BatchReader} and {@link BatchValidator}.
     */
    public static RecordBatch at(ByteBuffer buffer, int position) {
        ByteBuffer rest = buffer.duplicate().clear().position(position).slice();
        int size = rest.remaining() < BatchHeader.SIZE_BYTES
                ? -1
                : rest.getInt(BatchHeader.LENGTH_POSITION) + BatchHeader.LOG_OVERHEAD_BYTES;
        if (size < BatchHeader.SIZE_BYTES || size > rest.remaining()) {
            throw new IllegalArgumentException("no batch of " + size + " bytes at position " + position
                    + " of a buffer of " + buffer.capacity() + " bytes");
        }
        return new RecordBatch(rest.slice(0, size), null);
    }

    /** The batch that fills the array. */
    public static RecordBatch of(byte[] bytes) {
        return at(ByteBuffer.wrap(bytes), 0);
    }

    /**
     * The fixed part, decoded once. Writes through this view show in it; later writes directly to the buffer do not.
     */
    public BatchHeader header() {
        if (header == null) {
            header = BatchHeader.read(buffer, 0);
        }
        return header;
    }

    public int sizeBytes() {
        return buffer.capacity();
    }

    public long baseOffset() {
        return buffer.getLong(BatchHeader.BASE_OFFSET_POSITION);
    }

    public long lastOffset() {
        return baseOffset() + buffer.getInt(BatchHeader.LAST_OFFSET_DELTA_POSITION);
    }

    /** Offset that follows the batch. */
    public long nextOffset() {
        return lastOffset() + 1;
    }

    public int leaderEpoch() {
        return buffer.getInt(BatchHeader.LEADER_EPOCH_POSITION);
    }

    public int recordCount() {
        return buffer.getInt(BatchHeader.RECORD_COUNT_POSITION);
    }

    /** All bytes of the batch, position 0, shared with this view. */
    public ByteBuffer bytes() {
        return buffer.duplicate();
    }

    /**
     * A view of the same bytes that keeps the decompressed records, for a caller that reads them several times. It is
     * this view if the batch is not compressed, is damaged, or expands to more than {@code decompressedBytesMax}.
     */
    public RecordBatch decompressedOnce(int decompressedBytesMax) {
        return records(decompressedBytesMax)
                .decompressed()
                .map(records -> new RecordBatch(buffer, records))
                .orElse(this);
    }

    /** The records that this view keeps, if they are within the bound. */
    Optional<Decompressed> decompressed(int bytesMax) {
        return Optional.ofNullable(plain).filter(records -> records.size() <= bytesMax);
    }

    /** The records, read forward; {@code decompressedBytesMax} bounds their decompressed size. */
    public RecordCursor records(int decompressedBytesMax) {
        return RecordCursor.over(this, 0, decompressedBytesMax);
    }

    /** The records, with the usual bound on decompression. */
    public RecordCursor records() {
        return records(RecordCursor.DECOMPRESSED_BYTES_MAX);
    }

    /** Returns a cursor that decompresses into one array, whose size {@link #plainSizeBytes} has measured. */
    public RecordCursor recordsOfSize(int plainSizeBytes) {
        return RecordCursor.over(this, plainSizeBytes, plainSizeBytes);
    }

    /** The decompressed size of the records, found in a few kilobytes of memory; for a damaged batch, of its intact part. */
    public int plainSizeBytes() {
        RecordLayoutScanner walk = new RecordLayoutScanner(header(), false, RecordCursor.DECOMPRESSED_BYTES_MAX);
        walk.run(this);
        return (int) Math.min(walk.plainBytes(), RecordCursor.DECOMPRESSED_BYTES_MAX);
    }

    /**
     * Passes the offset and timestamp of each record to a visitor. Unlike {@link #records}, this takes a few kilobytes
     * however far the batch expands. Returns the fault that stopped it, if any.
     */
    public Optional<BatchFault> outline(RecordOutlines outlines) {
        return Optional.ofNullable(
                new RecordLayoutScanner(header(), false, RecordCursor.DECOMPRESSED_BYTES_MAX).run(this, outlines));
    }

    /** Returns true if the checksum in the header matches the batch's content. */
    public boolean verifyCrc() {
        return buffer.getInt(BatchHeader.CRC_POSITION) == crcOfContent();
    }

    /** The checksum that the batch should have: CRC-32C from the attributes to the end. */
    int crcOfContent() {
        CRC32C crc = new CRC32C();
        crc.update(buffer.duplicate().position(BatchHeader.ATTRIBUTES_POSITION));
        return (int) crc.getValue();
    }

    /** Sets the base offset and the leader epoch. The checksum covers neither, so nothing else changes. */
    public void assign(long baseOffset, int leaderEpoch) {
        buffer.putLong(BatchHeader.BASE_OFFSET_POSITION, baseOffset);
        buffer.putInt(BatchHeader.LEADER_EPOCH_POSITION, leaderEpoch);
        header = null;
    }

    /**
     * Corrects a client's header: sets the greatest timestamp of the records, and clears epoch and sequence if there is
     * no producer. The checksum changes with it.
     */
    void correct(long maxTimestampMs) {
        buffer.putLong(BatchHeader.MAX_TIMESTAMP_POSITION, maxTimestampMs);
        if (!header().hasProducer()) {
            buffer.putShort(BatchHeader.PRODUCER_EPOCH_POSITION, (short) -1);
            buffer.putInt(BatchHeader.BASE_SEQUENCE_POSITION, -1);
        }
        renewCrc();
    }

    /**
     * Clears the producer id, epoch, sequence and transactional flag, which are valid only in the batch's original
     * cluster. Updates the checksum.
     */
    public void forgetProducer() {
        short attributes = buffer.getShort(BatchHeader.ATTRIBUTES_POSITION);
        buffer.putShort(BatchHeader.ATTRIBUTES_POSITION, (short) (attributes & ~BatchHeader.TRANSACTIONAL_ATTRIBUTE));
        buffer.putLong(BatchHeader.PRODUCER_ID_POSITION, -1);
        buffer.putShort(BatchHeader.PRODUCER_EPOCH_POSITION, (short) -1);
        buffer.putInt(BatchHeader.BASE_SEQUENCE_POSITION, -1);
        renewCrc();
    }

    /** Replaces the producer id, and renews the checksum. */
    public void assignProducerId(long producerId) {
        buffer.putLong(BatchHeader.PRODUCER_ID_POSITION, producerId);
        renewCrc();
    }

    /** Gives all records the time of their appending, in milliseconds since the epoch, and renews the checksum. */
    public void assignLogAppendTime(long appendTimeMs) {
        short attributes = buffer.getShort(BatchHeader.ATTRIBUTES_POSITION);
        buffer.putShort(BatchHeader.ATTRIBUTES_POSITION, (short) (attributes | BatchHeader.LOG_APPEND_TIME_ATTRIBUTE));
        buffer.putLong(BatchHeader.MAX_TIMESTAMP_POSITION, appendTimeMs);
        renewCrc();
    }

    /** Returns a copy whose offsets end at this one. No record of the batch may have a greater offset. */
    public RecordBatch copyEndingAt(long lastOffset) {
        RecordBatch copy = new RecordBatch(ByteBuffer.allocate(sizeBytes()).put(0, buffer, 0, sizeBytes()), null);
        copy.buffer.putInt(BatchHeader.LAST_OFFSET_DELTA_POSITION, Math.toIntExact(lastOffset - baseOffset()));
        copy.renewCrc();
        return copy;
    }

    private void renewCrc() {
        buffer.putInt(BatchHeader.CRC_POSITION, crcOfContent());
        header = null;
    }
}
