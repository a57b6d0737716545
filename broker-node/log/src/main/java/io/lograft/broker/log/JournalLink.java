package io.lograft.broker.log;

import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.journal.JournalEntry;
import io.lograft.broker.log.journal.JournalMark;
import io.lograft.broker.log.journal.JournalWrite;
import io.lograft.broker.log.journal.LogJournal;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.util.Optional;

/**
 * A log's tie to the journal. Only the segment that is written to may have a {@link JournalMark}, and only that segment's
 * growth goes into the journal. Everything else that changes a segment happens after the mark is gone:
 *
 * <ul>
 *   <li>A truncation, a new start and a clean close call {@link #leave} first.
 *   <li>Retention and compaction wait for the round that forces the closed segment, which deletes its mark.
 * </ul>
 *
 * <p>Owned by: partition loop.
 */
final class JournalLink {
    /**
     * A larger round forces its segment, so that bulk writes reach the disk once. A full batch of Kafka's default size
     * is larger.
     */
    static final int ROUND_BYTES_MAX = 12 << 10;

    /**
     * What a round does to the marks once it has forced the segments.
     *
     * @param ending null if no mark is deleted
     * @param beginning null if none is made
     * @param journal null if none is made
     */
    record Change(JournalMark ending, JournalMark beginning, LogJournal journal) {
        static final Change NONE = new Change(null, null, null);

        /** True if the new mark was made. Without room or a file descriptor for it, the log does without the journal. */
        boolean apply(PartitionFiles files) throws IOException {
            if (ending != null) {
                files.deleteMark(ending);
            }
            if (beginning == null) {
                return false;
            }
            try {
                journal.create();
                files.createMark(beginning);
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
    private JournalMark mark;

    private Segment marked;

    JournalLink(PartitionFiles files, PartitionId partition) {
        this.files = files;
        this.partition = partition;
    }

    /** The segment's batches from a position on, if the journal can make them durable. */
    Optional<JournalWrite> write(LogJournal journal, Segment active, int position) {
        if (marked != active) {
            return Optional.empty();
        }
        JournalEntry entry = new JournalEntry(
                partition, mark.number(), position, active.sizeBytes() - position, active.nextOffset());
        boolean fits = isSmall(entry.sizeBytes()) && entry.storedBytes() <= journal.entriesBytesMax();
        return fits ? Optional.of(new JournalWrite(entry, active.log())) : Optional.empty();
    }

    /** The change for a round that forces the segments. A small round leads one to expect more of them. */
    Change change(Optional<LogJournal> journal, Segment active, int roundBytes) {
        if (marked == active) {
            return Change.NONE;
        }
        return journal.filter(usable -> isSmall(roundBytes))
                .map(usable -> new Change(mark, usable.newMark(active.baseOffset()), usable))
                .orElseGet(() -> new Change(mark, null, null));
    }

    private static boolean isSmall(int roundBytes) {
        return roundBytes > 0 && roundBytes <= ROUND_BYTES_MAX;
    }

    /** Takes note of a round that counts. */
    void completed(FlushRound round) {
        Change change = round.work().marks();
        if (round.hasMarked()) {
            mark = change.beginning();
            marked = round.work().active();
        } else if (change.ending() != null) {
            mark = null;
            marked = null;
        }
    }

    /** The mark of a round that counts for nothing has no entries, and gets none. */
    void discarded(FlushRound round) throws IOException {
        if (round.hasMarked()) {
            files.deleteMark(round.work().marks().beginning());
        }
    }

    boolean hasMarkBelow(long offset) {
        return mark != null && mark.segmentBase() < offset;
    }

    /** Makes the log complete without the journal, and voids its entries there, durably. */
    void leave() throws IOException {
        if (mark != null) {
            marked.force();
            files.deleteMark(mark);
            files.store().syncDirectory(files.directory());
            mark = null;
            marked = null;
        }
    }
}
