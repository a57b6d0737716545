/**
 * The entry point for parsing Avro, Protobuf and JSON schemas. It is a separate package, so that the formats' shared
 * code does not depend on them.
 */
package io.lograft.broker.schema.format.parser;
