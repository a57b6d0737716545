package io.lograft.record.codec;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * Keeps a few of zstd's decoders for the next batches, because making one costs more than decompressing 16 KiB. To a
 * decoder, the next batch is only the next frame of its stream. So one is kept only if its batch has ended with a whole
 * frame. Safe for use by several threads.
 */
final class ZstdDecoders {
    /** A decoder holds on to as much memory as its frames have filled. */
    static final int KEPT_PLAIN_BYTES_MAX = 1 << 20;

    private static final int WINDOW_BYTES_MAX = 1 << 27;

    private final BlockingQueue<Decoder> idle;

    private record Decoder(Source source, InputStream plain) {}

    ZstdDecoders(int idleMax) {
        idle = new ArrayBlockingQueue<>(idleMax);
    }

    /** As {@link Codec#reader}. */
    InputStream reader(byte[] bytes, int position, int size) throws IOException {
        Decoder decoder = idle.poll();
        if (decoder == null) {
            Source source = new Source();
            decoder = new Decoder(source, new ZstdInputStreamNoFinalizer(source));
        }
        decoder.source().continueWith(bytes, position, size);
        return new Reader(decoder);
    }

    int idleCount() {
        return idle.size();
    }

    /** The compressed bytes of one batch after the other. */
    private static final class Source extends ByteArrayInputStream {
        private static final byte[] NONE = new byte[0];

        private Source() {
            super(NONE);
        }

        private synchronized void continueWith(byte[] bytes, int position, int size) {
            buf = bytes;
            pos = position;
            count = position + size;
        }
    }

    /** One batch's use of a decoder. For one thread. */
    private final class Reader extends InputStream {
        /** Null once this is closed. */
        private Decoder decoder;

        private long plainBytes;
        private boolean isAtEnd;
        private boolean hasFailed;

        private Reader(Decoder decoder) {
            this.decoder = decoder;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int count) throws IOException {
            if (decoder == null) {
                throw new IOException("the stream is closed");
            }
            try {
                int read = decoder.plain().read(target, offset, count);
                isAtEnd = read < 0;
                plainBytes += Math.max(0, read);
                return read;
            } catch (ZstdIOException e) {
                hasFailed = true;
                if (e.getErrorCode() == Zstd.errFrameParameterWindowTooLarge()) {
                    throw new TooLargeException("has a zstd window of more than " + WINDOW_BYTES_MAX + " bytes");
                }
                throw e;
            } catch (ZstdException e) {
                hasFailed = true;
                throw new IOException(e.getMessage(), e);
            }
        }

        @Override
        public void close() throws IOException {
            Decoder used = decoder;
            if (used == null) {
                return;
            }
            decoder = null;
            used.source().continueWith(Source.NONE, 0, 0);
            boolean isFit = isAtEnd && !hasFailed && plainBytes <= KEPT_PLAIN_BYTES_MAX;
            if (!isFit || !idle.offer(used)) {
                used.plain().close();
            }
        }
    }
}
