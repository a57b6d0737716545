package io.lograft.broker.log.recovery;

import io.lograft.broker.log.SegmentSurveyor;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.FileStore.OpenMode;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.journal.JournalEntry;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.model.EpochStart;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Brings a log's batches from the write-ahead journal back into their segment. It first shows them to the survey, which
 * changes no file. The replay may be interrupted and repeated at any point until {@link #finish}. Used by one thread.
 *
 * <p>Its cost follows the journal's contents, which {@code log.journal.bytes} bounds.
 */
final class JournalReplay implements SegmentSurveyor.Overlay {

    private final FileStore store;
    private final String folder;
    private final DirectoryJournals journals;
    private final List<JournaledSegmentMark> marks;

    JournalReplay(FileStore store, String folder, DirectoryJournals journals) throws IOException {
        this.store = store;
        this.folder = folder;
        this.journals = journals;
        this.marks = JournaledSegmentMark.among(store.list(folder));
    }

    /** Reads what the journals hold for the log. */
    JournalSurvey survey() throws IOException {
        List<EpochStart> epochs = new ArrayList<>();
        List<JournalEntry> entries = new ArrayList<>();
        long endOffset = 0;
        long doubtfulFrom = Long.MAX_VALUE;
        List<RecoveryStep.Refuse> refusals = new ArrayList<>();
        for (JournaledSegmentMark mark : marks) {
            journals.forEachEntry(mark, (entry, batches) -> {
                entries.add(entry);
                addEpochs(batches, epochs);
            });
            OptionalLong missingEnd = journals.missingEndOf(mark);
            if (missingEnd.isPresent()) {
                endOffset = Math.max(endOffset, missingEnd.getAsLong());
                doubtfulFrom = Math.min(doubtfulFrom, mark.segmentBase());
            }
            journals.damageOf(mark)
                    .ifPresent(damage -> refusals.add(new RecoveryStep.Refuse(
                            mark.journal().fileName(),
                            0,
                            mark.segmentBase(),
                            damage + "; " + folder + " relies on this journal",
                            Optional.empty())));
        }
        return new JournalSurvey(
                !marks.isEmpty(),
                entries.stream().mapToLong(JournalEntry::sizeBytes).sum(),
                entries.stream().mapToLong(JournalEntry::nextOffset).reduce(endOffset, Math::max),
                doubtfulFrom,
                epochs,
                refusals.stream().findFirst());
    }

    /** The checksum of a journal's block covers the leader epochs of its batches. */
    private static void addEpochs(ByteBuffer batches, List<EpochStart> epochs) {
        for (long at = batches.position(); at + BatchHeader.SIZE_BYTES <= batches.limit(); ) {
            BatchHeader batch = BatchHeader.read(batches, (int) at);
            if (epochs.isEmpty() || epochs.getLast().epoch() != batch.leaderEpoch()) {
                epochs.add(new EpochStart(batch.leaderEpoch(), batch.baseOffset()));
            }
            at += Math.max(batch.sizeBytes(), BatchHeader.SIZE_BYTES);
        }
    }

    @Override
    public LogFile over(long baseOffset, LogFile segment) throws IOException {
        LogFile shown = segment;
        for (JournaledSegmentMark mark : marks) {
            Map<Long, JournalEntry> entries = mark.segmentBase() == baseOffset ? journals.entriesOf(mark) : Map.of();
            if (!entries.isEmpty()) {
                shown = new JournaledSegment(shown, store.open(mark.journal().fileName(), OpenMode.READ), entries);
            }
        }
        return shown;
    }

    /** Completes and forces the segments that rely on a journal. The plan deals with a segment that is missing. */
    void run() throws IOException {
        for (JournaledSegmentMark mark : marks) {
            String path = SegmentSurveyor.pathOf(folder, mark.segmentBase());
            if (store.exists(path)) {
                try (LogFile segment = store.open(path, OpenMode.WRITE)) {
                    journals.forEachEntry(mark, (entry, batches) -> rewrite(segment, entry.position(), batches));
                    segment.force();
                }
            }
        }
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

    /** Deletes the marks once the log is recovered and no longer depends on a journal. */
    void finish() throws IOException {
        for (JournaledSegmentMark mark : marks) {
            store.delete(folder + "/" + mark.fileName());
        }
        if (!marks.isEmpty()) {
            store.syncDirectory(folder);
        }
    }
}
