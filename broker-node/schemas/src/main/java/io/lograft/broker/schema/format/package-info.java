/**
 * What Avro, Protobuf and JSON Schema mean: when two schemas are the same, when one reads the records of another, and
 * whether a payload fits.
 *
 * <p>Start at {@link io.lograft.broker.schema.format.ParsedSchema}, which each format implements in its package.
 * {@link io.lograft.broker.schema.format.Verdict} compares two schemas. {@link
 * io.lograft.broker.schema.format.SchemaEnvelope} finds the schema's id in a record.
 *
 * <p>The package is pure: it uses no thread, clock, file or socket, so no schema makes it fetch a URL. Schemas and
 * payloads are untrusted. Their sizes and depths are limited, and long work is ended by a count of steps. Only the
 * packages below it know the libraries of the formats.
 */
package io.lograft.broker.schema.format;
