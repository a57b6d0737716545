/**
 * The storage of one partition: segment files, their indexes, epoch histories and producer states. The entry is {@link
 * io.lograft.broker.log.PartitionLog}, which appends, reads, truncates and flushes a log. The package {@code
 * log.directory} opens, creates and deletes the logs of a log directory.
 *
 * <p>A partition's log is changed by the loop that owns the partition, and by it alone. Other threads read through an
 * immutable view that each change publishes with one volatile write. Two kinds of work leave the loop for a
 * flush thread: a {@link io.lograft.broker.log.PartitionFlushRound} forces files, and a {@link
 * io.lograft.broker.log.SegmentWriteBack} looks after the write buffer.
 *
 * <p>The {@code .log} files are the source of truth. Indexes, snapshots and the epoch history can be rebuilt from them.
 * Two files cannot: {@code partition.metadata} is restored from the directory's inventory, and {@code
 * compaction-checkpoint} has a copy. {@code docs/internals/format/segment.md} describes all files.
 *
 * <p>Uses {@code log.io}, {@code log.buffer}, {@code log.state}, {@code log.cache}, {@code log.config}, {@code log.compact}, {@code
 * log.damage}, {@code log.journal}, {@code log.retention}, {@code budget}, {@code model} and {@code record}.
 */
package io.lograft.broker.log;
