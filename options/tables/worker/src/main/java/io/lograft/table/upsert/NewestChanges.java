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
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.apache.iceberg.types.Comparators;

/**
 * Finds the newest change of each key among the changes of a round and the rows of a table. Which one that is does not
 * depend on how the records were divided into rounds, or on which partition was read first.
 *
 * <p>Create it with the round's changes. Then show it what the table has, with {@link #replaces} and {@link
 * #noteDeletedKey}. Then ask for the {@link #rows} and the {@link #deletions} to write.
 */
public final class NewestChanges {
    /** How far the database's clock may be ahead of the connector's. */
    private static final long CLOCK_SKEW_US = 1_000_000;

    /** An insert for a key that still had a row, with the times of both. */
    public record Collision(long rowUs, long insertUs) {}

    /** What is known about one key. */
    private static final class KeyState {
        final RowChange first;

        /** The newest change of the round. */
        RowChange change;

        /** Null unless the table has a row. */
        ChangeOrder stored;

        /** The newest deletion of earlier rounds in each partition. */
        List<ChangeOrder> deletions = List.of();

        KeyState(RowChange first) {
            this.first = first;
            change = first;
        }

        void noteDeletion(ChangeOrder deletion) {
            Map<Integer, ChangeOrder> newest = new HashMap<>(Map.of(deletion.partition(), deletion));
            for (ChangeOrder known : deletions) {
                newest.merge(
                        known.partition(), known, BinaryOperator.maxBy(Comparator.comparingLong(ChangeOrder::timeUs)));
            }
            deletions = List.copyOf(newest.values());
        }

        /** Returns false if the table has a newer change of this key, which is possible if the key has moved. */
        boolean isNewest() {
            return stored == null
                    ? deletions.stream().allMatch(change.order()::replaces)
                    : change.order().replaces(stored);
        }
    }

    private final Map<ByteBuffer, KeyState> states = new HashMap<>();
    private final NavigableSet<ByteBuffer> sortedKeys = new TreeSet<>(Comparators.unsignedBytes());

    /** The round's newest truncation in each partition. */
    private final Map<Integer, ChangeOrder> truncations = new HashMap<>();

    private Optional<ChangeOrder> newestTruncation;
    private Optional<Collision> collision = Optional.empty();
    private long deletesUpToUs = ChangeOrder.NO_TIME;

    /**
     * Applies the changes to each other.
     *
     * @param changes in the order of reading
     * @param truncation the newest one of earlier rounds
     */
    public NewestChanges(List<RowChange> changes, Optional<ChangeOrder> truncation) {
        newestTruncation = truncation;
        for (RowChange change : inOrderOfTime(changes)) {
            if (change.isOfOtherTable()
                    || newestTruncation.map(change.order()::replaces).orElse(true)) {
                apply(change);
            }
        }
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
        if (state == null) {
            states.put(change.key(), new KeyState(change));
        } else if (change.order().replaces(state.change.order())) {
            if (state.change.kind() == RowChange.Kind.UPSERT) {
                noteIfColliding(state.change.order(), change);
            }
            state.change = change;
        }
    }

    /** Debezium repeats inserts after a crash, but the database made those before the row was captured. */
    private void noteIfColliding(ChangeOrder row, RowChange next) {
        if (row.partition() == next.order().partition()
                && row.timeUs() + CLOCK_SKEW_US < next.insertedUs()
                && collision
                        .map(known -> known.insertUs() < next.order().timeUs())
                        .orElse(true)) {
            collision = Optional.of(new Collision(row.timeUs(), next.order().timeUs()));
        }
    }

    /** Returns the newest collision. Ask after the table's rows have been shown. */
    public Optional<Collision> collision() {
        return collision;
    }

    /** Has the stored rows up to this time deleted. Rows that the table's owner has inserted have no time, and stay. */
    public void deleteStoredRowsUpTo(long timeUs) {
        deletesUpToUs = timeUs;
    }

    /** Returns true if any stored row may be deleted, whatever its key is. */
    public boolean truncates() {
        return !truncations.isEmpty() || deletesUpToUs != ChangeOrder.NO_TIME;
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
    public boolean replaces(ByteBuffer key, ChangeOrder row) {
        if (row.timeUs() != ChangeOrder.NO_TIME && row.timeUs() <= deletesUpToUs) {
            return true;
        }
        for (ChangeOrder truncation : truncations.values()) {
            if (truncation.replaces(row)) {
                return true;
            }
        }
        KeyState state = states.get(key);
        if (state == null) {
            return false;
        }
        state.stored = row;
        noteIfColliding(row, state.first);
        return state.isNewest();
    }

    /** Notes that an earlier round has deleted the key. The key is not kept. */
    public void noteDeletedKey(ByteBuffer key, ChangeOrder deletion) {
        KeyState state = states.get(key);
        if (state != null) {
            state.noteDeletion(deletion);
        }
    }

    /** Returns the changes whose rows are written, in the order of their keys. */
    public List<RowChange> rows() {
        return newest().filter(change -> change.kind() == RowChange.Kind.UPSERT).toList();
    }

    /** Returns the changes that leave their keys without a row, in the order of their keys. */
    public List<RowChange> deletions() {
        return newest().filter(change -> change.kind() != RowChange.Kind.UPSERT).toList();
    }

    private Stream<RowChange> newest() {
        return sortedKeys.stream().map(states::get).filter(KeyState::isNewest).map(state -> state.change);
    }
}
