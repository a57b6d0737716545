package io.lograft.broker.schema.format;

/** The text of a schema, and the name by which other schemas reference it. */
public record NamedSchemaText(String name, String text) {}
