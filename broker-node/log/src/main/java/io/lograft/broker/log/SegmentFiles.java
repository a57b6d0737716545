package io.lograft.broker.log;

import io.lograft.broker.log.io.FileStore.OpenMode;
import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Creates, opens, renames and deletes a segment's log file and two index files, regardless of their content. */
record SegmentFiles(PartitionFiles directory, long baseOffset, LogFile log, LogFile offsetIndex, LogFile timeIndex) {
    private static final List<String> KINDS =
            List.of(PartitionFiles.LOG_SUFFIX, PartitionFiles.INDEX_SUFFIX, PartitionFiles.TIME_INDEX_SUFFIX);

    /** Creates empty files, whose names end with {@code aside}. The names are not durable yet. */
    static SegmentFiles create(PartitionFiles directory, long baseOffset, String aside) throws IOException {
        return open(directory, baseOffset, OpenMode.REPLACE, aside);
    }

    /** Opens the files, and creates those that are missing. */
    static SegmentFiles open(PartitionFiles directory, long baseOffset) throws IOException {
        return open(directory, baseOffset, OpenMode.WRITE, "");
    }

    private static SegmentFiles open(PartitionFiles directory, long baseOffset, OpenMode mode, String aside)
            throws IOException {
        boolean isNew = mode == OpenMode.REPLACE;
        List<LogFile> opened = new ArrayList<>();
        try {
            for (String suffix : KINDS) {
                String path = directory.path(baseOffset, suffix + aside);
                boolean isThere = !isNew && directory.store().exists(path);
                opened.add(directory.store().open(path, isThere ? mode : OpenMode.REPLACE));
            }
            return new SegmentFiles(directory, baseOffset, opened.get(0), opened.get(1), opened.get(2));
        } catch (IOException e) {
            for (LogFile file : opened) {
                file.close();
                if (isNew) {
                    directory.store().delete(file.path());
                }
            }
            throw e;
        }
    }

    /** Returns the three files, the log file first. */
    List<LogFile> all() {
        return List.of(log, offsetIndex, timeIndex);
    }

    void force() throws IOException {
        for (LogFile file : all()) {
            file.force();
        }
    }

    void close() throws IOException {
        for (LogFile file : all()) {
            file.close();
        }
    }

    /** Closes and deletes the files, the log file first. */
    void delete() throws IOException {
        close();
        for (LogFile file : all()) {
            directory.store().delete(file.path());
        }
    }

    /** Renames the files out of the log, by a suffix. They stay open for readers that still use them. */
    void discard(String suffix) throws IOException {
        for (LogFile file : all()) {
            // A file that was deleted by mistake must not fail a compaction halfway through its swap.
            if (directory.store().exists(file.path())) {
                directory.store().rename(file.path(), file.path() + suffix);
            }
        }
    }

    /**
     * Closes and deletes the files after {@link #discard}, by their names. The renaming of this segment and of those
     * before it is made durable first, so that a power cut cannot leave a gap between segments.
     */
    void deleteDiscarded(String suffix) throws IOException {
        close();
        directory.store().syncDirectory(directory.directory());
        for (String kind : KINDS) {
            directory.store().delete(directory.path(baseOffset, kind) + suffix);
        }
    }
}
