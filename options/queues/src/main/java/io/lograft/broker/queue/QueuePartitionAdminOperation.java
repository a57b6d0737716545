package io.lograft.broker.queue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * An administrative operation on one partition of a queue, such as describe, reset or delete. It comes from an operator
 * or the group coordinator, and returns the partition's status.
 */
public sealed interface QueuePartitionAdminOperation {

    record Describe() implements QueuePartitionAdminOperation {}

    /** Also lists the oldest unfinished records, for a mirror. */
    record ListUnfinished() implements QueuePartitionAdminOperation {}

    /** Lists the records that hold others up, or the one that holds up this key. */
    record Explain(Optional<ByteBuffer> key) implements QueuePartitionAdminOperation {}

    /** Ends the retry backoff of all records, or of those with this key. Delivery delays are unaffected. */
    record Retry(Optional<ByteBuffer> key) implements QueuePartitionAdminOperation {}

    /** Offers finished records again, with no attempt counted. Those that the log no longer has are left out. */
    record Redrive(List<Long> offsets) implements QueuePartitionAdminOperation {
        public static final int OFFSETS_MAX = 256;
    }

    /** Stores the first offset by {@code share.auto.offset.reset}, unless the partition has state already. */
    record Start() implements QueuePartitionAdminOperation {}

    /** Drops the state of all records, leases too, and continues with these records. */
    record Reset(UnfinishedQueueRecords unfinished, Cause cause) implements QueuePartitionAdminOperation {
        /** Why a partition is reset, which decides what it keeps. */
        public enum Cause {
            /** The new state counts as the queue's own progress, which no mirror replaces. */
            OPERATOR,
            /** A partition with progress of its own stays as it is. */
            MIRROR,
            /** A reversed mirror takes over. The partition also takes dead letters again that it has taken before. */
            WAY_BACK
        }

        /** Creates an operator's reset, after which all records from the offset on are unfinished. */
        public static Reset toOffset(long offset) {
            return new Reset(UnfinishedQueueRecords.allFrom(offset), Cause.OPERATOR);
        }

        public long offset() {
            return unfinished.startOffset();
        }
    }

    /** Drops all state, leases too. */
    record Delete() implements QueuePartitionAdminOperation {}
}
