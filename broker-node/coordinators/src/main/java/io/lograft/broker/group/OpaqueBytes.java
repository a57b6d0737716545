package io.lograft.broker.group;

import java.util.Arrays;
import java.util.HexFormat;

/** An immutable byte array, compared by content, for payloads that the group coordinator treats as opaque. */
public final class OpaqueBytes {
    public static final OpaqueBytes EMPTY = new OpaqueBytes(new byte[0]);

    private final byte[] content;

    private OpaqueBytes(byte[] content) {
        this.content = content;
    }

    /** Wraps a copy of the array. */
    public static OpaqueBytes of(byte[] content) {
        return content.length == 0 ? EMPTY : new OpaqueBytes(content.clone());
    }

    public int size() {
        return content.length;
    }

    /** Returns a copy of the bytes. */
    public byte[] toArray() {
        return content.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OpaqueBytes that && Arrays.equals(content, that.content);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(content);
    }

    /** Returns the bytes in hexadecimal. */
    @Override
    public String toString() {
        return HexFormat.of().formatHex(content);
    }
}
