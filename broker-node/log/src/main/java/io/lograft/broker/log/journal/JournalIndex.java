package io.lograft.broker.log.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Indexes the entries of a log directory's write-ahead journal by log segment, so that each segment's entries can be
 * replayed after a crash. A segment is identified by its marker file, a {@link JournaledSegmentMark}. To save heap, the
 * index keeps only each entry's file position (4 bytes), and not the entry (over 100 bytes). Immutable.
 */
public final class JournalIndex {
    /** Takes an entry with its batches. */
    @FunctionalInterface
    public interface Reader {
        void accept(JournalEntry entry, ByteBuffer batches) throws IOException;
    }

    static final JournalIndex EMPTY = new JournalIndex(Map.of(), Optional.empty(), new MissingJournalBlockTracker(0));

    /** By the number of the mark, in the order of writing. */
    private final Map<Long, int[]> positions;

    private final Optional<String> damage;
    private final MissingJournalBlockTracker gaps;

    private JournalIndex(Map<Long, int[]> positions, Optional<String> damage, MissingJournalBlockTracker gaps) {
        this.positions = positions;
        this.damage = damage;
        this.gaps = gaps;
    }

    static JournalIndex damaged(String damage) {
        return new JournalIndex(Map.of(), Optional.of(damage), MissingJournalBlockTracker.unknown());
    }

    public static JournalIndex read(JournalId id, JournalContents.Source file, long sizeBytes) throws IOException {
        JournalContents contents = JournalContents.read(id, file, sizeBytes);
        if (contents.blocks().isEmpty()) {
            return damaged(contents.damage().orElse("it has no whole block"));
        }
        MissingJournalBlockTracker gaps = new MissingJournalBlockTracker(
                contents.blocks().getLast().header().neededFrom());
        Map<Long, IntStream.Builder> found = new HashMap<>();
        for (JournalContents.Block block : contents.blocks()) {
            Optional<List<JournalContents.Stored>> entries = contents.entriesOf(block, file);
            if (entries.isEmpty()) {
                return damaged("the block at position " + block.position() + " has changed while it was read");
            }
            gaps.add(block, entries.get(), file);
            for (JournalContents.Stored stored : entries.get()) {
                found.computeIfAbsent(stored.entry().mark(), mark -> IntStream.builder())
                        .add(Math.toIntExact(stored.batchesPosition() - JournalEntry.HEADER_BYTES));
            }
        }
        Map<Long, int[]> positions = new HashMap<>();
        for (Long mark : List.copyOf(found.keySet())) {
            positions.put(mark, found.remove(mark).build().toArray());
        }
        return new JournalIndex(positions, contents.damage(), gaps);
    }

    Optional<String> damageOf(JournaledSegmentMark mark) {
        return gaps.knowsEndOf(mark) ? Optional.empty() : damage;
    }

    OptionalLong missingEndOf(JournaledSegmentMark mark) {
        return gaps.missingEndOf(mark);
    }

    /** Returns false if damage to the journal may have destroyed entries of the segment that this mark identifies. */
    public boolean isWholeFor(JournaledSegmentMark mark) {
        return damageOf(mark).isEmpty() && missingEndOf(mark).isEmpty();
    }

    /** The entries of a mark, by the position of their batches in the journal. */
    public Map<Long, JournalEntry> entriesOf(JournaledSegmentMark mark, JournalContents.Source file)
            throws IOException {
        Map<Long, JournalEntry> entries = new LinkedHashMap<>();
        for (int position : positions.getOrDefault(mark.number(), new int[0])) {
            JournalEntry entry = JournalEntry.read(JournalContents.bytes(file, position, JournalEntry.HEADER_BYTES));
            entries.put((long) position + JournalEntry.HEADER_BYTES, entry);
        }
        return entries;
    }

    boolean hasEntries(JournaledSegmentMark mark) {
        return positions.containsKey(mark.number());
    }

    /** Reads the entries of a mark that {@link #hasEntries}, in the order of writing. */
    void forEach(JournaledSegmentMark mark, JournalContents.Source file, Reader reader) throws IOException {
        for (int position : positions.get(mark.number())) {
            JournalEntry entry = entryAt(mark, file, position);
            reader.accept(
                    entry, JournalContents.bytes(file, (long) position + JournalEntry.HEADER_BYTES, entry.sizeBytes()));
        }
    }

    /** Reads an entry again. Beside a running broker, other entries may have overwritten it. */
    private static JournalEntry entryAt(JournaledSegmentMark mark, JournalContents.Source file, int position)
            throws IOException {
        ByteBuffer header = JournalContents.bytes(file, position, JournalEntry.HEADER_BYTES);
        JournalEntry entry = header.remaining() == JournalEntry.HEADER_BYTES ? JournalEntry.read(header) : null;
        if (entry == null
                || entry.mark() != mark.number()
                || entry.position() < 0
                || entry.sizeBytes() < 0
                || entry.sizeBytes() > JournalBlock.SIZE_BYTES_MAX) {
            throw new IOException(
                    mark.journal().fileName() + " has changed at position " + position + " while it was read");
        }
        return entry;
    }
}
