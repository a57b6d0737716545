/**
 * Validates produced records against the schema registry, and finds the schemas that stored records use.
 *
 * <p>{@link io.lograft.broker.schema.records.TopicValidation} checks what producers send. Its pure core is
 * {@code BatchSchemas}. {@link io.lograft.broker.schema.records.RetainedSchemas} finds the schemas in use, which guards
 * permanent deletions. Its pure core is {@code UsageIndex}, and it reads through
 * {@link io.lograft.broker.schema.records.StoredRecords}.
 */
package io.lograft.broker.schema.records;
