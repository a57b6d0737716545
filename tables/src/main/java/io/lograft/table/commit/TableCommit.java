package io.lograft.table.commit;

import java.util.List;

/**
 * The change of a table's position that goes with the rows of a round.
 *
 * @param notes what the rows do not show, such as records that were skipped
 */
public record TableCommit(TablePosition from, TablePosition to, List<String> notes) {
    /** The fence. It must be asked within the table's atomic commit, and again at each retry. */
    public boolean fits(TablePosition current) {
        return current.equals(from);
    }

    public TableCommit plusErrorRows(long count) {
        return new TableCommit(from, to.plusErrorRows(count), notes);
    }
}
