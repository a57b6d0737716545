package io.lograft.broker.log;

import io.lograft.broker.log.buffer.BufferedLogFile;
import io.lograft.broker.log.io.Closeables;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.FileStore.OpenMode;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.io.ReleasableLogFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates, opens, renames and deletes a segment's log file and two index files, regardless of their content.
 *
 * <p>A closed segment releases its files until their next use, so a long retention costs little memory.
 */
final class SegmentFiles implements ReleasableLogFile.Location {
    private static final List<String> KINDS =
            List.of(PartitionFiles.LOG_SUFFIX, PartitionFiles.INDEX_SUFFIX, PartitionFiles.TIME_INDEX_SUFFIX);

    private final PartitionFiles directory;
    private final long baseOffset;
    private final ReleasableLogFile log;
    private final BufferedLogFile bufferedLog;
    private final ReleasableLogFile offsetIndex;
    private final ReleasableLogFile timeIndex;

    private SegmentFiles(PartitionFiles directory, long baseOffset, String aside, List<LogFile> opened) {
        this.directory = directory;
        this.baseOffset = baseOffset;
        this.log = releasable(KINDS.get(0), aside, opened.get(0));
        this.bufferedLog = new BufferedLogFile(log);
        this.offsetIndex = releasable(KINDS.get(1), aside, opened.get(1));
        this.timeIndex = releasable(KINDS.get(2), aside, opened.get(2));
    }

    private ReleasableLogFile releasable(String kind, String aside, LogFile file) {
        // A concatenation would give each file a string of its own.
        return new ReleasableLogFile(this, aside.isEmpty() ? kind : kind + aside, file);
    }

    /** Creates empty files, whose names end with {@code aside}. The names are not durable yet. */
    static SegmentFiles create(PartitionFiles directory, long baseOffset, String aside) throws IOException {
        return open(directory, baseOffset, OpenMode.REPLACE, aside);
    }

    /** Opens the files, and creates those that are missing. */
    static SegmentFiles open(PartitionFiles directory, long baseOffset) throws IOException {
        return open(directory, baseOffset, OpenMode.WRITE, "");
    }

    /** Takes over the open log file, offset index and time index. */
    static SegmentFiles of(PartitionFiles directory, long baseOffset, List<LogFile> opened) {
        return new SegmentFiles(directory, baseOffset, "", opened);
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
            return new SegmentFiles(directory, baseOffset, aside, opened);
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

    PartitionFiles directory() {
        return directory;
    }

    long baseOffset() {
        return baseOffset;
    }

    BufferedLogFile log() {
        return bufferedLog;
    }

    LogFile offsetIndex() {
        return offsetIndex;
    }

    LogFile timeIndex() {
        return timeIndex;
    }

    @Override
    public FileStore store() {
        return directory.store();
    }

    @Override
    public String path(String suffix) {
        return directory.path(baseOffset, suffix);
    }

    /** Returns the three files, the log file first. */
    List<LogFile> all() {
        return List.of(bufferedLog, offsetIndex, timeIndex);
    }

    /** Frees the memory of the files that are idle and durable, until their next use. */
    void release() throws IOException {
        log.release();
        offsetIndex.release();
        timeIndex.release();
    }

    /** Keeps the files usable for readers. It must precede a change of their names, unless they are closed. */
    void keepOpen() throws IOException {
        log.keepOpen();
        offsetIndex.keepOpen();
        timeIndex.keepOpen();
    }

    void force() throws IOException {
        for (LogFile file : all()) {
            file.force();
        }
    }

    void close() throws IOException {
        Closeables.closeAll(all());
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
        keepOpen();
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
