package io.lograft.broker.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Finds and removes what interrupted operations have left in a partition's directory. */
record LogLeftovers(PartitionFiles files) {
    private static final List<String> SUFFIXES = List.of(
            PartitionFiles.DISCARDED_SUFFIX,
            ".tmp",
            PartitionFiles.CLEANED_SUFFIX,
            PartitionFiles.FIRST_SUFFIX,
            PartitionFiles.REPLACED_SUFFIX);

    /**
     * Finishes an interrupted swap or start-over, and deletes leftover files. If a segment is marked as deleted, all
     * older ones are deleted too, because a power failure may have undone their renames.
     */
    void delete() throws IOException {
        LogStartOver startOver = new LogStartOver(files);
        OptionalLong unfinished = startOver.unfinishedOffset();
        if (unfinished.isPresent()) {
            List<Segment> segments = new ArrayList<>();
            startOver.finish(unfinished.getAsLong(), segments);
            segments.getFirst().close();
        }
        new SegmentSwaps(files).finishAll();

        OptionalLong discarded = lastDiscarded();
        if (discarded.isPresent()) {
            markFirstSegmentAfter(discarded.getAsLong());
            deleteSegmentsBelow(discarded.getAsLong());
        }

        for (String name : files.store().list(files.directory())) {
            if (isLeftover(name) && !isMark(name)) {
                files.store().delete(files.pathOf(name));
            }
        }
    }

    /** Returns the base offset of the newest segment that is marked as deleted. */
    OptionalLong lastDiscarded() throws IOException {
        return files.offsets(PartitionFiles.LOG_SUFFIX + PartitionFiles.DISCARDED_SUFFIX).stream()
                .mapToLong(offset -> offset)
                .max();
    }

    /** Returns true if {@link #delete} has to deal with this file. */
    static boolean isUnfinished(String name) {
        return name.endsWith(SegmentSwaps.SUFFIX)
                || name.endsWith(LogStartOver.SUFFIX)
                || (isLeftover(name) && !isMark(name));
    }

    /** These marks are named like leftovers, but must stay. */
    private static boolean isMark(String name) {
        return name.endsWith(FirstSegmentMark.SUFFIX) || name.endsWith(EpochMarkFiles.SUFFIX);
    }

    static boolean isLeftover(String name) {
        return SUFFIXES.stream().anyMatch(name::endsWith);
    }

    /** Versions before 0.6.0 discard segments without a mark. */
    private void markFirstSegmentAfter(long discarded) throws IOException {
        OptionalLong first = firstSegmentAfter(discarded);
        if (first.isPresent()) {
            FirstSegmentMark.read(files).raiseTo(first.getAsLong());
        }
    }

    /** Returns the base offset of the segment behind a discarded one. Its index tells it too, if its log file is lost. */
    OptionalLong firstSegmentAfter(long discarded) throws IOException {
        return Stream.concat(
                        new SegmentSwaps(files).segmentPaths().keySet().stream(),
                        files.offsets(PartitionFiles.INDEX_SUFFIX).stream())
                .mapToLong(base -> base)
                .filter(base -> base > discarded)
                .min();
    }

    private void deleteSegmentsBelow(long offset) throws IOException {
        for (long base : files.offsets(PartitionFiles.LOG_SUFFIX)) {
            if (base < offset) {
                files.store().delete(files.path(base, PartitionFiles.LOG_SUFFIX));
                files.store().delete(files.path(base, PartitionFiles.INDEX_SUFFIX));
                files.store().delete(files.path(base, PartitionFiles.TIME_INDEX_SUFFIX));
                files.store().delete(files.path(base, PartitionFiles.ABORTS_SUFFIX));
            }
        }
        files.store().syncDirectory(files.directory());
    }
}
