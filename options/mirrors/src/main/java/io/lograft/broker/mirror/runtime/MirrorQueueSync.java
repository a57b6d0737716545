package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorOffsetSyncPhase;
import io.lograft.broker.mirror.MirroredQueueSyncPlan;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/**
 * Copies queues from a mirror's source cluster to this cluster. It creates each queue here, and keeps the queue's
 * settings and start offsets in sync with the source. Owned by: the task that copies the offsets.
 */
final class MirrorQueueSync {
    /** A queue that does not change at the source is compared again after this time, in case it has changed here. */
    private static final long RENEWAL_MS = 60_000;

    /** So many partitions fit into one request, even if each has the most unfinished records. */
    private static final int RESETS_PER_CALL = 256;

    private final MirrorContext context;
    private final String mirror;
    private final MirrorOffsetSyncPhase copy;
    private final Map<String, MirroredQueueSyncPlan> copied = new HashMap<>();
    private long renewedAtMs;

    MirrorQueueSync(MirrorContext context, String mirror, MirrorOffsetSyncPhase copy) {
        this.context = context;
        this.mirror = mirror;
        this.copy = copy;
        this.renewedAtMs = context.clock().nowMs();
    }

    /**
     * Returns false if the queue has moved here. It then keeps its settings, and its progress in the partitions that have
     * some. Throws GROUP_NOT_EMPTY if it has workers here.
     */
    boolean copy(String queue, MirroredQueueSyncPlan wanted) {
        if (context.clock().nowMs() - renewedAtMs > RENEWAL_MS) {
            renewedAtMs = context.clock().nowMs();
            copied.clear();
        }
        if (wanted.equals(copied.get(queue))) {
            return true;
        }
        copied.remove(queue);
        MirroredQueueSyncPlan.requireOwnTopics(
                context.image(), mirror, await(context.peers().prepareQueue(queue)));
        Map<PartitionId, UnfinishedQueueRecords> following = new TreeMap<>();
        await(Futures.byKey(
                        wanted.starts().keySet(), partition -> context.peers().queueStart(queue, partition)))
                .forEach((partition, here) -> {
                    if (!here.hasOwnProgress()) {
                        following.put(partition, here.unfinished());
                    }
                });
        boolean hasMoved = following.size() < wanted.starts().size();
        // The settings go straight to the controller. The queue's coordinator would create a missing dead-letter topic,
        // which could then not be mirrored.
        wanted.changeOf(context.image(), queue)
                .filter(change -> !hasMoved)
                .ifPresent(
                        change -> MirrorFailures.check(await(context.metadata().submit(change))));
        reset(queue, wanted.resets(following));
        if (!hasMoved) {
            copied.put(queue, wanted);
        }
        return !hasMoved;
    }

    private void reset(String queue, Map<PartitionId, UnfinishedQueueRecords> resets) {
        copy.requireAllowed(resets.keySet(), context.image());
        for (List<PartitionId> part : resets.keySet().stream()
                .gather(Gatherers.windowFixed(RESETS_PER_CALL))
                .toList()) {
            copy.requireAllowed(Set.copyOf(part), context.image());
            Map<PartitionId, UnfinishedQueueRecords> starts = new TreeMap<>();
            part.forEach(id -> starts.put(id, resets.get(id)));
            await(context.peers().resetQueue(queue, starts));
        }
    }
}
