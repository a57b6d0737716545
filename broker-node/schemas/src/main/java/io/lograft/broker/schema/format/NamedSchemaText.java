package io.lograft.broker.schema.format;

/** The text of a schema, and the name by which others refer to it. */
public record NamedSchemaText(String name, String text) {}
