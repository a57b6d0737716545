/**
 * The worker of {@code lograft table run}, which writes topics to Apache Iceberg tables.
 *
 * <p>{@link io.lograft.table.TableWorker} runs on the command's thread. It is the member of a group that shares the
 * topics, and it publishes offsets and notes there. Each table has a thread with a {@link io.lograft.table.TableTask},
 * which repeats one round: load the position, read records into memory, write them as files, and commit. The group only
 * saves work. What keeps two workers from writing a record twice is the commit.
 */
package io.lograft.table;
