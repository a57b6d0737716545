package io.lograft.table.lake;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Chooses which data files of an Iceberg table are merged or rewritten. Pure.
 */
final class IcebergFileMergePolicy {
    /** Larger files are not merged with others. */
    static final long SMALL_BYTES = 16 << 20;

    private static final int FILES_MAX = 1_000;
    private static final int ROWS_PER_DELETED_ROW_MIN = 10;

    /** The partitions of one merge, and whether more files wait that are not alone in their partitions. */
    record Choice(Set<Integer> partitions, boolean hasLeftOut) {}

    private IcebergFileMergePolicy() {}

    /**
     * Returns true if a file is rewritten without its deleted rows. Each commit that deletes a row rewrites the list of
     * its file's deleted rows, and each query reads it. A lower share would copy more rows for each one that is deleted.
     */
    static boolean hasManyDeletedRows(long deletedRows, long allRows) {
        return deletedRows * ROWS_PER_DELETED_ROW_MIN >= allRows;
    }

    /**
     * Chooses the partitions with the most small files, as far as they have at most so many together. It takes at least
     * one, but none with a single file. It needs only a few bytes for each file.
     *
     * @param partitionOfEachFile identifies the partitions by any numbers
     */
    static Choice fullestPartitions(IntStream partitionOfEachFile, int filesMax) {
        int[] sorted = partitionOfEachFile.sorted().toArray();
        LongStream.Builder countsAndPartitions = LongStream.builder();
        int start = 0;
        for (int end = 1; end <= sorted.length; end++) {
            if (end == sorted.length || sorted[end] != sorted[start]) {
                if (end - start > 1) {
                    countsAndPartitions.add(((long) (end - start) << 32) | Integer.toUnsignedLong(sorted[start]));
                }
                start = end;
            }
        }
        long[] ranked = countsAndPartitions.build().sorted().toArray();
        Set<Integer> chosen = new HashSet<>();
        long files = 0;
        for (int rank = ranked.length - 1; rank >= 0 && files <= filesMax; rank--) {
            files += ranked[rank] >> 32;
            if (files <= filesMax || chosen.isEmpty()) {
                chosen.add((int) ranked[rank]);
            }
        }
        return new Choice(chosen, files > filesMax);
    }

    /**
     * Returns groups of files, each of which is merged into one.
     *
     * @param isSettled if false, a file is merged only with at least its own size in other files, so that a row is
     *     rewritten a few times and not every hour
     */
    static <F> List<List<F>> groups(List<F> small, ToLongFunction<F> size, boolean isSettled) {
        List<F> files = new ArrayList<>(small);
        files.sort(Comparator.comparingLong(size));
        long total = files.stream().mapToLong(size).sum();
        while (!isSettled && !files.isEmpty() && 2 * size.applyAsLong(files.getLast()) > total) {
            total -= size.applyAsLong(files.removeLast());
        }
        List<List<F>> groups = new ArrayList<>();
        long groupBytes = 0;
        for (F file : files) {
            if (groups.isEmpty()
                    || groupBytes + size.applyAsLong(file) > IcebergPartitionWriter.FILE_BYTES_MAX - SMALL_BYTES
                    || groups.getLast().size() == FILES_MAX) {
                groups.add(new ArrayList<>());
                groupBytes = 0;
            }
            groups.getLast().add(file);
            groupBytes += size.applyAsLong(file);
        }
        groups.removeIf(group -> group.size() < 2);
        return groups;
    }
}
