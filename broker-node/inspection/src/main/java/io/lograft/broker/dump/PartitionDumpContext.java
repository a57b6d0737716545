package io.lograft.broker.dump;

import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.broker.log.state.EpochHistory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state that {@code log dump} needs to verify a partition, read from the checkpoints and other files around its
 * segments. Any of them may be missing, because a segment may have been copied elsewhere.
 *
 * @param directory of the partition
 * @param bases the segments' base offsets, ascending
 * @param isClean whether the last shutdown was clean, so that nothing may be torn
 * @param durableOffset everything below it was flushed or committed by the last checkpoint, and does not depend on a
 *     journal
 * @param compactedTo gaps between batches below this offset are legal
 * @param logStartOffset from the last checkpoint
 * @param recoveryPoint the leader epoch checkpoint is complete below it
 * @param epochs from the leader epoch checkpoint; empty if that is missing or damaged
 */
record PartitionDumpContext(
        String directory,
        List<Long> bases,
        boolean isClean,
        long durableOffset,
        long compactedTo,
        long logStartOffset,
        long recoveryPoint,
        Optional<EpochHistory> epochs) {

    static PartitionDumpContext of(String directory, boolean isCompacted, long journaledFrom) throws IOException {
        String name = LogDumpFileNames.of(directory);
        String parent = LogDumpFileNames.parent(directory);
        List<String> names = ReadOnlyFiles.list(directory).orElse(List.of());
        boolean isPartition = LogDumpFileNames.isPartition(name);
        long durable = isPartition ? Math.min(journaledFrom, durableOffset(parent, name, directory)) : 0;
        boolean isClean = ReadOnlyFiles.exists(parent + "/" + LogDumpFileNames.CLEAN)
                || ReadOnlyFiles.exists(parent + "/" + LogDumpFileNames.KAFKA_CLEAN);
        long recoveryPoint =
                isPartition ? TextFileReader.checkpointed(parent + "/" + LogDumpFileNames.RECOVERY_POINTS, name) : 0;
        Optional<EpochHistory> epochs = TextFileReader.checkpoint(directory + "/" + LogDumpFileNames.EPOCHS)
                .flatMap(EpochHistory::parse);
        return new PartitionDumpContext(
                directory,
                LogDumpFileNames.offsets(names, LogDumpFileNames.LOG),
                isPartition && isClean,
                durable,
                isCompacted ? Long.MAX_VALUE : compactedTo(parent, name, directory, isPartition),
                isPartition ? TextFileReader.checkpointed(parent + "/" + LogDumpFileNames.LOG_STARTS, name) : 0,
                Math.min(recoveryPoint, durable),
                epochs);
    }

    /**
     * Returns the offset up to which the checkpoints show the log as flushed or committed, capped at its truncation
     * point.
     */
    static long durableOffset(String logDirectory, String name, String directory) throws IOException {
        long flushed = TextFileReader.checkpointed(logDirectory + "/" + LogDumpFileNames.RECOVERY_POINTS, name);
        long committed = TextFileReader.checkpointed(logDirectory + "/" + LogDumpFileNames.HIGH_WATERMARKS, name);
        long known = Math.max(flushed, committed);
        String truncation = directory + "/" + LogDumpFileNames.TRUNCATION_POINT;
        if (!ReadOnlyFiles.exists(truncation)) {
            return known;
        }
        List<String> lines = TextFileReader.checkpoint(truncation).orElse(List.of());
        OptionalLong offset = lines.size() == 1 ? TextFileReader.number(lines.getFirst()) : OptionalLong.empty();
        return Math.min(known, offset.orElse(0));
    }

    private static long compactedTo(String parent, String name, String directory, boolean isPartition)
            throws IOException {
        Optional<byte[]> own =
                ReadOnlyFiles.readWhole(directory + "/" + LogDumpFileNames.COMPACTION, TextFileReader.SIZE_BYTES_MAX);
        if (own.isPresent()) {
            // Even if the file is damaged, its presence shows that the log is compacted.
            return TextFileReader.field(own.get(), "cleaned_to").orElse(Long.MAX_VALUE);
        }
        return isPartition ? TextFileReader.checkpointed(parent + "/" + LogDumpFileNames.CLEANER_OFFSETS, name) : 0;
    }

    /** Returns true if the partition belongs to {@code __consumer_offsets}. */
    boolean isGroupLog() {
        return isOfTopic(LogDumpFileNames.GROUP_LOG);
    }

    boolean isOfTopic(String topic) {
        String name = LogDumpFileNames.of(directory);
        return LogDumpFileNames.isPartition(name)
                && LogDumpFileNames.topic(name).equals(topic);
    }

    boolean isActive(long base) {
        return bases.isEmpty() || base >= bases.getLast();
    }

    /** Returns true if invalid bytes at this offset may come from a write that a crash interrupted. */
    boolean mayBeTorn(long base, long offset) {
        return isActive(base) && !isClean && offset >= durableOffset;
    }
}
