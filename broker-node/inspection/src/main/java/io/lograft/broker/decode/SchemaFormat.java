package io.lograft.broker.decode;

/** The formats of schemas, named as in a registry's {@code schemaType}. */
public enum SchemaFormat {
    AVRO,
    PROTOBUF,
    JSON
}
