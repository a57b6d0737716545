/**
 * The command {@code kafka import}, which takes over the log directories of a stopped Kafka: {@link
 * io.lograft.cli.migration.KafkaCommand} is the entry, {@link io.lograft.cli.migration.KafkaSource} finds the content,
 * {@link io.lograft.cli.migration.TopicImport} and {@link io.lograft.cli.migration.GroupImport} bring it into the
 * cluster. Batches are selected by {@link io.lograft.record.ChunkBuilder}, which is pure.
 *
 * <p>Threading: partitions are imported by a few threads, each with objects of its own.
 */
package io.lograft.cli.migration;
