package io.lograft.table;

import io.lograft.cli.table.IcebergTableStatus;
import io.lograft.table.commit.TableSourceOffset;
import java.util.Map;

/**
 * The status and committed offsets that an Iceberg table's task reports to its worker.
 *
 * @param marks the table's offsets; empty if they are unknown, or belong to another topic
 */
record TableReport(IcebergTableStatus note, Map<Integer, TableSourceOffset> marks) {
    TableReport in(IcebergTableStatus.State state, String reason) {
        return new TableReport(note.withState(state, reason), marks);
    }
}
