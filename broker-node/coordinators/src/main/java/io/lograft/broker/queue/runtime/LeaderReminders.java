package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.store.QueueStateShard;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.QueueLogKey;

/**
 * Takes the store's reminders to the leaders, so that a queue without workers still has metrics and writes its dead
 * letters. Safe for use by several threads.
 */
record LeaderReminders(QueueContext context) implements QueueStateShard.PartitionLeaders {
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
        var unused = context.peers()
                .askLeader(QueueMessages.about(key.getQueue(), partition(key))
                        .setReminder(true)
                        .build());
    }

    private static PartitionId partition(QueueLogKey key) {
        return new PartitionId(TopicId.fromBytes(key.getTopicId().toByteArray()), key.getPartition());
    }
}
