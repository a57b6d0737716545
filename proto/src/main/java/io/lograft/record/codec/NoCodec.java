package io.lograft.record.codec;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;

/** The codec for uncompressed record batches, which leaves bytes unchanged. */
public final class NoCodec implements Codec {

    @Override
    public void compress(byte[] bytes, int position, int size, int level, ByteArrayOutputStream sink) {
        sink.write(bytes, position, size);
    }

    @Override
    public InputStream reader(byte[] bytes, int position, int size) {
        return new ByteArrayInputStream(bytes, position, size);
    }
}
