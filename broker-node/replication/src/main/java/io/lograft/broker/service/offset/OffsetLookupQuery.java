package io.lograft.broker.service.offset;

import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import java.util.Optional;

/**
 * A client's query for an offset of a partition, such as the earliest, the latest, or the first at a timestamp.
 *
 * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
 * @param isolation determines the partition's end, for {@code Latest} and for searches by time
 */
public record OffsetLookupQuery(PartitionId partition, int clientLeaderEpoch, Position position, Isolation isolation) {

    /** Which offset is asked for. */
    public sealed interface Position {
        /** The log start offset. */
        record Earliest() implements Position {}

        /** The first offset on the leader's disk. */
        record EarliestLocal() implements Position {}

        /** The last offset in remote storage; there is none if it has no record. */
        record LastUploaded() implements Position {}

        /** The offset after the last one in remote storage. */
        record FirstNotUploaded() implements Position {}

        /** The high watermark or, for a reader of committed records, the last stable offset. */
        record Latest() implements Position {}

        /** The first one whose record has this timestamp or a later one. */
        record AtOrAfter(long timestampMs) implements Position {}

        /** The offset of the record with the greatest timestamp, the first of them where several have it. */
        record GreatestTime() implements Position {}

        /** The given offset, with the age of its record. */
        record AgeOf(long offset) implements Position {}

        /** The offset of the last record of the producer with this name, of this user if there is one. */
        record LastOf(String producer, Optional<String> user) implements Position {}

        /**
         * The one after the last record of this leader epoch or, where there is none, of the greatest below it. There is
         * none for an epoch that the partition has not reached.
         */
        record EndOfEpoch(int leaderEpoch) implements Position {}
    }
}
