/**
 * Decodes Avro, Protobuf and JSON Schema records to JSON, for the console and {@code consume --decode}.
 *
 * <p>Start at {@link io.lograft.broker.schema.RecordDecoder}. It finds the schema's id in a record, and gets the schema
 * from {@code SchemaCache}. {@code SchemaLoader} reads the answers of a registry with Confluent's REST API. The package
 * {@code format} reads the payloads.
 *
 * <p>Records and schemas are untrusted: sizes, depths and the number of requests are limited. The network is behind
 * {@link io.lograft.broker.schema.SchemaRegistry}.
 */
package io.lograft.broker.schema;
