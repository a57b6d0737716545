package io.lograft.broker.log;

import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.JournalEntry;
import io.lograft.broker.log.journal.JournalWrite;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.util.Optional;

/**
 * Connects one partition's log to the write-ahead journal, the file through which all partitions of a log directory
 * share one fsync. Only appends to the active segment are journaled.
 *
 * <p>A segment's journal entries are valid only while the segment has a marker file ({@link JournaledSegmentMark}).
 * That file is created only for the active segment, and must be deleted before the segment changes in any way other
 * than an append:
 *
 * <ul>
 *   <li>The log calls {@link #detach} before it is truncated, emptied or cleanly closed.
 *   <li>Retention and compaction wait for the flush that fsyncs the closed segment and deletes its marker file.
 * </ul>
 *
 * <p>The journal takes its bytes from the {@code LogTailCache}. If that lacks them, it reads the segment, and a busy segment
 * has them in its write buffer.
 *
 * <p>Owned by: partition loop.
 */
final class PartitionJournalLink {
    /**
     * A larger round forces its segment, so that bulk writes reach the disk once. Four full batches of Kafka's
     * default size still fit. Above this size the journal saves no CPU time.
     */
    static final int ROUND_BYTES_MAX = 64 << 10;

    /**
     * The journal marker files that a flush deletes and creates once it has fsynced the segments.
     *
     * @param ending the mark to delete, or null
     * @param beginning the mark to create, or null
     * @param journal the journal of the new mark; null if no mark is created
     */
    record Change(JournaledSegmentMark ending, JournaledSegmentMark beginning, WriteAheadJournal journal) {
        static final Change NONE = new Change(null, null, null);

        /**
         * Deletes and creates the marks, and returns true if a new one was created. If disk space or file descriptors
         * run out, the log continues without the journal.
         */
        boolean apply(PartitionFiles files) throws IOException {
            if (ending != null) {
                deleteMark(files, ending);
            }
            if (beginning == null) {
                return false;
            }
            try {
                journal.create();
                createMark(files, beginning);
                return true;
            } catch (IOException failed) {
                if (DiskFault.of(failed) == DiskFault.DIRECTORY) {
                    throw failed;
                }
                return false;
            }
        }
    }

    private final PartitionFiles files;
    private final PartitionId partition;
    /** The mark that is durable, and its segment. Both are null while there is none. */
    private JournaledSegmentMark mark;

    private Segment marked;

    PartitionJournalLink(PartitionFiles files, PartitionId partition) {
        this.files = files;
        this.partition = partition;
    }

    /** The segment's batches from a position on, if the journal can make them durable. */
    Optional<JournalWrite> write(WriteAheadJournal journal, Segment active, int position, LogTailCache tail) {
        if (marked != active) {
            return Optional.empty();
        }
        JournalEntry entry = new JournalEntry(
                partition, mark.number(), position, active.sizeBytes() - position, active.nextOffset());
        boolean fits = isSmall(entry.sizeBytes()) && entry.storedBytes() <= journal.entriesBytesMax();
        return fits
                ? Optional.of(new JournalWrite(entry, active.log(), tail.last(entry.sizeBytes(), active.nextOffset())))
                : Optional.empty();
    }

    /**
     * Returns the change of marks for a round that fsyncs the segments. A small round creates a mark, because more
     * small rounds are likely.
     */
    Change change(Optional<WriteAheadJournal> journal, Segment active, int roundBytes) {
        if (marked == active) {
            return Change.NONE;
        }
        return journal.filter(usable -> isSmall(roundBytes))
                .map(usable -> new Change(mark, usable.newMark(active.baseOffset()), usable))
                .orElseGet(() -> new Change(mark, null, null));
    }

    /** Returns whether the journal is likely to take a segment's unflushed bytes, in the running round and the next. */
    boolean expects(Segment active, int unflushedBytes) {
        return marked == active && unflushedBytes <= 2 * ROUND_BYTES_MAX;
    }

    private static boolean isSmall(int roundBytes) {
        return roundBytes > 0 && roundBytes <= ROUND_BYTES_MAX;
    }

    /** Applies the mark changes of a successful round. */
    void completed(PartitionFlushRound round) {
        Change change = round.work().marks();
        if (round.hasMarked()) {
            mark = change.beginning();
            marked = round.work().active();
        } else if (change.ending() != null) {
            mark = null;
            marked = null;
        }
    }

    /** Deletes the mark created by a void round. It has no journal entries. */
    void discarded(PartitionFlushRound round) throws IOException {
        if (round.hasMarked()) {
            deleteMark(files, round.work().marks().beginning());
        }
    }

    boolean hasMarkBelow(long offset) {
        return mark != null && mark.segmentBase() < offset;
    }

    /** Fsyncs the marked segment and durably deletes its mark, which invalidates its journal entries. */
    void detach() throws IOException {
        if (mark != null) {
            marked.force();
            // The epoch marks take over from the journal.
            files.store().syncDirectory(files.directory());
            deleteMark(files, mark);
            files.store().syncDirectory(files.directory());
            mark = null;
            marked = null;
        }
    }

    /** Creates a journal mark, which becomes durable with the directory's next fsync. */
    private static void createMark(PartitionFiles files, JournaledSegmentMark mark) throws IOException {
        files.store()
                .open(files.pathOf(mark.fileName()), FileStore.OpenMode.REPLACE)
                .close();
    }

    private static void deleteMark(PartitionFiles files, JournaledSegmentMark mark) throws IOException {
        files.store().delete(files.pathOf(mark.fileName()));
    }
}
