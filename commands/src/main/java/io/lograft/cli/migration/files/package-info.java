/**
 * Reads the files of a stopped Kafka: {@link io.lograft.cli.migration.files.KafkaLogDirectory} finds the partitions,
 * {@link io.lograft.cli.migration.files.KafkaReplicaBatchReader} their batches. Kafka's internal topics are read by
 * {@link io.lograft.cli.migration.files.KraftMetadataLogReader},
 * {@link io.lograft.cli.migration.files.KafkaConsumerOffsetsReader} and
 * {@link io.lograft.cli.migration.files.KafkaTransactionStateReader}. Changes no file, and knows nothing of a cluster.
 *
 * <p>Threading: each object is for one thread; records are immutable.
 */
package io.lograft.cli.migration.files;
