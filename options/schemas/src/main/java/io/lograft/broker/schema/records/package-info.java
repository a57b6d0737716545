/**
 * Validates produced records against the schema registry, and finds the schemas that stored records use.
 *
 * <p>{@link io.lograft.broker.schema.records.ProduceSchemaValidator} checks what producers send. Its pure core is
 * {@code BatchSchemaValidator}. {@link io.lograft.broker.schema.records.SchemaUsageFinder} finds the schemas in use,
 * which guards permanent deletions. Its pure core is {@code SchemaUsageIndex}, and it reads through
 * {@link io.lograft.broker.schema.records.TopicSchemaIdScanner}.
 */
package io.lograft.broker.schema.records;
