package io.lograft.record;

import io.lograft.model.ErrorCode;
import io.lograft.record.codec.Decompressed;
import io.lograft.record.codec.TooLargeException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;

/**
 * Recompresses record batches with another codec. The records stay identical, and the header changes only in codec,
 * length and checksum. Immutable and thread-safe.
 */
public final class BatchRecoder {
    private static final int ORDINARY_BYTES_MAX = 4 << 20;
    /**
     * Serializes the recompression of larger batches, so that their memory does not grow with the number of threads.
     */
    private static final Object ONE_LARGE_BATCH = new Object();

    private final Compression compression;
    private final int level;

    /** Creates a recoder for this codec and level. */
    public BatchRecoder(Compression compression, int level) {
        this.compression = Objects.requireNonNull(compression, "compression");
        if (!compression.hasLevel(level)) {
            throw new IllegalArgumentException(compression.label() + " has no level " + level);
        }
        this.level = level;
    }

    /** Returns the target codec. */
    public Compression compression() {
        return compression;
    }

    /** Returns the target compression level. */
    public int level() {
        return level;
    }

    /** Returns true if the batch's codec differs from the target codec. */
    public boolean changes(BatchHeader header) {
        return header.codecBits() != compression.bits();
    }

    /** A batch in its new form, big-endian from position 0, or its fault. */
    public record Recoded(ByteBuffer batch, Optional<BatchFault> fault) {}

    /**
     * Returns a recompressed copy of the batch in a new array.
     *
     * @param plainBytesMax bound on the decompressed size of the records, all of which are held in memory
     */
    public Recoded recode(RecordBatch batch, int plainBytesMax) {
        if (batch.decompressed(plainBytesMax)
                .filter(kept -> kept.size() > ORDINARY_BYTES_MAX)
                .isPresent()) {
            return recodeLarge(batch, plainBytesMax);
        }
        Recoded ordinary = recodeWithin(batch, Math.min(plainBytesMax, ORDINARY_BYTES_MAX));
        if (ordinary.fault()
                .filter(fault -> fault.code() == ErrorCode.RECORD_TOO_LARGE)
                .isEmpty()) {
            return ordinary;
        }
        return recodeLarge(batch, plainBytesMax);
    }

    private Recoded recodeLarge(RecordBatch batch, int plainBytesMax) {
        synchronized (ONE_LARGE_BATCH) {
            return recodeWithin(batch, plainBytesMax);
        }
    }

    private Recoded recodeWithin(RecordBatch batch, int plainBytesMax) {
        BatchHeader header = batch.header();
        Optional<Compression> from = Compression.forBits(header.codecBits());
        if (from.isEmpty()) {
            return failed(BatchValidator.unknownCodec(header));
        }
        byte[] packed = new byte[batch.sizeBytes()];
        batch.bytes().get(packed);
        int packedSize = packed.length - BatchHeader.SIZE_BYTES;
        String where = "batch at offset " + header.baseOffset() + " ";
        Decompressed plain;
        try {
            Optional<Decompressed> kept = batch.decompressed(plainBytesMax);
            plain = kept.isPresent()
                    ? kept.get()
                    : Decompressed.of(
                            from.get().codec().reader(packed, BatchHeader.SIZE_BYTES, packedSize),
                            packedSize,
                            plainBytesMax);
        } catch (TooLargeException e) {
            return failed(new BatchFault(ErrorCode.RECORD_TOO_LARGE, where + e.getMessage()));
        } catch (IOException e) {
            return failed(BatchFault.corrupt(
                    where + "cannot be decompressed with " + from.get().label() + ": " + e.getMessage()));
        }
        ByteArrayOutputStream sink = new ByteArrayOutputStream(BatchHeader.SIZE_BYTES + plain.size() / 2);
        sink.write(packed, 0, BatchHeader.SIZE_BYTES);
        BatchBuilder.compress(compression, level, plain.bytes(), 0, plain.size(), sink);
        return new Recoded(sealed(sink.toByteArray(), header), Optional.empty());
    }

    private ByteBuffer sealed(byte[] bytes, BatchHeader before) {
        ByteBuffer batch = ByteBuffer.wrap(bytes);
        int attributes = (before.attributes() & ~BatchHeader.CODEC_ATTRIBUTES) | compression.bits();
        batch.putShort(BatchHeader.ATTRIBUTES_POSITION, (short) attributes);
        batch.putInt(BatchHeader.LENGTH_POSITION, bytes.length - BatchHeader.LOG_OVERHEAD_BYTES);
        batch.putInt(BatchHeader.CRC_POSITION, RecordBatch.at(batch, 0).crcOfContent());
        return batch;
    }

    private static Recoded failed(BatchFault fault) {
        return new Recoded(null, Optional.of(fault));
    }
}
