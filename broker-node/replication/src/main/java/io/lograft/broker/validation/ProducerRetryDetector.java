package io.lograft.broker.validation;

import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects when the idempotent producer on one connection rewinds its sequence to retry a partition's batches. A
 * producer retries from its oldest unacknowledged batch, so no earlier batch is outstanding. A leader that has no state
 * for the producer can therefore accept that batch as the first, without reordering records. Pure.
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
