package io.lograft.broker.replica.transport;

import com.google.protobuf.ByteString;
import io.lograft.wire.WireBytes;
import java.nio.ByteBuffer;
import java.util.List;

/** Batches of a log, as bytes for a message; shares the memory that they were read into. */
public final class LogBytes {
    private LogBytes() {}

    /** The slices one after the other. */
    public static ByteString of(List<ByteBuffer> slices) {
        ByteString bytes = ByteString.EMPTY;
        for (ByteBuffer slice : slices) {
            bytes = bytes.concat(WireBytes.give(slice));
        }
        return bytes;
    }
}
