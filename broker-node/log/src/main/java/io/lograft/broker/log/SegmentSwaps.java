package io.lograft.broker.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Puts a segment that was written aside in the place of others, by renames that the next start can finish. */
record SegmentSwaps(PartitionFiles files) {
    static final String SUFFIX = ".swap";

    /** A file with a {@link #swapPath}. */
    private record Swap(String path, long baseOffset, long endOffset) {}

    /**
     * Returns the temporary name of a segment file that will replace all segments beginning between the two offsets. It
     * is used for a compacted segment, or for one with the batch that contains the log start. The durable rename
     * commits the swap, so there is no record that could be torn.
     */
    String swapPath(long baseOffset, long endOffset) {
        return files.path(baseOffset, "." + PartitionFiles.digits(endOffset) + SUFFIX);
    }

    /** Finishes the segment swaps that were in progress. Their indexes are rebuilt. */
    void finishAll() throws IOException {
        for (Swap swap : swaps()) {
            finish(swap.path(), swap.baseOffset(), swap.endOffset());
        }
    }

    private void finish(String swap, long base, long end) throws IOException {
        for (String suffix : List.of(
                PartitionFiles.INDEX_SUFFIX,
                PartitionFiles.TIME_INDEX_SUFFIX,
                PartitionFiles.ABORTS_SUFFIX,
                PartitionFiles.LOG_SUFFIX)) {
            for (long offset : files.offsets(suffix)) {
                boolean isReplacedByName = offset == base && suffix.equals(PartitionFiles.LOG_SUFFIX);
                if (offset >= base && offset < end && !isReplacedByName) {
                    files.store().delete(files.path(offset, suffix));
                }
            }
        }
        files.store().syncDirectory(files.directory());
        files.store().rename(swap, files.path(base, PartitionFiles.LOG_SUFFIX));
        files.store().syncDirectory(files.directory());
    }

    /** Gives the indexes of a segment that was written aside, under this suffix, their names. */
    void nameIndexes(long base, String aside) throws IOException {
        for (String suffix : List.of(PartitionFiles.INDEX_SUFFIX, PartitionFiles.TIME_INDEX_SUFFIX)) {
            files.store().rename(files.path(base, suffix + aside), files.path(base, suffix));
        }
    }

    /** Returns the paths of the segment files by base offset, with unfinished swaps in the place of what they replace. */
    NavigableMap<Long, String> segmentPaths() throws IOException {
        NavigableMap<Long, String> paths = new TreeMap<>();
        files.offsets(PartitionFiles.LOG_SUFFIX)
                .forEach(base -> paths.put(base, files.path(base, PartitionFiles.LOG_SUFFIX)));
        for (Swap swap : swaps()) {
            paths.keySet().removeIf(base -> base >= swap.baseOffset() && base < swap.endOffset());
            paths.put(swap.baseOffset(), swap.path());
        }
        return paths;
    }

    private List<Swap> swaps() throws IOException {
        List<Swap> swaps = new ArrayList<>();
        for (String name : files.store().list(files.directory())) {
            boolean isSwap =
                    name.length() == 2 * PartitionFiles.OFFSET_DIGITS + 1 + SUFFIX.length() && name.endsWith(SUFFIX);
            OptionalLong base = isSwap
                    ? PartitionFiles.parseOffset(name.substring(0, PartitionFiles.OFFSET_DIGITS))
                    : OptionalLong.empty();
            if (base.isPresent()) {
                OptionalLong end = PartitionFiles.parseOffset(
                        name.substring(PartitionFiles.OFFSET_DIGITS + 1, 2 * PartitionFiles.OFFSET_DIGITS + 1));
                swaps.add(new Swap(files.pathOf(name), base.getAsLong(), end.orElse(0)));
            }
        }
        return swaps;
    }
}
