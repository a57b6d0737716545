/**
 * The worker of {@code lograft table run}, which writes topics to Apache Iceberg tables.
 *
 * <p>{@link io.lograft.table.IcebergTableWorker} runs on the command's thread. It joins a consumer group that
 * distributes the topics, and publishes offsets and status there. Each table has a thread with a
 * {@link io.lograft.table.IcebergTableWriterTask}, which repeats a <em>round</em>: load the table's position, buffer
 * records, write them as files, and commit. The group only avoids duplicate work. The conditional commit is what keeps
 * two workers from writing a record twice.
 */
package io.lograft.table;
