package io.lograft.table.decode;

import io.lograft.table.column.ValueShape;
import java.io.IOException;
import org.apache.avro.io.BinaryDecoder;

/** A compiled part of an Avro schema. */
record AvroPart(ValueShape shape, Reading reading) {
    interface Reading {
        Object from(BinaryDecoder in) throws IOException;
    }
}
