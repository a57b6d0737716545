package io.lograft.broker.queue.runtime;

import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.image.ClusterImage;
import java.util.List;

/**
 * Attaches a {@link QueueRetentionHold} to each local replica of a user topic, so that queues can delay the deletion of
 * its records by retention. Thread-safe.
 */
final class QueueRetentionHoldInstaller implements LocalReplicaRegistry.Watcher {
    private record Known(long metadataIndex, List<String> queues) {}

    private final QueueContext context;
    private volatile Known known = new Known(-1, List.of());

    QueueRetentionHoldInstaller(QueueContext context) {
        this.context = context;
    }

    @Override
    public void added(ReplicaRuntime replica) {
        if (replica.internalTopic().isEmpty()) {
            replica.holdRetention(new QueueRetentionHold(context, replica, this::queues));
        }
    }

    @Override
    public void removed(ReplicaRuntime replica) {}

    private List<String> queues() {
        ClusterImage image = context.image().get();
        Known last = known;
        if (last.metadataIndex() != image.index()) {
            last = new Known(image.index(), context.settings().queuesDeadLetteringExpired(image));
            known = last;
        }
        return last.queues();
    }
}
