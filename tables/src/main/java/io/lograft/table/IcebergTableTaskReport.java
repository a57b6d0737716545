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
 */
record IcebergTableTaskReport(IcebergTableStatus note, Map<Integer, TableSourceOffset> marks) {
    IcebergTableTaskReport in(IcebergTableStatus.State state, String reason) {
        return new IcebergTableTaskReport(note.withState(state, reason), marks);
    }
}
