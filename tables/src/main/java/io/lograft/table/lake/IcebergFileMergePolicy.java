package io.lograft.table.lake;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Chooses which small data files of an Iceberg table are merged, among the files of one partition. Pure.
 */
final class IcebergFileMergePolicy {
    /** Larger files are left alone. A file is read into memory whole. */
    static final long SMALL_BYTES = 16 << 20;

    private static final int FILES_MAX = 1_000;

    private IcebergFileMergePolicy() {}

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
