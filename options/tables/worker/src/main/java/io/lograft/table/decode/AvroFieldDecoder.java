package io.lograft.table.decode;

import io.lograft.table.column.TableValueType;
import java.io.IOException;
import org.apache.avro.io.BinaryDecoder;

/** One node of an Avro schema, compiled for an Iceberg table: its column type, and the function that decodes it. */
record AvroFieldDecoder(TableValueType shape, Reading reading) {
    interface Reading {
        Object from(BinaryDecoder in) throws IOException;
    }
}
