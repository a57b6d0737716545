package io.lograft.broker.mirror.runtime;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Copies queues from a mirror's source cluster to this cluster. It creates each queue here, and keeps the queue's
 * settings and start offsets in sync with the source. Owned by: the event loop passed to the constructor.
 */
final class MirrorQueueSync {
    /** A queue that does not change at the source is compared again after this time, in case it has changed here. */
    private static final long RENEWAL_MS = 60_000;

    /** So many partitions fit into one request, even if each has the most unfinished records. */
    private static final int RESETS_PER_CALL = 256;

    private final MirrorContext context;
    private final String mirror;
    private final Executor loop;
    private final MirrorOffsetSyncPhase copy;
    private final Map<String, MirroredQueueSyncPlan> copied = new HashMap<>();
    private long renewedAtMs;

    MirrorQueueSync(MirrorContext context, String mirror, Executor loop, MirrorOffsetSyncPhase copy) {
        this.context = context;
        this.mirror = mirror;
        this.loop = loop;
        this.copy = copy;
        this.renewedAtMs = context.clock().nowMs();
    }

    /** Fails with GROUP_NOT_EMPTY if the queue has workers here. */
    CompletableFuture<Void> copy(String queue, MirroredQueueSyncPlan wanted) {
        if (context.clock().nowMs() - renewedAtMs > RENEWAL_MS) {
            renewedAtMs = context.clock().nowMs();
            copied.clear();
        }
        if (wanted.equals(copied.get(queue))) {
            return CompletableFuture.completedFuture(null);
        }
        copied.remove(queue);
        // The settings go straight to the controller. The queue's coordinator would create a missing dead-letter topic,
        // which could then not be mirrored.
        return context.peers()
                .prepareQueue(queue)
                .thenAccept(topics -> MirroredQueueSyncPlan.requireOwnTopics(context.image(), mirror, topics))
                .thenCompose(prepared -> context.metadata()
                        .submitAll(
                                wanted.changeOf(context.image(), queue).stream().toList()))
                .thenAccept(replies -> replies.forEach(MirrorFailures::check))
                .thenCompose(changed -> starts(queue, wanted.starts().keySet()))
                .thenApply(wanted::resets)
                .thenCompose(resets -> reset(queue, resets))
                .thenRunAsync(() -> copied.put(queue, wanted), loop);
    }

    private CompletableFuture<Void> reset(String queue, Map<PartitionId, UnfinishedQueueRecords> resets) {
        copy.requireAllowed(resets.keySet(), context.image());
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (List<PartitionId> part : resets.keySet().stream()
                .gather(Gatherers.windowFixed(RESETS_PER_CALL))
                .toList()) {
            done = done.thenCompose(before -> {
                copy.requireAllowed(Set.copyOf(part), context.image());
                return context.peers()
                        .resetQueue(
                                queue,
                                part.stream()
                                        .collect(Collectors.toMap(
                                                id -> id, resets::get, (one, other) -> one, TreeMap::new)));
            });
        }
        return done;
    }

    private CompletableFuture<Map<PartitionId, UnfinishedQueueRecords>> starts(
            String queue, Set<PartitionId> partitions) {
        return Futures.all(partitions.stream()
                        .map(partition -> context.peers()
                                .queueStart(queue, partition)
                                .thenApply(start -> Map.entry(partition, start)))
                        .toList())
                .thenApply(all -> all.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }
}
