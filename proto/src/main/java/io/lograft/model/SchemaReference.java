package io.lograft.model;

/**
 * A version of a subject that a schema imports.
 *
 * @param name the name under which the schema's text imports it
 * @param version {@link SchemaVersion#LATEST} is replaced by a number when the schema is registered
 */
public record SchemaReference(String name, String subject, int version) {}
