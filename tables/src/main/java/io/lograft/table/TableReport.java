package io.lograft.table;

import io.lograft.cli.table.TableNote;
import io.lograft.table.commit.ReadMark;
import java.util.Map;

/**
 * What a table's thread tells the worker.
 *
 * @param marks those that the table has; empty if they are unknown, or of another topic
 */
record TableReport(TableNote note, Map<Integer, ReadMark> marks) {
    TableReport in(TableNote.State state, String reason) {
        return new TableReport(note.in(state, reason), marks);
    }
}
