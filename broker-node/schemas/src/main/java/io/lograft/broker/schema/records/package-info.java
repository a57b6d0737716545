/**
 * Where the registry meets the records of topics.
 *
 * <p>{@link io.lograft.broker.schema.records.TopicValidation} checks what producers send. Its pure core is {@code
 * BatchSchemas}. {@link io.lograft.broker.schema.records.RetainedSchemas} tells which schemas the stored records use,
 * which guards permanent deletions. Its pure core is {@code UsageIndex}, and it reads through {@link
 * io.lograft.broker.schema.records.StoredRecords}.
 */
package io.lograft.broker.schema.records;
