package io.lograft.table.upsert;

import io.lograft.table.commit.ChangeOrder;
import io.lograft.table.commit.DatabaseCopyState;
import io.lograft.table.commit.DatabaseCopyState.Change;
import io.lograft.table.commit.DatabaseCopyState.Doubt;
import io.lograft.table.commit.DatabaseCopyState.Phase;
import io.lograft.table.commit.DatabaseCopyState.SnapshotProgress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the signs that a database's table has changed without records, during one round.
 *
 * <p>There is one rule. After such a sign, all older rows are unconfirmed, and the table says so until each of them has
 * been replaced or deleted. A snapshot replaces the rows that still exist, so the others are those that the source has
 * deleted. A filtered snapshot leaves rows too, and so only the operator may delete them.
 *
 * <p>The changes may come in any order, because each is compared with the newest one so far.
 */
public final class DatabaseCopyTracker {
    /**
     * The unconfirmed rows of a table.
     *
     * @param fromUs no such row is older
     */
    public record Unconfirmed(long rows, long fromUs) {}

    /** The table's status has room for so many causes of this length. */
    private static final int DOUBTS_MAX = 3;

    private static final int CAUSE_CHARS_MAX = 120;

    private final IntFunction<Optional<String>> columnNames;
    private final List<Doubt> doubts;
    private final NavigableSet<Integer> formerColumnIds;
    private Change newest;
    private long snapshotUs;
    private SnapshotProgress snapshotProgress;
    private long formerRowsSinceUs;

    /** The newest change after which the next one has ended a snapshot, as if that had only one row. */
    private long beforeOneRowSnapshotUs = ChangeOrder.NO_TIME;

    private long truncationUs = ChangeOrder.NO_TIME;

    /**
     * Continues from the state that the table has stored.
     *
     * @param columnNames returns the name of the table's column with an id, unless its owner has dropped that column
     */
    public DatabaseCopyTracker(DatabaseCopyState stored, IntFunction<Optional<String>> columnNames) {
        this.columnNames = columnNames;
        doubts = new ArrayList<>(stored.doubts());
        formerColumnIds = new TreeSet<>(stored.formerColumnIds());
        newest = stored.newest();
        snapshotUs = stored.snapshotUs();
        snapshotProgress = stored.snapshotProgress();
        formerRowsSinceUs = stored.formerRowsSinceUs();
    }

    /** Notes a change whose row fills these columns, and returns true if it is the newest one so far. */
    public boolean note(DebeziumEnvelope envelope, long timeUs, List<Integer> columnIds) {
        Change change = new Change(timeUs, envelope.phase(), columnIds);
        if (change.phase() == Phase.SNAPSHOT_START) {
            doubtSnapshot(timeUs - 1);
        }
        switch (envelope.operation()) {
            case "r" -> {
                snapshotProgress = snapshotProgress.after(change);
                // The other records of a full snapshot may be all that the topic still has of it.
                if (change.phase() == Phase.SNAPSHOT_START || change.phase() == Phase.STREAM) {
                    snapshotUs = Math.max(snapshotUs, timeUs);
                }
            }
            case "u" -> formerRowsSinceUs = Math.min(formerRowsSinceUs, timeUs);
            case "t" -> truncationUs = Math.max(truncationUs, timeUs);
            default -> {}
        }
        if (timeUs < newest.timeUs()) {
            compare(change, newest);
            return false;
        }
        compare(newest, change);
        newest = change;
        return true;
    }

    private void compare(Change earlier, Change later) {
        // A snapshot of one row has no first record, and compaction may have removed that of a larger one.
        boolean isOutsideSnapshot = earlier.phase() == Phase.STREAM || earlier.phase() == Phase.SNAPSHOT_END;
        if (isOutsideSnapshot && later.phase() != Phase.STREAM && earlier.timeUs() < later.timeUs()) {
            doubtSnapshot(earlier.timeUs());
            if (later.phase() == Phase.SNAPSHOT_END) {
                beforeOneRowSnapshotUs = Math.max(beforeOneRowSnapshotUs, earlier.timeUs());
            }
        }
        if (!earlier.columnIds().isEmpty() && !earlier.columnIds().equals(later.columnIds())) {
            changeOfColumns(namesOf(earlier), namesOf(later)).ifPresent(cause -> doubt(cause, earlier.timeUs()));
            earlier.columnIds().stream()
                    .filter(id -> !later.columnIds().contains(id))
                    .forEach(formerColumnIds::add);
        }
    }

    private void doubtSnapshot(long upToUs) {
        doubt("a full snapshot has begun, which sends no deletions", upToUs);
    }

    private List<String> namesOf(Change change) {
        return change.columnIds().stream()
                .flatMap(id -> columnNames.apply(id).stream())
                .toList();
    }

    /** A column that is dropped and added again may show only by its new place. */
    private static Optional<String> changeOfColumns(List<String> earlier, List<String> later) {
        String changed = Stream.concat(
                        earlier.stream().filter(name -> !later.contains(name)),
                        later.stream().filter(name -> !earlier.contains(name)))
                .collect(Collectors.joining(", "));
        if (!changed.isEmpty()) {
            return Optional.of("columns were added, dropped, renamed or retyped (" + changed + ")");
        }
        return IntStream.range(0, earlier.size())
                .filter(at -> !earlier.get(at).equals(later.get(at)))
                .mapToObj(at -> "a column was moved, or dropped and added again (" + earlier.get(at) + ")")
                .findFirst();
    }

    /**
     * Notes the insert into which PostgreSQL's update of a primary key turns. It has no former row, so only an earlier
     * update shows that a null in it is no large value that was left out.
     */
    public void noteNewKey(DebeziumEnvelope envelope, long timeUs) {
        if (envelope.isOfPostgresql() && envelope.hasNull() && timeUs < formerRowsSinceUs) {
            doubt("a primary key was updated, which needs REPLICA IDENTITY FULL", timeUs);
        }
    }

    /**
     * Notes an insert for a key that has a row. The deletion between them may be a truncation that is still unread. With a
     * deferrable primary key, that deletion follows the insert, and removes a row that the source still has.
     */
    public void noteMissedDeletion(NewestChanges.Collision collision) {
        add(new Doubt(
                "a key that has a row was inserted again, as after DROP TABLE",
                collision.insertUs() - 1,
                collision.rowUs(),
                true));
    }

    /** Notes the newest row and the columns of a table that Lograft 0.8.0 has written. Call it before any change. */
    public void noteUnreviewedRows(long newestUs, List<Integer> columnIds) {
        newest = new Change(newestUs, Phase.STREAM, columnIds);
        noteMissedChanges("Lograft 0.8.0 has written the table, and could erase or mix up values", newestUs);
    }

    public void noteSkipped(long timeUs) {
        formerRowsSinceUs = Long.MAX_VALUE;
        add(new Doubt("records were skipped", timeUs, timeUs, true));
    }

    /** Notes that the table lacks changes of unknown times, which may have followed any truncation. */
    public void noteMissedChanges(String cause, long upToUs) {
        add(new Doubt(cause, upToUs, Long.MAX_VALUE, true));
    }

    private void doubt(String cause, long upToUs) {
        add(new Doubt(cause, upToUs, upToUs, false));
    }

    private void add(Doubt doubt) {
        String cause = doubt.cause().length() > CAUSE_CHARS_MAX
                ? doubt.cause().substring(0, CAUSE_CHARS_MAX) + "…"
                : doubt.cause();
        Doubt same = doubts.stream()
                .filter(other -> other.cause().equals(cause))
                .findFirst()
                .orElse(doubt);
        doubts.remove(same);
        doubts.add(merged(cause, same, doubt));
        doubts.sort(Comparator.comparingLong(Doubt::upToUs));
        if (doubts.size() > DOUBTS_MAX) {
            doubts.addFirst(merged("earlier causes", doubts.removeFirst(), doubts.removeFirst()));
        }
    }

    private static Doubt merged(String cause, Doubt first, Doubt second) {
        return new Doubt(
                cause,
                Math.max(first.upToUs(), second.upToUs()),
                Math.max(first.voidAfterUs(), second.voidAfterUs()),
                first.mayLackRows() || second.mayLackRows());
    }

    /** Ends all doubts, because the operator knows that the rows are right. */
    public void confirmRows() {
        doubts.clear();
    }

    /** Returns the time up to which rows are unconfirmed, or {@link ChangeOrder#NO_TIME}. */
    public long unconfirmedUpToUs() {
        return lastingDoubts().mapToLong(Doubt::upToUs).max().orElse(ChangeOrder.NO_TIME);
    }

    private Stream<Doubt> lastingDoubts() {
        return doubts.stream().filter(doubt -> truncationUs <= doubt.voidAfterUs());
    }

    /**
     * Returns the state to commit.
     *
     * @param unconfirmed the rows up to {@link #unconfirmedUpToUs} that the table has after the round
     */
    public DatabaseCopyState state(Unconfirmed unconfirmed) {
        long startUs = snapshotStartUs();
        List<Doubt> all = lastingDoubts()
                .map(doubt -> new Doubt(
                        doubt.cause(),
                        doubt.upToUs(),
                        doubt.voidAfterUs(),
                        doubt.mayLackRows() && startUs <= doubt.upToUs()))
                .toList();
        List<Doubt> open = all.stream()
                .filter(doubt ->
                        doubt.mayLackRows() || unconfirmed.fromUs() <= doubt.upToUs() || doubt.equals(all.getLast()))
                .toList();
        List<Integer> former = formerColumnIds.stream()
                .filter(id -> !newest.columnIds().contains(id))
                .toList();
        return new DatabaseCopyState(
                newest, former, startUs, snapshotProgress, formerRowsSinceUs, open, unconfirmed.rows());
    }

    /** A snapshot has only one row if no record is missing between its last one and the change before it. */
    private long snapshotStartUs() {
        boolean hasOneRow = beforeOneRowSnapshotUs != ChangeOrder.NO_TIME
                && doubts.stream().noneMatch(doubt -> doubt.mayLackRows() && doubt.upToUs() >= beforeOneRowSnapshotUs);
        return hasOneRow ? Math.max(snapshotUs, beforeOneRowSnapshotUs + 1) : snapshotUs;
    }
}
