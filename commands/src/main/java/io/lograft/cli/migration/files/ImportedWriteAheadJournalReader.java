package io.lograft.cli.migration.files;

import io.lograft.broker.log.io.ReadOnlyFiles;
import io.lograft.broker.log.journal.JournalId;
import io.lograft.broker.log.journal.JournalIndex;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the write-ahead journals that an uncleanly stopped Lograft broker left in a log directory that is being
 * imported. It does not modify them.
 */
final class ImportedWriteAheadJournalReader implements Closeable {
    private record Opened(ReadOnlyFiles.ReadOnlyFile file, JournalIndex index) {}

    private final Path directory;
    private final Map<JournalId, Optional<Opened>> journals = new HashMap<>();

    ImportedWriteAheadJournalReader(Path directory) {
        this.directory = directory;
    }

    /** Returns the journals' bytes for a segment, found through the marks in its partition's directory. */
    JournalSegmentOverlay overlayOf(Path segment, List<JournaledSegmentMark> marks) throws IOException {
        NavigableMap<Long, JournalSegmentOverlay.Range> runs = new TreeMap<>();
        for (JournaledSegmentMark mark : marks) {
            Optional<Opened> journal = open(mark.journal());
            if (journal.isPresent() && mark.segmentBase() == KafkaReplicaFiles.baseOffset(segment)) {
                ReadOnlyFiles.ReadOnlyFile file = journal.get().file();
                journal.get()
                        .index()
                        .entriesOf(mark, file::read)
                        .forEach((at, entry) -> runs.put(
                                (long) entry.position(), new JournalSegmentOverlay.Range(file, at, entry.sizeBytes())));
            }
        }
        return new JournalSegmentOverlay(runs);
    }

    /**
     * Returns false if a write-ahead journal or a segment that the marker files refer to is missing, or if damage may
     * have destroyed their journal entries.
     */
    boolean areIntactFor(List<JournaledSegmentMark> marks, List<Path> segments) throws IOException {
        for (JournaledSegmentMark mark : marks) {
            if (open(mark.journal())
                            .filter(journal -> journal.index().isWholeFor(mark))
                            .isEmpty()
                    || segments.stream()
                            .allMatch(segment -> KafkaReplicaFiles.baseOffset(segment) < mark.segmentBase())) {
                return false;
            }
        }
        return true;
    }

    private Optional<Opened> open(JournalId id) throws IOException {
        if (!journals.containsKey(id)) {
            Optional<ReadOnlyFiles.ReadOnlyFile> file =
                    ReadOnlyFiles.open(directory.resolve(id.fileName()).toString());
            journals.put(
                    id,
                    file.isEmpty()
                            ? Optional.empty()
                            : Optional.of(new Opened(
                                    file.get(),
                                    JournalIndex.read(
                                            id, file.get()::read, file.get().sizeBytes()))));
        }
        return journals.get(id);
    }

    @Override
    public void close() throws IOException {
        for (Opened journal :
                journals.values().stream().flatMap(Optional::stream).toList()) {
            journal.file().close();
        }
    }
}
