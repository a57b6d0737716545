package io.lograft.table;

import io.lograft.table.commit.ChangeOrder;
import io.lograft.table.commit.DatabaseCopyState;
import io.lograft.table.lake.IcebergRowDelta;
import io.lograft.table.upsert.DatabaseCopyTracker.Unconfirmed;
import io.lograft.table.upsert.RowChange;
import java.io.IOException;
import java.util.List;
import java.util.LongSummaryStatistics;

/** Counts the unconfirmed rows that a table has after one commit. It reads them only if the last count is of no use. */
final class UnconfirmedRowCounter {
    private final DatabaseCopyState stored;
    private final long storedRows;
    private long deletedRows;
    private long deletedUnconfirmedRows;

    /** Both arguments are from the table's last commit. */
    UnconfirmedRowCounter(DatabaseCopyState stored, long storedRows) {
        this.stored = stored;
        this.storedRows = storedRows;
    }

    void noteDeletedRow(long timeUs) {
        deletedRows++;
        deletedUnconfirmedRows += isUpTo(timeUs, stored.unconfirmedUpToUs()) ? 1 : 0;
    }

    private static boolean isUpTo(long timeUs, long upToUs) {
        return timeUs != ChangeOrder.NO_TIME && timeUs <= upToUs;
    }

    /** Counts the rows up to this time, once the delta has deleted the replaced rows and added these. */
    Unconfirmed count(long upToUs, IcebergRowDelta delta, List<RowChange> added) throws IOException {
        LongSummaryStatistics times = added.stream()
                .mapToLong(change -> change.order().timeUs())
                .filter(timeUs -> isUpTo(timeUs, upToUs))
                .summaryStatistics();
        long left = stored.unconfirmedRows() - deletedUnconfirmedRows;
        boolean hasOwnerChangedRows = delta.rowCount() != storedRows - deletedRows + added.size();
        if (left > 0 && upToUs == stored.unconfirmedUpToUs() && !hasOwnerChangedRows) {
            return new Unconfirmed(left + times.getCount(), Long.MIN_VALUE);
        }
        if (stored.unconfirmedRows() > 0 || upToUs > stored.unconfirmedUpToUs()) {
            times.combine(delta.timesOfRowsUpTo(upToUs));
        }
        return new Unconfirmed(times.getCount(), times.getMin());
    }
}
