package io.lograft.table;

import io.lograft.cli.table.TableNote;
import io.lograft.table.commit.ReadMark;
import java.util.Map;

/**
 * The status and committed offsets that an Iceberg table's task reports to its worker.
 *
 * @param marks the table's offsets; empty if they are unknown, or belong to another topic
 */
record TableReport(TableNote note, Map<Integer, ReadMark> marks) {
    TableReport in(TableNote.State state, String reason) {
        return new TableReport(note.in(state, reason), marks);
    }
}
