package io.lograft.broker.schema.format.avro;

import java.io.IOException;
import org.apache.avro.Schema;

/**
 * Receives the values that {@link AvroPayloads} reads from an Avro payload. The default methods do nothing, which is
 * enough for validation.
 */
interface AvroSink {
    AvroSink NONE = new AvroSink() {};

    default void beginObject() throws IOException {}

    default void name(String name) throws IOException {}

    default void endObject() throws IOException {}

    default void beginArray() throws IOException {}

    default void endArray() throws IOException {}

    default void text(String value) throws IOException {}

    default void bytes(Schema schema, byte[] value) throws IOException {}

    default void whole(Schema schema, long value) throws IOException {}

    default void real(Number value) throws IOException {}

    default void truth(boolean value) throws IOException {}

    default void nothing() throws IOException {}
}
