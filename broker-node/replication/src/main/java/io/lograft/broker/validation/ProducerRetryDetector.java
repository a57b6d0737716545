package io.lograft.broker.validation;

import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects, on the broker, that the idempotent producer on one connection has gone back to an earlier sequence number to
 * retry a partition's batches.
 *
 * <p>A leader that has no state for the producer needs this to know which batch comes first. A producer always retries
 * from its oldest unacknowledged batch, so the leader can accept that batch without reordering records. Does no I/O.
 */
public final class ProducerRetryDetector {
    /** Bounds the entries, which accumulate for deleted partitions. Clearing them costs a producer one more retry. */
    private static final int PARTITIONS_MAX = 20_000;

    private final Map<PartitionId, BatchHeader> lastSent = new HashMap<>();

    /** Records the connection's next batch, and returns true if the producer has rewound to it. */
    public boolean isRewind(PartitionId partition, BatchHeader batch) {
        if (!batch.hasProducer() || NamedProducerId.isNamed(batch.producerId())) {
            return false;
        }
        if (lastSent.size() > PARTITIONS_MAX) {
            lastSent.clear();
        }
        BatchHeader before = lastSent.put(partition, batch);
        return before != null
                && before.producerId() == batch.producerId()
                && before.producerEpoch() == batch.producerEpoch()
                && isAtOrBefore(batch.baseSequence(), before.baseSequence());
    }

    /**
     * Resets a partition after a batch was refused unread, since the producer may have rewound to that batch and not to
     * the next.
     */
    public void refusedUnread(PartitionId partition) {
        lastSent.remove(partition);
    }

    /** Sequences wrap from the greatest int to 0. */
    private static boolean isAtOrBefore(int sequence, int other) {
        return ((other - sequence) & Integer.MAX_VALUE) <= Integer.MAX_VALUE / 2;
    }
}
