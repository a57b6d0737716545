package io.lograft.broker.remote.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.task.ClusterTask;
import io.lograft.broker.remote.task.DeletionGracePeriod;
import io.lograft.metadata.command.MetadataCommand.AdvanceDeletedTopic;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Backoff;
import io.lograft.model.Deletion;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the remote storage objects of deleted topics after a delay, one topic at a time. It runs on the one broker
 * that is chosen for cluster-wide tasks. Each step is idempotent, so it does no harm if two brokers run it for a while.
 * Owned by: the remote storage loop.
 */
final class DeletedTopicObjectPurger implements ClusterTask {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopicObjectPurger.class);
    private static final Schedule SCHEDULE = new Schedule(1_000, 0, new Backoff(30_000, 30_000));

    /** A topic that was restored and deleted again has another date, and so a new delay. */
    private record Dated(TopicId id, long deletedMs) {
        static Dated of(DeletedTopicRecord deleted) {
            return new Dated(deleted.topic().id(), deleted.deletedMs());
        }
    }

    private final RemoteStorageContext context;
    private final TaskQueue steps;
    private final long delayMs;

    /** Every broker tracks the delays, so that they do not restart when another broker takes over. */
    private final Map<Dated, DeletionGracePeriod> delays = new HashMap<>();

    private long watchedIndex = -1;

    DeletedTopicObjectPurger(RemoteStorageContext context, long delayMs) {
        this.context = context;
        this.steps = new TaskQueue(context.loop(), 1);
        this.delayMs = delayMs;
    }

    @Override
    public String name() {
        return "deleted_topic_purge";
    }

    @Override
    public Schedule schedule() {
        return SCHEDULE;
    }

    @Override
    public void observe(ClusterImage image) {
        if (image.index() != watchedIndex) {
            watchedIndex = image.index();
            watch(image.remote().deletedTopics().values());
        }
    }

    @Override
    public CompletableFuture<RunResult> run(ClusterImage image) {
        long wallMs = context.loop().clock().wallMs();
        // The steps that need no store come first.
        return image.remote().deletedTopics().values().stream()
                .filter(topic -> topic.deletedMs() == 0
                        || topic.isPurging()
                        || (image.deletionGate().allows(Deletion.ABANDONED_OBJECTS)
                                && delays.get(Dated.of(topic))
                                        .isOver(context.loop().clock())))
                .min(Comparator.comparing(DeletedTopicRecord::isPurging)
                        .thenComparingLong(DeletedTopicRecord::deletedMs))
                .map(topic -> steps.supply(() -> tryStep(image, topic, wallMs)))
                .orElseGet(() -> CompletableFuture.completedFuture(RunResult.IDLE));
    }

    private void watch(Collection<DeletedTopicRecord> deleted) {
        delays.keySet().retainAll(deleted.stream().map(Dated::of).collect(Collectors.toSet()));
        for (DeletedTopicRecord topic : deleted) {
            if (topic.deletedMs() != 0) {
                delays.computeIfAbsent(
                        Dated.of(topic),
                        dated -> DeletionGracePeriod.seen(
                                delayMs, dated.deletedMs(), context.loop().clock()));
            }
        }
    }

    private RunResult tryStep(ClusterImage image, DeletedTopicRecord topic, long wallMs) {
        TopicId id = topic.topic().id();
        try {
            if (topic.deletedMs() == 0) {
                advance(id, AdvanceDeletedTopic.Step.DATED, Math.max(1, wallMs));
            } else if (!topic.isPurging()) {
                advance(id, AdvanceDeletedTopic.Step.PURGING, 0);
            } else if (!deleteSomeKeys(image, id)) {
                advance(id, AdvanceDeletedTopic.Step.PURGED, 0);
            }
            return RunResult.DONE;
        } catch (ObjectStoreException failure) {
            LOG.warn(
                    "cannot delete the objects of the deleted topic {} yet: {}",
                    topic.topic().name(),
                    failure.getMessage());
            return RunResult.UNFINISHED;
        }
    }

    private void advance(TopicId id, AdvanceDeletedTopic.Step step, long wallMs) {
        await(context.submit(new AdvanceDeletedTopic(id, step, wallMs)));
    }

    /** Deletes one listing of the topic's keys, below this cluster or one that it has taken over. False if none is left. */
    private boolean deleteSomeKeys(ClusterImage image, TopicId id) {
        for (String cluster : Stream.concat(Stream.of(image.clusterId()), image.remote().takenOver().stream())
                .toList()) {
            List<ObjectStore.Listed> listed = await(context.store().list(RemoteObjectKeys.ofTopic(cluster, id), ""));
            if (!listed.isEmpty()) {
                await(context.store()
                        .delete(listed.stream().map(ObjectStore.Listed::key).toList()));
                return true;
            }
        }
        return false;
    }
}
