package io.lograft.table.commit;

import io.lograft.model.OffsetGaps;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * The identity and log offsets of an Iceberg table's source topic at the start of a round of copying records into the
 * table.
 *
 * @param logs the log offsets by partition number, for the partitions whose leaders have responded
 */
public record TableSourceTopicState(
        TableSourceTopicId origin, int partitionCount, Map<Integer, Log> logs, TableSourceCompaction compaction) {

    /**
     * A partition's log.
     *
     * @param end the last stable offset
     * @param highWatermark lies beyond the end while a transaction is open
     * @param lastUncleanEpoch the last leader epoch that may have begun with a loss of records
     */
    public record Log(long start, long end, long highWatermark, OffsetGaps gaps, int lastUncleanEpoch) {}

    /** Returns the state that the topic has if its open transactions end now. */
    public TableSourceTopicState afterOpenTransactions() {
        Map<Integer, Log> ended = new HashMap<>(logs);
        ended.replaceAll((partition, log) ->
                new Log(log.start(), log.highWatermark(), log.highWatermark(), log.gaps(), log.lastUncleanEpoch()));
        return new TableSourceTopicState(origin, partitionCount, ended, compaction);
    }

    /** Returns true if a partition has had records before these positions, or before its start. */
    public boolean hasHadRecordsBefore(Map<Integer, TableSourceOffset> marks) {
        return logs.entrySet().stream().anyMatch(log -> {
            long offset =
                    marks.getOrDefault(log.getKey(), TableSourceOffset.at(0)).offset();
            return log.getValue()
                            .gaps()
                            .countBetween(0, Math.max(offset, log.getValue().start()))
                    > 0;
        });
    }

    /** The first partition whose leader has not answered. */
    public OptionalInt offlinePartition() {
        return IntStream.range(0, partitionCount)
                .filter(partition -> !logs.containsKey(partition))
                .findFirst();
    }
}
