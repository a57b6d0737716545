package io.lograft.broker.validation;

import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Sees where the idempotent producer of one connection goes back in a partition. A producer sends again from its oldest
 * unacknowledged batch, so a leader that does not know it may begin with that batch and overtakes nothing. Pure.
 */
public final class Rewinds {
    /** Deleted partitions add up. Forgetting costs a producer one more attempt. */
    private static final int PARTITIONS_MAX = 20_000;

    private final Map<PartitionId, BatchHeader> lastSent = new HashMap<>();

    /** Takes the next batch of the connection; true where the producer has gone back to it. */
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

    /** A batch was refused unread. The producer may have gone back to that one, and not to the next. */
    public void refusedUnread(PartitionId partition) {
        lastSent.remove(partition);
    }

    /** Sequences wrap from the greatest int to 0. */
    private static boolean isAtOrBefore(int sequence, int other) {
        return ((other - sequence) & Integer.MAX_VALUE) <= Integer.MAX_VALUE / 2;
    }
}
