/**
 * The common interfaces of Avro, Protobuf and JSON Schema: schema equivalence, compatibility checks and payload
 * validation.
 *
 * <p>Start at {@link io.lograft.broker.schema.format.ParsedSchema}, which each format implements in its package.
 * {@link io.lograft.broker.schema.format.SchemaCompatibilityResult} compares two schemas.
 * {@link io.lograft.broker.schema.format.SchemaEnvelope} finds the schema's id in a record.
 *
 * <p>The package is pure: it uses no thread, clock, file or socket, so no schema makes it fetch a URL. Schemas and
 * payloads are untrusted. Their sizes and depths are limited, and so is the number of steps of any long computation.
 * Only the subpackages use the formats' libraries.
 */
package io.lograft.broker.schema.format;
