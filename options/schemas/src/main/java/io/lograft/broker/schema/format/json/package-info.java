/**
 * JSON Schema support for the schema registry. Start at {@link io.lograft.broker.schema.format.json.JsonSchema}.
 *
 * <p>{@code JsonSchemaBundler} bundles a schema with its references. {@code JsonSchemaDocumentValidator} and
 * {@code JsonSchemaCompatibility} both work on that one document, so they agree about what the schema means.
 */
package io.lograft.broker.schema.format.json;
