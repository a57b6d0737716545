/**
 * Avro support for the schema registry. Start at {@link io.lograft.broker.schema.format.avro.AvroSchema}. Avro's
 * library parses the schemas. {@code AvroCompatibility} compares them, and {@code AvroBinaryReader} reads their
 * records.
 */
package io.lograft.broker.schema.format.avro;
