package io.lograft.broker.replica.transport;

import com.google.protobuf.ByteString;
import io.lograft.wire.WireBytes;
import java.nio.ByteBuffer;
import java.util.List;

/** Wraps batches read from a log in a protobuf {@code ByteString}, without copying them. */
public final class BatchByteStringWrapper {
    private BatchByteStringWrapper() {}

    /** Concatenates the slices. */
    public static ByteString of(List<ByteBuffer> slices) {
        ByteString bytes = ByteString.EMPTY;
        for (ByteBuffer slice : slices) {
            bytes = bytes.concat(WireBytes.give(slice));
        }
        return bytes;
    }
}
