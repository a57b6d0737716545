package io.lograft.client.serde;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The built-in serdes. Strings and numbers are encoded as by Kafka's serializers.
 *
 * <pre>{@code
 * TypedProducer<String, Order> producer = cluster.producer(Serdes.string(), Serdes.protobuf(Order.parser()));
 * }</pre>
 *
 * <p>All of them are safe for use by several threads.
 */
public final class Serdes {
    private Serdes() {}

    /**
     * Returns a serde for UTF-8 strings. As in Kafka, invalid bytes become replacement characters, so decoding never
     * fails.
     */
    public static Serde<String> string() {
        return new Serde<>(
                (topic, text) -> text.getBytes(StandardCharsets.UTF_8),
                (topic, bytes) -> new String(bytes, StandardCharsets.UTF_8));
    }

    /** Returns a serde for longs as 8 big-endian bytes. */
    public static Serde<Long> longs() {
        return new Serde<>(
                (topic, number) ->
                        ByteBuffer.allocate(Long.BYTES).putLong(number).array(),
                (topic, bytes) -> {
                    if (bytes.length != Long.BYTES) {
                        throw new IllegalArgumentException("a long has 8 bytes, not " + bytes.length);
                    }
                    return ByteBuffer.wrap(bytes).getLong();
                });
    }

    /** Returns a serde that leaves bytes unchanged. */
    public static Serde<byte[]> bytes() {
        return new Serde<>((topic, bytes) -> bytes, (topic, bytes) -> bytes);
    }

    /**
     * Returns a serde for one Protobuf message type, given the parser of its generated class. With lograft-sdk, add
     * Protobuf to your dependencies.
     */
    public static <M extends MessageLite> Serde<M> protobuf(Parser<M> parser) {
        return new Serde<>((topic, message) -> message.toByteArray(), (topic, bytes) -> {
            try {
                return parser.parseFrom(bytes);
            } catch (IOException e) {
                // Catching protobuf's own exception would keep this class from loading where there is no protobuf.
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        });
    }
}
