/**
 * Decodes Avro, Protobuf and JSON Schema records to JSON and back, for the console and the command line.
 *
 * <p>Start at {@link io.lograft.broker.schema.SchemaRecordDecoder}. It finds the schema's id in a record, and gets the
 * schema from {@code RecordDecoderSchemaCache}. {@code SchemaLoader} follows its references through a
 * {@code SchemaLookup}, which asks the built-in registry or another one. The package {@code format} reads the payloads.
 *
 * <p>Records and schemas are untrusted: sizes, depths and the number of requests are limited.
 */
package io.lograft.broker.schema;
