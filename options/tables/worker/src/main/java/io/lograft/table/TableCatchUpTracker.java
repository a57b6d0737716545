package io.lograft.table;

import io.lograft.table.commit.TableSourceOffset;
import io.lograft.table.commit.TableSourceTopicState;
import java.time.Instant;
import java.util.Map;

/**
 * Tracks the time up to which an Iceberg table has all records of all partitions. No record that is older can arrive,
 * so the keys that were deleted before it need no longer be stored. Does no I/O.
 */
final class TableCatchUpTracker {
    private Instant caughtUpTo = Instant.MIN;

    /** The ends that the table has yet to reach, or null. */
    private TableBackfillTarget ends;

    private Instant timeOfEnds;

    /**
     * Notes the start of a round.
     *
     * @param time when the partitions were asked for their ends
     * @param stored the table's position
     */
    void update(TableSourceTopicState topic, Instant time, Map<Integer, TableSourceOffset> stored) {
        if (topic.offlinePartition().isPresent()) {
            return;
        }
        checkEnds(topic, stored);
        if (ends == null) {
            ends = new TableBackfillTarget();
            timeOfEnds = time;
            checkEnds(topic, stored);
        }
    }

    private void checkEnds(TableSourceTopicState topic, Map<Integer, TableSourceOffset> stored) {
        if (ends != null) {
            // An open transaction may hold an older record of a deleted key.
            ends.update(topic.afterOpenTransactions());
            if (ends.left(stored) == 0) {
                caughtUpTo = timeOfEnds;
                ends = null;
            }
        }
    }

    Instant caughtUpTo() {
        return caughtUpTo;
    }
}
