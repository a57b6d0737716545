package io.lograft.client.core.produce;

import io.lograft.model.TopicPartition;

/**
 * The leader's acknowledgement of a produced batch.
 *
 * @param baseOffset offset of the first record, -1 where it is not known
 * @param leaderEpoch epoch of the leader that answered, -1 where it is not known
 * @param logAppendTimeMs time that the broker gave the records, -1 where they keep their own
 * @param replicasHolding how many replicas held the batch when the leader answered
 * @param replicasFlushed how many of them had fsynced it
 * @param isDuplicate true for a retry of a batch that had been appended before
 */
public record ProducerBatchAck(
        TopicPartition partition,
        long baseOffset,
        int leaderEpoch,
        long logAppendTimeMs,
        int replicasHolding,
        int replicasFlushed,
        boolean isDuplicate) {

    /**
     * Returns an acknowledgement without details, for acks=none or a duplicate whose offset the leader no longer knows.
     */
    public static ProducerBatchAck withoutOffset(TopicPartition partition) {
        return new ProducerBatchAck(partition, -1, -1, -1, 0, 0, false);
    }
}
