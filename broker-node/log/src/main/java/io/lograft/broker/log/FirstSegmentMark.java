package io.lograft.broker.log;

import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;
import java.util.List;

/**
 * An empty file whose name says that the segments below an offset were deleted on purpose. It exists from their
 * deletion until the log directory's checkpoint has the new log start. Without it, recovery could not tell retention
 * from lost files, and a log start that it guessed would spread to the intact replicas.
 *
 * <p>The file has no content, so that retention can free a full disk.
 */
final class FirstSegmentMark {
    static final String SUFFIX = ".log-start.tmp";

    private static final long NONE = -1;

    private final PartitionFiles files;
    private long offset;

    private FirstSegmentMark(PartitionFiles files, long offset) {
        this.files = files;
        this.offset = offset;
    }

    static FirstSegmentMark read(PartitionFiles files) throws IOException {
        List<Long> offsets = files.offsets(SUFFIX);
        return new FirstSegmentMark(files, offsets.isEmpty() ? NONE : offsets.getLast());
    }

    /** Returns the marked offset, or -1 if there is no mark. */
    long offset() {
        return offset;
    }

    /**
     * Records that the segments below this offset may be deleted. An fsync here would hold up appends. The directory
     * is fsynced before discarded files are deleted, and until then their names tell recovery the same.
     */
    void raiseTo(long baseOffset) throws IOException {
        if (baseOffset <= offset) {
            return;
        }
        FileStore store = files.store();
        try {
            if (offset == NONE) {
                store.open(files.path(baseOffset, SUFFIX), FileStore.OpenMode.REPLACE)
                        .close();
            } else {
                store.rename(files.path(offset, SUFFIX), files.path(baseOffset, SUFFIX));
            }
            offset = baseOffset;
        } catch (DiskFullException full) {
            // The segments must go all the same. A crash before the checkpoint then reports them as damaged.
            return;
        }
    }

    /** Returns true if a checkpoint with this log start makes the mark needless. */
    boolean isCoveredBy(long logStartOffset) {
        return offset != NONE && offset <= logStartOffset;
    }

    void delete() throws IOException {
        if (offset != NONE) {
            files.store().delete(files.path(offset, SUFFIX));
            offset = NONE;
        }
    }
}
