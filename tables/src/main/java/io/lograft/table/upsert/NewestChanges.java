package io.lograft.table.upsert;

import io.lograft.table.commit.ChangeOrder;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.apache.iceberg.types.Comparators;

/**
 * Finds the newest change of each key among the changes of a round and the rows of a table. Which one that is does not
 * depend on how the records were divided into rounds, or on which partition was read first.
 *
 * <p>A change that leaves out a value takes it from the row before it. That row can be in another partition, where
 * later changes to it may still be unread. The value then counts as unknown. A row in the same
 * partition is trusted, which is wrong only for a key that has left its partition and returned.
 *
 * <p>Create it with the round's changes. Then show it what the table has, with {@link #replaces} and {@link
 * #noteDeletedKey}. Then ask for the {@link #rows} and the {@link #deletions} to write.
 */
public final class NewestChanges {
    /**
     * A row to write, and where the values are that its change leaves out.
     *
     * @param holders the earlier changes of the round that have such values, by column id
     * @param stored the row that has the other values, if the table has it
     */
    public record Row(RowChange change, Map<Integer, RowChange> holders, Optional<StoredRow> stored) {
        /** Returns the ids of the columns that come from a stored row. */
        public List<Integer> storedColumns() {
            return change.leftOut().stream()
                    .filter(column -> !holders.containsKey(column))
                    .toList();
        }
    }

    /**
     * A row as one change of the round has left it.
     *
     * @param previous null unless the change leaves out values, and directly follows that row
     * @param storedKeys without a usable previous version, the values are in the first stored row that has one of these keys
     */
    private record Version(RowChange change, Version previous, List<ByteBuffer> storedKeys) {}

    /** What is known about one key. */
    private static final class KeyState {
        /** The newest change of the round. Null if only the key's stored row is of interest. */
        RowChange change;

        /** The newest row of the round. It outlasts a deletion, because the row may continue under another key. */
        Version row;

        /** Null unless the table has a row. */
        StoredRow stored;

        /** The newest deletion of earlier rounds in each partition. */
        List<ChangeOrder> deletions = List.of();

        void noteDeletion(ChangeOrder deletion) {
            Map<Integer, ChangeOrder> newest = new HashMap<>(Map.of(deletion.partition(), deletion));
            for (ChangeOrder known : deletions) {
                newest.merge(
                        known.partition(), known, BinaryOperator.maxBy(Comparator.comparingLong(ChangeOrder::timeUs)));
            }
            deletions = List.copyOf(newest.values());
        }

        /** Returns true if the table has a newer change of this key, which is possible if the key has moved. */
        boolean isOutdated(RowChange own) {
            return stored == null
                    ? !deletions.stream().allMatch(own.order()::replaces)
                    : !own.order().replaces(stored.order());
        }

        boolean isNewest() {
            return change != null && !isOutdated(change);
        }
    }

    private final Map<ByteBuffer, KeyState> states = new HashMap<>();
    private final NavigableSet<ByteBuffer> sortedKeys = new TreeSet<>(Comparators.unsignedBytes());

    /** The round's newest truncation in each partition. */
    private final Map<Integer, ChangeOrder> truncations = new HashMap<>();

    /** All partitions have been read up to this time. */
    private final long completeUpToUs;

    private Optional<ChangeOrder> newestTruncation;

    /**
     * Applies the changes to each other.
     *
     * @param changes in the order of reading
     * @param unfinished the partitions that may have more records than were read
     * @param truncation the newest one of earlier rounds
     */
    public NewestChanges(List<RowChange> changes, Set<Integer> unfinished, Optional<ChangeOrder> truncation) {
        Map<Integer, Long> reachedUs = new HashMap<>();
        changes.stream()
                .filter(change -> change.kind() != RowChange.Kind.TOMBSTONE)
                .forEach(change -> reachedUs.merge(
                        change.order().partition(), change.order().timeUs(), Math::max));
        completeUpToUs = unfinished.stream()
                .mapToLong(partition -> reachedUs.getOrDefault(partition, ChangeOrder.NO_TIME))
                .min()
                .orElse(Long.MAX_VALUE);
        newestTruncation = truncation;
        for (RowChange change : inOrderOfTime(changes)) {
            if (change.isOfOtherTable()
                    || newestTruncation.map(change.order()::replaces).orElse(true)) {
                apply(change);
            }
        }
        changes.stream()
                .filter(change -> !change.leftOut().isEmpty())
                .flatMap(change -> Stream.of(change.key(), change.formerKey()))
                .forEach(key -> states.computeIfAbsent(key, first -> new KeyState()));
        sortedKeys.addAll(states.keySet());
    }

    /** Merges the partitions by time, and keeps the order within each. */
    private static List<RowChange> inOrderOfTime(List<RowChange> changes) {
        Map<Integer, Deque<RowChange>> byPartition = new HashMap<>();
        for (RowChange change : changes) {
            Deque<RowChange> earlier =
                    byPartition.computeIfAbsent(change.order().partition(), first -> new ArrayDeque<>());
            if (!repeatsDeletion(change, earlier.peekLast())) {
                earlier.add(change);
            }
        }
        PriorityQueue<Deque<RowChange>> partitions = new PriorityQueue<>(Comparator.comparingLong(
                        (Deque<RowChange> rest) -> rest.getFirst().order().timeUs())
                .thenComparingInt(rest -> rest.getFirst().index()));
        partitions.addAll(byPartition.values());
        List<RowChange> merged = new ArrayList<>(changes.size());
        for (Deque<RowChange> next = partitions.poll(); next != null; next = partitions.poll()) {
            merged.add(next.removeFirst());
            if (!next.isEmpty()) {
                partitions.add(next);
            }
        }
        return merged;
    }

    /** Debezium's tombstone has the time of sending, which may be later than the capture of the changes after it. */
    private static boolean repeatsDeletion(RowChange change, RowChange previous) {
        return change.kind() == RowChange.Kind.TOMBSTONE
                && previous != null
                && previous.kind() == RowChange.Kind.DELETE
                && previous.key().equals(change.key());
    }

    private void apply(RowChange change) {
        if (change.kind() == RowChange.Kind.TRUNCATE) {
            states.values()
                    .removeIf(state ->
                            !state.change.isOfOtherTable() && change.order().replaces(state.change.order()));
            truncations.put(change.order().partition(), change.order());
            newestTruncation = Optional.of(change.order());
            return;
        }
        KeyState state = states.get(change.key());
        if (state == null || change.order().replaces(state.change.order())) {
            KeyState next = new KeyState();
            next.change = change;
            next.row = change.kind() == RowChange.Kind.UPSERT ? rowOf(change, state) : state == null ? null : state.row;
            states.put(change.key(), next);
        }
    }

    /**
     * A row that gets another key takes its values from the former key. If the new key has a row already, Debezium has
     * repeated the change after a restart, and that row has the values.
     */
    private Version rowOf(RowChange change, KeyState own) {
        boolean hasRow = own != null && own.change.kind() == RowChange.Kind.UPSERT;
        ByteBuffer sourceKey = hasRow ? change.key() : change.formerKey();
        KeyState source = states.get(sourceKey);
        boolean hasPrevious = !change.leftOut().isEmpty()
                && source != null
                && source.row != null
                && followsDirectly(change, source.row.change().order());
        return new Version(
                change,
                hasPrevious ? source.row : null,
                own == null ? List.of(change.key(), sourceKey) : List.of(sourceKey));
    }

    /** Returns true if the row is older than the change, and no unread record can lie between them. */
    private boolean followsDirectly(RowChange change, ChangeOrder row) {
        boolean staysInPlace =
                change.order().partition() == row.partition() && change.key().equals(change.formerKey());
        return staysInPlace || (change.order().replaces(row) && change.order().timeUs() <= completeUpToUs);
    }

    /** Returns true if any stored row may be deleted, whatever its key is. */
    public boolean truncates() {
        return !truncations.isEmpty();
    }

    public Optional<ChangeOrder> newestTruncation() {
        return newestTruncation;
    }

    /** Returns the keys whose stored rows matter, in the order of their bytes without a sign. */
    public NavigableSet<ByteBuffer> keys() {
        return Collections.unmodifiableNavigableSet(sortedKeys);
    }

    /** Returns true if a stored row with this key matters. The key may be null. */
    public boolean concerns(ByteBuffer key) {
        return truncates() || states.containsKey(key);
    }

    /** Notes a row of the table, and returns true if it must be deleted. The key is not kept. */
    public boolean replaces(ByteBuffer key, StoredRow row) {
        for (ChangeOrder truncation : truncations.values()) {
            if (truncation.replaces(row.order())) {
                return true;
            }
        }
        KeyState state = states.get(key);
        if (state == null) {
            return false;
        }
        state.stored = row;
        return state.isNewest();
    }

    /** Notes that an earlier round has deleted the key. The key is not kept. */
    public void noteDeletedKey(ByteBuffer key, ChangeOrder deletion) {
        KeyState state = states.get(key);
        if (state != null) {
            state.noteDeletion(deletion);
        }
    }

    /** Returns the rows to write, in the order of their keys. */
    public List<Row> rows() {
        return newest().filter(state -> state.change.kind() == RowChange.Kind.UPSERT)
                .map(state -> findValues(state.row))
                .toList();
    }

    /** Goes back through a row's versions for the values that are left out, until the table has a newer version. */
    private Row findValues(Version newest) {
        if (newest.change().leftOut().isEmpty()) {
            return new Row(newest.change(), Map.of(), Optional.empty());
        }
        Map<Integer, RowChange> holders = new HashMap<>();
        Version first = newest;
        while (first.previous() != null && !isOutdated(first.previous().change())) {
            first = first.previous();
            for (int column : newest.change().leftOut()) {
                if (!first.change().leftOut().contains(column)) {
                    holders.putIfAbsent(column, first.change());
                }
            }
        }
        return new Row(newest.change(), holders, storedRowBefore(first));
    }

    private boolean isOutdated(RowChange change) {
        KeyState state = states.get(change.key());
        return state != null && state.isOutdated(change);
    }

    private Optional<StoredRow> storedRowBefore(Version version) {
        return version.storedKeys().stream()
                .flatMap(key -> Stream.ofNullable(states.get(key).stored))
                .findFirst()
                .filter(stored -> followsDirectly(version.change(), stored.order()));
    }

    /** Returns the changes that leave their keys without a row, in the order of their keys. */
    public List<RowChange> deletions() {
        return newest().map(state -> state.change)
                .filter(change -> change.kind() != RowChange.Kind.UPSERT)
                .toList();
    }

    private Stream<KeyState> newest() {
        return sortedKeys.stream().map(states::get).filter(KeyState::isNewest);
    }
}
