package io.lograft.broker.log;

import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.journal.JournalEntry;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.broker.log.recovery.LogCheckpoints;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Writes a log's batches from the write-ahead journal back into their segment, before {@link LogLoader} runs. It may
 * be interrupted and repeated at any point until {@link #finish}. Runs once per log, on any thread.
 */
final class JournalReplay {
    private final PartitionFiles files;
    private final List<JournaledSegmentMark> marks;
    private long endOffset;
    /** From here on the log may lack batches that a damaged block had, even below its recovery point. */
    private long doubtfulFrom = Long.MAX_VALUE;

    private JournalReplay(PartitionFiles files) throws IOException {
        this.files = files;
        this.marks = JournaledSegmentMark.among(files.store().list(files.directory()));
    }

    /**
     * Completes and forces the segments that rely on a journal.
     *
     * @throws CorruptLogException if damage of such a journal hides where the log has ended
     */
    static JournalReplay run(PartitionFiles files, DirectoryJournals journals) throws IOException {
        JournalReplay replay = new JournalReplay(files);
        for (JournaledSegmentMark mark : replay.marks) {
            replay.replay(mark, journals);
            replay.requireKnownEnd(mark, journals);
        }
        return replay;
    }

    /** Replays the entries that are left, for a log whose loss is accepted. */
    static JournalReplay salvage(PartitionFiles files, DirectoryJournals journals) throws IOException {
        JournalReplay replay = new JournalReplay(files);
        for (JournaledSegmentMark mark : replay.marks) {
            replay.replay(mark, journals);
        }
        return replay;
    }

    private void requireKnownEnd(JournaledSegmentMark mark, DirectoryJournals journals) throws IOException {
        Optional<String> damage = journals.damageOf(mark);
        if (damage.isPresent()) {
            throw new CorruptLogException(
                    mark.journal().fileName(),
                    0,
                    mark.segmentBase(),
                    damage.get() + "; " + files.directory() + " relies on this journal");
        }
    }

    private void replay(JournaledSegmentMark mark, DirectoryJournals journals) throws IOException {
        journals.missingEndOf(mark).ifPresent(end -> {
            endOffset = Math.max(endOffset, end);
            doubtfulFrom = Math.min(doubtfulFrom, mark.segmentBase());
        });
        String path = files.path(mark.segmentBase(), PartitionFiles.LOG_SUFFIX);
        if (!files.store().exists(path)) {
            // The recovery finds out by the end offset whether records are missing.
            journals.forEachEntry(mark, (entry, batches) -> noteEnd(entry));
            return;
        }
        try (LogFile segment = files.store().open(path, FileStore.OpenMode.WRITE)) {
            journals.forEachEntry(mark, (entry, batches) -> {
                noteEnd(entry);
                rewrite(segment, entry.position(), batches);
            });
            segment.force();
        }
    }

    private void noteEnd(JournalEntry entry) {
        endOffset = Math.max(endOffset, entry.nextOffset());
    }

    /**
     * Writes batches even if the segment seems to have them, because after a failed write-back the page cache keeps
     * bytes that no fsync will write. Only on a full disk are the existing bytes accepted, so that a killed broker can
     * still start.
     */
    private static void rewrite(LogFile segment, int position, ByteBuffer batches) throws IOException {
        try {
            segment.write(position, batches.duplicate());
        } catch (DiskFullException full) {
            if (!batches.equals(read(segment, position, batches.remaining()))) {
                throw full;
            }
        }
    }

    private static ByteBuffer read(LogFile file, long position, int count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(count);
        file.read(bytes, position);
        return bytes.flip();
    }

    /**
     * Adds the replay's results to the checkpoints. A log with a mark was not closed cleanly, even if its directory is
     * marked clean.
     */
    LogLoader.Checkpoints addTo(LogCheckpoints checkpoints) {
        return new LogLoader.Checkpoints(
                checkpoints.isClean() && marks.isEmpty(),
                checkpoints.recoveryPoint(),
                checkpoints.highWatermark(),
                checkpoints.logStartOffset(),
                endOffset,
                doubtfulFrom);
    }

    /** Deletes the marks once the log is recovered and no longer depends on a journal. */
    void finish() throws IOException {
        for (JournaledSegmentMark mark : marks) {
            files.deleteMark(mark);
        }
        if (!marks.isEmpty()) {
            files.store().syncDirectory(files.directory());
        }
    }
}
