package io.lograft.table;

import io.lograft.cli.table.IcebergTableStatus;
import io.lograft.table.commit.TableSourceOffset;
import java.util.Map;

/**
 * The status and committed offsets of one Iceberg table, which the task that writes the table reports to its worker
 * process.
 *
 * @param marks the table's position in each source partition; empty if the positions are unknown, or belong to another
 *     topic
 * @param isOfLoadedTable false until the task has loaded the table
 */
record IcebergTableTaskReport(IcebergTableStatus note, Map<Integer, TableSourceOffset> marks, boolean isOfLoadedTable) {
    static IcebergTableTaskReport unread(String table) {
        return new IcebergTableTaskReport(IcebergTableStatus.unread(table), Map.of(), false);
    }

    IcebergTableTaskReport in(IcebergTableStatus.State state, String reason) {
        return new IcebergTableTaskReport(note.withState(state, reason), marks, isOfLoadedTable);
    }

    /** Returns the note that replaces the group's stored one. Only the table itself can end a difference. */
    IcebergTableStatus noteAfter(String storedNote) {
        if (isOfLoadedTable) {
            return note;
        }
        return IcebergTableStatus.decode(storedNote)
                .map(stored -> note.withDifference(stored.difference()))
                .orElse(note);
    }
}
