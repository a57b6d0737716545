package io.lograft.table.commit;

import java.util.List;
import java.util.stream.Stream;

/**
 * An Iceberg table's offsets in its source topic before and after one commit. The new offsets are committed together
 * with the new rows.
 *
 * @param notes what the rows do not show, such as records that were skipped
 */
public record TableCommitOffsets(IcebergCommittedOffsets from, IcebergCommittedOffsets to, List<String> notes) {
    /**
     * Returns true if the table still has the expected position. This fences other writers, so check it inside the
     * atomic commit, and at each retry.
     */
    public boolean fits(IcebergCommittedOffsets current) {
        return current.equals(from);
    }

    public TableCommitOffsets plusErrorRows(long count) {
        return new TableCommitOffsets(from, to.plusErrorRows(count), notes);
    }

    public TableCommitOffsets with(UpsertTableState state) {
        return new TableCommitOffsets(from, to.with(state), notes);
    }

    public TableCommitOffsets plusNotes(List<String> more) {
        return new TableCommitOffsets(
                from, to, Stream.concat(notes.stream(), more.stream()).toList());
    }
}
