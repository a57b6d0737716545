/**
 * The command {@code kafka import}, which takes over the log directories of a stopped Kafka:
 * {@link io.lograft.cli.migration.KafkaMigrationCommand} is the entry,
 * {@link io.lograft.cli.migration.KafkaImportSource} finds the content, {@link io.lograft.cli.migration.TopicImporter}
 * and {@link io.lograft.cli.migration.GroupOffsetImporter} bring it into the cluster. Batches are selected by
 * {@link io.lograft.record.ChunkBuilder}, which is pure.
 *
 * <p>Threading: partitions are imported by a few threads, each with objects of its own.
 */
package io.lograft.cli.migration;
