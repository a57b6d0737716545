package io.lograft.model;

/**
 * A schema's reference to another schema in the registry, by subject and version.
 *
 * @param name the name under which the schema's text imports it
 * @param version {@link SchemaVersion#LATEST} is replaced by a number when the schema is registered
 */
public record SchemaReference(String name, String subject, int version) {}
