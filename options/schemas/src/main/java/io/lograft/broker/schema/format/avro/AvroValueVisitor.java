package io.lograft.broker.schema.format.avro;

import java.io.IOException;
import org.apache.avro.Schema;

/**
 * Receives the values that {@link AvroBinaryReader} reads from an Avro payload. The default methods do nothing, which
 * is enough for validation.
 */
interface AvroValueVisitor {
    AvroValueVisitor NONE = new AvroValueVisitor() {};

    default void beginObject() throws IOException {}

    default void name(String name) throws IOException {}

    default void endObject() throws IOException {}

    default void beginArray() throws IOException {}

    default void endArray() throws IOException {}

    default void text(String value) throws IOException {}

    default void bytes(Schema schema, byte[] value) throws IOException {}

    default void integer(Schema schema, long value) throws IOException {}

    default void real(Number value) throws IOException {}

    default void bool(boolean value) throws IOException {}

    default void nullValue() throws IOException {}
}
