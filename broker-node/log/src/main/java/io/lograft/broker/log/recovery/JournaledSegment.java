package io.lograft.broker.log.recovery;

import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.io.ReadOnlyLogFile;
import io.lograft.broker.log.journal.JournalEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Shows a segment file as it will be after the replay of its journal entries. It owns both files. */
final class JournaledSegment implements ReadOnlyLogFile {

    /** Where the journal has the batches of an entry. */
    private record Piece(long journalPosition, int sizeBytes) {}

    private final LogFile segment;
    private final LogFile journal;
    /** By their position in the segment. A round that was repeated begins at the same position, and is not shorter. */
    private final NavigableMap<Long, Piece> pieces = new TreeMap<>();

    /** Takes the entries in the order of writing, by the position of their batches in the journal. */
    JournaledSegment(LogFile segment, LogFile journal, Map<Long, JournalEntry> entries) {
        this.segment = segment;
        this.journal = journal;
        entries.forEach((at, entry) -> pieces.put((long) entry.position(), new Piece(at, entry.sizeBytes())));
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int count = Math.clamp(sizeBytes() - position, 0, target.remaining());
        ByteBuffer bytes = target.slice(target.position(), count);
        segment.read(bytes, position);
        // A write behind the end of a file leaves zeros before it.
        while (bytes.hasRemaining()) {
            bytes.put((byte) 0);
        }
        long first = Objects.requireNonNullElse(pieces.floorKey(position), position);
        for (Map.Entry<Long, Piece> piece :
                pieces.subMap(first, position + count).entrySet()) {
            long from = Math.max(position, piece.getKey());
            long to =
                    Math.min(position + count, piece.getKey() + piece.getValue().sizeBytes());
            if (from < to) {
                journal.read(
                        bytes.slice((int) (from - position), (int) (to - from)),
                        piece.getValue().journalPosition() + from - piece.getKey());
            }
        }
        target.position(target.position() + count);
        return count;
    }

    @Override
    public long sizeBytes() throws IOException {
        return Math.max(
                segment.sizeBytes(),
                pieces.lastKey() + pieces.lastEntry().getValue().sizeBytes());
    }

    @Override
    public String path() {
        return segment.path();
    }

    @Override
    public void close() throws IOException {
        try (segment) {
            journal.close();
        }
    }
}
