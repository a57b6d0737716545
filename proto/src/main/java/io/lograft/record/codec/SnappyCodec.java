package io.lograft.record.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.xerial.snappy.Snappy;

/**
 * The Snappy codec for record batches. It has no levels.
 *
 * <p>Like Kafka's Java client, it writes snappy-java's stream framing: a 16-byte header, then blocks of at most 32 KiB
 * uncompressed, each after a 4-byte size. It also reads a single bare block, which most other clients write (Sarama,
 * librdkafka and its bindings). It has its own reader, because snappy-java's allocates whatever size a block claims.
 */
public final class SnappyCodec implements Codec {
    private static final byte[] MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};
    private static final int MAGIC_START = 0x82534e41;
    private static final int HEADER_BYTES = 16;
    private static final int VERSION = 1;
    private static final int BLOCK_BYTES = 32 * 1024;

    /** Three bytes copy 64 at most, so a block cannot expand to more than this many times its size. */
    private static final int RATIO_MAX = 22;

    /** The decompression limit of a whole batch, which a bare block is. */
    private static final int PLAIN_BYTES_MAX = 64 << 20;

    private static final class Library {
        static final Optional<String> FAILURE =
                NativeCodecLibraryLoader.load("snappy", () -> Snappy.maxCompressedLength(0));
    }

    @Override
    public Optional<String> whyUnusable() {
        return Library.FAILURE;
    }

    @Override
    public void compress(byte[] bytes, int position, int size, int level, ByteArrayOutputStream sink)
            throws IOException {
        sink.write(MAGIC);
        sink.write(ByteBuffer.allocate(8).putInt(VERSION).putInt(VERSION).array());
        byte[] block = new byte[Integer.BYTES + Snappy.maxCompressedLength(Math.min(size, BLOCK_BYTES))];
        for (int from = position; from < position + size; from += BLOCK_BYTES) {
            int plain = Math.min(BLOCK_BYTES, position + size - from);
            int packed = Snappy.compress(bytes, from, plain, block, Integer.BYTES);
            ByteBuffer.wrap(block).putInt(packed);
            sink.write(block, 0, Integer.BYTES + packed);
        }
    }

    @Override
    public InputStream reader(byte[] bytes, int position, int size) throws IOException {
        return new Input(bytes, position, size);
    }

    private static final class Input extends BlockDecompressingStream {
        private final boolean isBare;

        private Input(byte[] bytes, int position, int size) throws IOException {
            super(bytes, position, size);
            isBare = size < MAGIC.length
                    || !Arrays.equals(bytes, position, position + MAGIC.length, MAGIC, 0, MAGIC.length);
            if (isBare && size == 0) {
                throw new IOException("no block in 0 bytes");
            } else if (!isBare) {
                passHeader();
            }
        }

        @Override
        int nextBlock() throws IOException {
            if (isBare) {
                return at == end ? -1 : block(end - at);
            }
            // Streams may be joined, with headers in between.
            while (end - at >= Integer.BYTES && intAt(at) == MAGIC_START) {
                passHeader();
            }
            if (at == end) {
                return -1;
            }
            int size = end - at >= Integer.BYTES ? intAt(at) : -1;
            if (size <= 0 || size > end - at - Integer.BYTES) {
                throw new IOException("a block of " + size + " bytes, but " + (end - at) + " follow");
            }
            at += Integer.BYTES;
            return block(size);
        }

        /** The block of this size that begins here. */
        private int block(int size) throws IOException {
            int plain = Snappy.uncompressedLength(packed, at, size);
            if (plain < 0 || plain > (long) RATIO_MAX * size) {
                throw new IOException("a block of " + size + " bytes cannot expand to " + plain);
            }
            if (plain > PLAIN_BYTES_MAX) {
                throw TooLargeException.above(PLAIN_BYTES_MAX);
            }
            int from = at;
            at += size;
            return Snappy.uncompress(packed, from, size, room(plain), 0);
        }

        private void passHeader() throws IOException {
            if (end - at < HEADER_BYTES) {
                throw new IOException("no stream header in " + (end - at) + " bytes");
            }
            int version = intAt(at + MAGIC.length);
            int compatibleVersion = intAt(at + MAGIC.length + Integer.BYTES);
            if (!Arrays.equals(packed, at, at + MAGIC.length, MAGIC, 0, MAGIC.length) || compatibleVersion > VERSION) {
                throw new IOException("no stream header of version " + VERSION + " but of " + version);
            }
            at += HEADER_BYTES;
        }

        private int intAt(int index) {
            return ByteBuffer.wrap(packed).getInt(index);
        }
    }
}
