package io.lograft.broker.remote.runtime;

import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.remote.RemoteLogCore;
import io.lograft.broker.remote.RemoteLogEffect;
import io.lograft.broker.remote.RemoteLogEvent;
import io.lograft.broker.remote.RemoteLogLimits;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.task.ClusterTaskRunner;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Creates, periodically runs and stops a {@link RemoteLogRuntime} for each partition that this broker leads and that
 * uses remote storage. Owned by: the remote storage loop, except for the public methods, which any thread may call.
 */
public final class RemoteLogScheduler {
    private static final long TICK_MS = 1_000;

    /**
     * The broker's settings.
     *
     * @param topicDeleteDelayMs how long the objects of a deleted topic are kept
     * @param producerExpiryMs how long an object's footer keeps a producer that appends nothing
     */
    public record Settings(
            RemoteLogLimits limits, long uploadBytesPerSecond, long topicDeleteDelayMs, long producerExpiryMs) {}

    private final RemoteStorageContext context;
    private final RemoteLogLimits limits;
    private final Function<PartitionId, StateMachineInterceptor<RemoteLogEvent, RemoteLogEffect>> interceptors;
    private final RemoteWorkQueues queues;
    private final DeletedTopicObjectPurger deletedTopics;
    private final Map<PartitionId, RemoteLogRuntime> led = new TreeMap<>();
    private long seenIndex = -1;
    private volatile long overdueMs;
    private volatile long sizeBytes;
    private volatile long manifestEntryCount;

    public RemoteLogScheduler(
            RemoteStorageContext context,
            Settings settings,
            Function<PartitionId, StateMachineInterceptor<RemoteLogEvent, RemoteLogEffect>> interceptors) {
        this.context = context;
        this.limits = settings.limits();
        this.interceptors = interceptors;
        this.queues = RemoteWorkQueues.of(context, settings);
        this.deletedTopics = new DeletedTopicObjectPurger(context, settings.topicDeleteDelayMs());
    }

    /** Runs until the loop is closed. */
    public void start(ClusterTaskRunner tasks) {
        context.loop().scheduleEvery(TICK_MS, this::tick);
        tasks.start(deletedTopics);
    }

    /** The longest time for which an upload of a partition that is led here has been due. */
    public long overdueMs() {
        return overdueMs;
    }

    /** Returns the bytes in remote storage of all partitions that this broker leads. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the entries of the manifests that this broker keeps in memory as a leader. */
    public long manifestEntryCount() {
        return manifestEntryCount;
    }

    /** Returns the size of the objects that wait in memory for the end of their upload. */
    public long uploadingBytes() {
        return queues.uploads().heldBytes();
    }

    /** Returns the upload state of each partition that this broker leads. */
    public CompletableFuture<Map<PartitionId, RemoteUploadStatus>> states() {
        return CompletableFuture.supplyAsync(
                () -> {
                    Map<PartitionId, RemoteUploadStatus> states = new TreeMap<>();
                    led.forEach((id, runtime) -> states.put(id, runtime.state()));
                    return states;
                },
                context.loop());
    }

    /** Uploads the records below an offset without waiting for the interval. It is ignored unless the partition is led here. */
    public void uploadNow(PartitionId id, long belowOffset) {
        context.loop()
                .execute(() -> Optional.ofNullable(led.get(id)).ifPresent(runtime -> runtime.uploadNow(belowOffset)));
    }

    /** Tells the leader of an object's partition that a reader has found it lost. It is ignored unless that is led here. */
    public void reportLostObject(RemoteObject object) {
        context.loop()
                .execute(() -> led.forEach((id, runtime) -> {
                    if (RemoteObjectKeys.isOfPartition(object.key(), id)) {
                        runtime.reportLostObject(object);
                    }
                }));
    }

    private void tick() {
        ClusterImage image = context.image().get();
        if (image.index() != seenIndex) {
            seenIndex = image.index();
            led.values().removeIf(runtime -> runtime.stopUnlessLed(image));
            image.hostedTopics().forEach(topic -> addLed(image, topic));
            sizeBytes = led.keySet().stream()
                    .mapToLong(id -> image.remote().log(id).extent().sizeBytes())
                    .sum();
        }
        led.values().forEach(RemoteLogRuntime::tick);
        manifestEntryCount = led.values().stream()
                .mapToLong(RemoteLogRuntime::manifestEntryCount)
                .sum();
        overdueMs = led.values().stream()
                .mapToLong(RemoteLogRuntime::overdueMs)
                .max()
                .orElse(0);
    }

    /** A runtime stays for the whole leader epoch, even if the topic turns uploads off: it may have a commit in doubt. */
    private void addLed(ClusterImage image, TopicImage topic) {
        if (TopicTieredStorageConfig.of(topic.configs()).mode() != TopicTieredStorageConfig.Mode.COPY
                && image.remote().logs(topic.id()).isEmpty()) {
            return;
        }
        for (PartitionImage partition : topic.partitions()) {
            PartitionId id = new PartitionId(topic.id(), partition.partition());
            if (partition.isLedBy(context.self().get().id()) && !led.containsKey(id)) {
                RemoteObjectKeys keys = new RemoteObjectKeys(
                        RemoteObjectKeys.ofPartition(image.clusterId(), id), partition.leaderEpoch());
                RemoteLogCore core = new RemoteLogCore(
                        image.remote().log(id),
                        keys,
                        limits,
                        context.random(),
                        context.loop().clock().nowMs());
                led.put(
                        id,
                        new RemoteLogRuntime(
                                new TieredLeadershipId(context, id, image.nameOf(id), partition.leaderEpoch()),
                                core,
                                queues,
                                interceptors.apply(id)));
            }
        }
    }

    /** Applies another upload rate and producer expiry. Need not run on the loop. */
    public void reconfigure(long uploadBytesPerSecond, long producerExpiryMs) {
        queues.uploads().reconfigure(uploadBytesPerSecond, producerExpiryMs);
    }
}
