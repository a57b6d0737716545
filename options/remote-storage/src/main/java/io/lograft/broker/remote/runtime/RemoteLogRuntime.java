package io.lograft.broker.remote.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.remote.RemoteLogCore;
import io.lograft.broker.remote.RemoteLogEffect;
import io.lograft.broker.remote.RemoteLogEvent;
import io.lograft.broker.remote.format.BackedUpRetentionSettings;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteManifestCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.FailureTrackingObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.replica.runtime.ReplicaRemoteStorage;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tiered storage for one partition that this broker leads. It passes snapshots of the local log to the
 * {@link RemoteLogCore} state machine, and performs the operations, such as uploads, that the state machine
 * requests. Owned by: the remote storage loop.
 */
final class RemoteLogRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteLogRuntime.class);
    private static final long WARN_AGAIN_MS = 60_000;
    private static final RemoteLogEvent SUCCEEDED = new RemoteLogEvent.Succeeded();

    private final TieredLeadershipId partition;
    private final RemoteStorageContext context;
    private final RemoteLogCore core;
    private final RemoteUploadQueue uploads;
    private final RemoteSweepQueue sweeps;
    private final TaskQueue manifests;
    private final LeaderCatchUp catchUp;
    private final StateMachineDriver<RemoteLogEvent, RemoteLogEffect> driver;
    private boolean isSnapshotPending;

    /** True if an effect completed while a snapshot was pending, so that the snapshot may predate it. */
    private boolean isSnapshotOutdated;

    /** The requests of the sweep's present step. */
    private int sweepRequestCount;

    private Optional<RemoteUploadQueue.Begun> begun = Optional.empty();
    private boolean isStopped;
    private long warnAtMs = Long.MIN_VALUE;
    private Optional<FailureTrackingObjectStore.Incident> lastFailure = Optional.empty();

    RemoteLogRuntime(
            TieredLeadershipId partition,
            RemoteLogCore core,
            RemoteWorkQueues queues,
            StateMachineInterceptor<RemoteLogEvent, RemoteLogEffect> interceptor) {
        this.partition = partition;
        this.context = partition.context();
        this.core = core;
        this.uploads = queues.uploads();
        this.sweeps = queues.sweeps();
        this.manifests = queues.manifests();
        this.catchUp = new LeaderCatchUp(partition, queues, this::warn);
        this.driver = new StateMachineDriver<>(
                core::on,
                StateMachineDriver.Shell.of(this::execute),
                context.loop().clock()::nowMs,
                interceptor);
    }

    /** Stops if this leadership has ended, and returns true if it is stopped. */
    boolean stopUnlessLed(ClusterImage image) {
        if (!partition.isLedIn(image)) {
            isStopped = true;
            driver.stop();
        }
        return isStopped;
    }

    long overdueMs() {
        return core.overdueMs(context.loop().clock().nowMs());
    }

    int manifestEntryCount() {
        return core.manifestEntryCount();
    }

    RemoteUploadStatus state() {
        return new RemoteUploadStatus(overdueMs(), lastFailure);
    }

    void reportLostObject(RemoteObject object) {
        core.reportLostObject(object);
    }

    void uploadNow(long belowOffset) {
        core.requestUploadBelow(belowOffset);
        tick();
    }

    void tick() {
        Optional<ReplicaRemoteStorage> replica = partition.replica().map(ReplicaRuntime::remote);
        if (isStopped || isSnapshotPending || replica.isEmpty()) {
            return;
        }
        if (replica.get().catchUp().awaits(partition.leaderEpoch())) {
            catchUp.begin(replica.get().catchUp());
            return;
        }
        isSnapshotPending = true;
        isSnapshotOutdated = false;
        context.when(replica.get().uploads().describeLog(partition.leaderEpoch()), (log, failure) -> {
            isSnapshotPending = false;
            if (isSnapshotOutdated) {
                tick();
            } else {
                log.ifPresent(this::tickCore);
            }
        });
    }

    private void tickCore(LogSnapshotForUpload log) {
        ClusterImage image = context.image().get();
        if (!partition.isLedIn(image)) {
            return;
        }
        TopicImage topic = image.hostedTopic(partition.id().topic()).orElseThrow();
        Optional<DeletedTopicRecord> deleted =
                Optional.ofNullable(image.remote().deletedTopics().get(topic.id()));
        String name = deleted.map(marker -> marker.topic().name()).orElse(topic.name());
        // A replica that has not applied the image's settings yet would continue uploads that are turned off.
        if (TopicTieredStorageConfig.of(topic.configs()).under(log.cleanup()).mode()
                == log.tier().mode()) {
            driver.on(new RemoteLogEvent.Tick(
                    log,
                    image.remote().log(partition.id()),
                    new RemoteManifest.Topic(
                            name,
                            topic.partitions().size(),
                            topic.replicationFactor(),
                            BackedUpRetentionSettings.withDefaults(topic.ownSettings(), log.cleanup())),
                    context.loop().clock().wallMs(),
                    deleted.filter(marker -> !marker.hasTail(partition.id().partition()))
                            .isPresent()));
            core.expiredBelow()
                    .ifPresent(offset -> partition
                            .replica()
                            .ifPresent(replica -> replica.retentionHold().expiredBelow(offset)));
        }
    }

    private void execute(RemoteLogEffect effect) {
        switch (effect) {
            case RemoteLogEffect.ListKeys first -> sweeps.add(() -> beginSweepStep(first));
            case RemoteLogEffect.SweepRequest next -> sweep(next);
            default -> change(effect);
        }
    }

    private void beginSweepStep(RemoteLogEffect.ListKeys first) {
        sweepRequestCount = 0;
        if (isStopped) {
            sweeps.endTurn(0);
        } else {
            sweep(first);
        }
    }

    private void sweep(RemoteLogEffect.SweepRequest request) {
        sweepRequestCount++;
        context.when(resultOf(request), (result, failure) -> {
            int countBefore = sweepRequestCount;
            if (failure == null) {
                driver.on(result);
            } else {
                warn(failure);
                driver.on(new RemoteLogEvent.SweepFailed(ObjectStoreException.isLoss(failure)));
            }
            if (sweepRequestCount == countBefore) {
                sweeps.endTurn(sweepRequestCount);
                tick();
            }
        });
    }

    private void change(RemoteLogEffect effect) {
        context.when(resultOf(effect), (result, failure) -> {
            if (failure == null) {
                driver.on(result);
            } else {
                warn(failure);
                driver.on(
                        ObjectStoreException.isLoss(failure) ? new RemoteLogEvent.Lost() : new RemoteLogEvent.Failed());
            }
            isSnapshotOutdated = true;
            tick();
        });
    }

    private CompletableFuture<RemoteLogEvent> resultOf(RemoteLogEffect effect) {
        RemoteObjectDownloader downloader = context.downloads();
        return switch (effect) {
            case RemoteLogEffect.LoadManifest load ->
                downloader.storedManifest(load.key()).thenApply(RemoteLogEvent.ManifestLoaded::new);
            case RemoteLogEffect.LoadPage load ->
                downloader.page(load.page()).thenApply(RemoteLogEvent.PageLoaded::new);
            case RemoteLogEffect.FindObjects find -> findObjectsInTurn(find);
            case RemoteLogEffect.FindFirstObject find ->
                manifests.supply(() -> new RemoteLogEvent.FirstObjectFound(findFirstObject(find)));
            case RemoteLogEffect.Upload upload -> upload(upload);
            case RemoteLogEffect.FindOverdue find -> uploads.add(find);
            case RemoteLogEffect.Trim trim -> uploads.add(trim);
            case RemoteLogEffect.StoreManifest store -> manifests.supply(() -> storeManifest(store));
            case RemoteLogEffect.Commit commit ->
                context.submit(new MetadataCommand.CommitRemoteLog(
                                context.self().get(), partition.leaderEpoch(), commit.pointer()))
                        .thenApply(done -> SUCCEEDED);
            case RemoteLogEffect.ConfirmTail confirm ->
                context.submit(new MetadataCommand.ConfirmTail(
                                context.self().get(), partition.leaderEpoch(), partition.id()))
                        .thenApply(done -> SUCCEEDED);
            case RemoteLogEffect.Delete delete ->
                context.store().delete(delete.keys()).thenApply(done -> SUCCEEDED);
            case RemoteLogEffect.ListKeys list ->
                context.store()
                        .list(list.prefix(), list.afterKey())
                        .thenApply(listed -> new RemoteLogEvent.KeysListed(
                                listed.stream().map(ObjectStore.Listed::key).toList()));
            case RemoteLogEffect.LoadSweptPage load ->
                downloader.matchingPage(load.page()).thenApply(RemoteLogEvent.SweptPageLoaded::new);
            case RemoteLogEffect.DeleteLeftovers delete ->
                context.store().delete(delete.keys()).thenApply(done -> new RemoteLogEvent.LeftoversDeleted());
        };
    }

    /** Objects that the state machine has given up are not among those in front of its next upload. */
    private CompletableFuture<RemoteLogEvent> upload(RemoteLogEffect.Upload upload) {
        Optional<RemoteUploadQueue.Begun> before = begun.filter(
                objects -> upload.previous().map(RemoteObject::key).equals(Optional.of(objects.lastKey())));
        begun = Optional.empty();
        return uploads.add(partition, upload, before).thenApply(outcome -> {
            begun = outcome.begun();
            return outcome.event();
        });
    }

    private RemoteLogEvent storeManifest(RemoteLogEffect.StoreManifest store) {
        for (RemoteLogEffect.StoreManifest.Page page : store.pages()) {
            put(page.key(), RemoteManifestCodec.encodePage(page.entries()));
        }
        put(store.key(), RemoteManifestCodec.encode(store.manifest()));
        return SUCCEEDED;
    }

    /** A search holds a listing in memory, so it takes a turn like a step of a sweep. */
    private CompletableFuture<RemoteLogEvent> findObjectsInTurn(RemoteLogEffect.FindObjects find) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<RemoteLogEvent> found = turn.thenCompose(begun -> manifests.supply(() -> findObjects(find)));
        context.when(found, (result, failure) -> sweeps.endTurn(1));
        sweeps.add(() -> turn.complete(null));
        return found;
    }

    private RemoteLogEvent findObjects(RemoteLogEffect.FindObjects find) {
        if (isStopped) {
            throw RemoteStorageContext.failure("the leadership has ended");
        }
        // The outcome of the search is news, even shortly after the warning about the manifest.
        warnAtMs = Long.MIN_VALUE;
        var entries = new LostManifestRebuilder(context.store(), find.extent()).run(find.prefix(), formerPrefixes());
        LOG.warn("{}: the lost manifest is rebuilt from the objects in remote storage", partition.name());
        return new RemoteLogEvent.ObjectsFound(entries);
    }

    private long findFirstObject(RemoteLogEffect.FindFirstObject find) {
        var origin = context.image().get().remote().origin();
        if (origin.isEmpty()) {
            return 0;
        }
        long offset = new FirstObjectFinder(context.store(), find)
                .run(RemoteObjectKeys.ofPartition(origin.get().source(), partition.id()));
        if (offset > find.pointer().extent().startOffset()) {
            LOG.warn(
                    "{}: the cluster that this one was restored from has deleted the objects below offset {}, so readers skip them",
                    partition.name(),
                    offset);
        }
        return offset;
    }

    private List<String> formerPrefixes() {
        return context.image().get().remote().formerClusters().stream()
                .map(cluster -> RemoteObjectKeys.ofPartition(cluster, partition.id()))
                .toList();
    }

    private void put(String key, byte[] bytes) {
        await(context.store().put(key, List.of(ByteBuffer.wrap(bytes))));
    }

    private void warn(ObjectStoreException failure) {
        lastFailure = Optional.of(
                new FailureTrackingObjectStore.Incident(context.loop().clock().wallMs(), failure.getMessage()));
        long nowMs = context.loop().clock().nowMs();
        if (nowMs >= warnAtMs && partition.isLedIn(context.image().get())) {
            warnAtMs = nowMs + WARN_AGAIN_MS;
            LOG.warn("{}: a step in remote storage failed, and is retried: {}", partition.name(), failure.getMessage());
        }
    }
}
