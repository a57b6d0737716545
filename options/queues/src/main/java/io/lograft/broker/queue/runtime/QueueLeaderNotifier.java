package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.store.QueueStateShard;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.QueueLogKey;

/**
 * Notifies a partition's leader, on behalf of the queue state store, that a queue reads the partition. The leader then
 * loads the queue's state, so that even a queue without consumers reports metrics and writes to its dead-letter topic.
 * Thread-safe.
 */
record QueueLeaderNotifier(QueueContext context) implements QueueStateShard.PartitionLeaders {
    @Override
    public int epochOf(QueueLogKey key) {
        return context.image()
                .get()
                .partition(partition(key))
                .map(PartitionImage::leaderEpoch)
                .orElse(-1);
    }

    @Override
    public void remind(QueueLogKey key) {
        remind(key.getQueue(), partition(key));
    }

    @Override
    public void remindOfTopic(String queue, String topic) {
        context.image()
                .get()
                .topic(topic)
                .ifPresent(found ->
                        found.partitions().forEach(one -> remind(queue, new PartitionId(found.id(), one.partition()))));
    }

    @Override
    public long stampOf(String topic) {
        return context.image()
                .get()
                .topic(topic)
                .map(found -> ((long) found.id().hashCode() << 32)
                        + found.partitions().stream()
                                .mapToLong(one -> 1L + one.leaderEpoch())
                                .sum())
                .orElse(0L);
    }

    private void remind(String queue, PartitionId partition) {
        context.peers()
                .sendToLeader(QueuePeerMessageCodec.requestFor(queue, partition)
                        .setReminder(true)
                        .build());
    }

    private static PartitionId partition(QueueLogKey key) {
        return new PartitionId(TopicId.fromBytes(key.getTopicId().toByteArray()), key.getPartition());
    }
}
