package io.lograft.broker.remote.read;

import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.read.RemoteChunkCache.Position;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Keeps, for each sequential reader of remote storage, the manifest entries that it will need next: the rest of its
 * page, and the entries after that page. A reader is known only by its position. Thread-safe.
 *
 * <p>One reader never evicts the entries of another, because readers that take turns would then always find theirs
 * gone. If room is scarce, each reader keeps fewer entries. Entries count only while their manifest is the current one,
 * because the leader deletes what a newer manifest has dropped.
 */
final class UpcomingEntryCache {
    /** The objects of a whole page, and the next 32 pages. */
    private static final int READER_ENTRIES_MAX = 160;

    /** A reader takes at most the free room divided by this, which leaves room for the readers after it. */
    private static final int FREE_ROOM_DIVISOR = 8;

    /** How long the entries wait for a reader that is away. */
    static final long IDLE_MS = 60_000;

    /** @param entries ascending, without gaps, and at least one */
    private record Upcoming(String manifestKey, List<RemoteObject> entries, long usedMs) {}

    private final long entriesMax;
    private final LongSupplier nowMs;

    /** By the base offset of the first entry. */
    private final NavigableMap<Position, Upcoming> readers = new TreeMap<>(Position.ORDER);

    private long entryCount;

    UpcomingEntryCache(long bytesMax, LongSupplier nowMs) {
        this.entriesMax = bytesMax / MemoryPlan.MANIFEST_ENTRY_BYTES;
        this.nowMs = nowMs;
    }

    synchronized long usedBytes() {
        return entryCount * MemoryPlan.MANIFEST_ENTRY_BYTES;
    }

    /** Returns the kept entries from the one that holds the position, or an empty list. */
    synchronized List<RemoteObject> from(Position position, String manifestKey) {
        return holding(position)
                .map(Map.Entry::getValue)
                .filter(upcoming -> upcoming.manifestKey().equals(manifestKey))
                .map(upcoming -> upcoming.entries()
                        .subList(
                                countBelow(upcoming.entries(), position),
                                upcoming.entries().size()))
                .orElse(List.of());
    }

    /** Keeps as many of these entries as there is room for, in place of those that were kept from the position on. */
    synchronized void keep(Position position, String manifestKey, List<RemoteObject> entries) {
        removeFrom(position);
        long countMax = Math.min(READER_ENTRIES_MAX, (entriesMax - entryCount) / FREE_ROOM_DIVISOR);
        put(position, manifestKey, entries.subList(0, (int) Math.min(countMax, entries.size())), nowMs.getAsLong());
    }

    /** Notes that a reader has read the record at this position, and drops its object if that ends there. */
    synchronized void passed(Position position, String manifestKey) {
        List<RemoteObject> entries = from(position, manifestKey);
        removeFrom(position);
        int passedCount = countBelow(entries, position.at(position.offset() + 1));
        put(position, manifestKey, entries.subList(passedCount, entries.size()), nowMs.getAsLong());
    }

    /** Drops the entries of readers that are away. */
    synchronized void tick() {
        long now = nowMs.getAsLong();
        readers.entrySet().stream()
                .filter(reader -> now - reader.getValue().usedMs() >= IDLE_MS)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
    }

    private Optional<Map.Entry<Position, Upcoming>> holding(Position position) {
        return Optional.ofNullable(readers.floorEntry(position))
                .filter(reader -> reader.getKey().at(position.offset()).equals(position)
                        && position.offset()
                                < reader.getValue().entries().getLast().nextOffset());
    }

    /** The entries below the position stay, because their reader has yet to get there. */
    private void removeFrom(Position position) {
        holding(position).map(Map.Entry::getKey).ifPresent(key -> {
            Upcoming former = remove(key);
            List<RemoteObject> below = former.entries().subList(0, countBelow(former.entries(), position));
            put(position, former.manifestKey(), below, former.usedMs());
        });
    }

    private static int countBelow(List<RemoteObject> entries, Position position) {
        int count = 0;
        while (count < entries.size() && entries.get(count).nextOffset() <= position.offset()) {
            count++;
        }
        return count;
    }

    private void put(Position inPartition, String manifestKey, List<RemoteObject> entries, long usedMs) {
        if (!entries.isEmpty()) {
            Upcoming former = readers.put(
                    inPartition.at(entries.getFirst().baseOffset()),
                    new Upcoming(manifestKey, List.copyOf(entries), usedMs));
            entryCount +=
                    entries.size() - (former == null ? 0 : former.entries().size());
        }
    }

    private Upcoming remove(Position key) {
        Upcoming former = readers.remove(key);
        entryCount -= former.entries().size();
        return former;
    }
}
