package io.lograft.broker.remote.format;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The fixed-size end of an object in remote storage. The trailer gives the sizes of the object's sections, so that the
 * object can be read without the partition's manifest (its list of objects).
 */
public record RemoteObjectTrailer(long sizeBytes, int indexBytes, int producerBytes) {
    public static final int SIZE_BYTES = 20;

    private static final int MAGIC = 0x4c47524f;

    /**
     * Decodes the last bytes of a remote object. Returns empty unless they are a valid trailer for an object of
     * {@code storedBytes} bytes.
     */
    public static Optional<RemoteObjectTrailer> decode(ByteBuffer bytes, long storedBytes) {
        if (bytes.remaining() != SIZE_BYTES) {
            return Optional.empty();
        }
        RemoteObjectTrailer trailer = new RemoteObjectTrailer(bytes.getLong(), bytes.getInt(), bytes.getInt());
        boolean fits = bytes.getInt() == MAGIC
                && trailer.sizeBytes >= 0
                && trailer.indexBytes >= 0
                && trailer.producerBytes >= 0
                && trailer.sizeBytes + trailer.indexBytes + trailer.producerBytes + SIZE_BYTES == storedBytes;
        return fits ? Optional.of(trailer) : Optional.empty();
    }

    ByteBuffer encode() {
        return ByteBuffer.allocate(SIZE_BYTES)
                .putLong(sizeBytes)
                .putInt(indexBytes)
                .putInt(producerBytes)
                .putInt(MAGIC)
                .flip();
    }
}
