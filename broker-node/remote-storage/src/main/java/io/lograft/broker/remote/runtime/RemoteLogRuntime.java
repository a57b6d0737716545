package io.lograft.broker.remote.runtime;

import io.lograft.broker.log.config.TierConfig;
import io.lograft.broker.log.retention.LocalLog;
import io.lograft.broker.remote.RemoteEffect;
import io.lograft.broker.remote.RemoteEvent;
import io.lograft.broker.remote.RemoteLog;
import io.lograft.broker.remote.format.Downloads;
import io.lograft.broker.remote.format.Manifest;
import io.lograft.broker.remote.format.ManifestCodec;
import io.lograft.broker.remote.format.RemoteKeys;
import io.lograft.broker.remote.format.RetentionSettings;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.StoreException;
import io.lograft.broker.remote.store.WatchedStore;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.RemotePart;
import io.lograft.broker.statemachine.Driver;
import io.lograft.broker.statemachine.Interceptor;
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
 * Drives the tiered storage of one led partition: feeds snapshots of the local log to its {@link RemoteLog}, and
 * carries out the effects. Owned by: the context's loop.
 */
final class RemoteLogRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteLogRuntime.class);
    private static final long WARN_AGAIN_MS = 60_000;
    private static final RemoteEvent SUCCEEDED = new RemoteEvent.Succeeded();

    private final UploadingLeader partition;
    private final RemoteContext context;
    private final RemoteLog core;
    private final Uploads uploads;
    private final RemoteCatchUp catchUp;
    private final Driver<RemoteEvent, RemoteEffect> driver;
    private boolean isLooking;

    /** True if an effect completed while a snapshot was pending, so that the snapshot may predate it. */
    private boolean isLookOutdated;

    private boolean isStopped;
    private long warnAtMs = Long.MIN_VALUE;
    private Optional<WatchedStore.Incident> lastFailure = Optional.empty();

    RemoteLogRuntime(
            UploadingLeader partition,
            RemoteLog core,
            Uploads uploads,
            Interceptor<RemoteEvent, RemoteEffect> interceptor) {
        this.partition = partition;
        this.context = partition.context();
        this.core = core;
        this.uploads = uploads;
        this.catchUp = new RemoteCatchUp(partition, this::warn);
        this.driver = new Driver<>(
                core::on, Driver.Shell.of(this::execute), context.loop().clock()::nowMs, interceptor);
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

    UploadState state() {
        return new UploadState(overdueMs(), lastFailure);
    }

    void uploadNow(long belowOffset) {
        core.hasten(belowOffset);
        look();
    }

    void look() {
        Optional<RemotePart> replica = partition.replica().map(PartitionRuntime::remote);
        if (isStopped || isLooking || replica.isEmpty()) {
            return;
        }
        if (replica.get().awaits(partition.leaderEpoch())) {
            catchUp.begin(replica.get());
            return;
        }
        isLooking = true;
        isLookOutdated = false;
        context.when(replica.get().look(partition.leaderEpoch()), (log, failure) -> {
            isLooking = false;
            if (isLookOutdated) {
                look();
            } else {
                log.ifPresent(this::show);
            }
        });
    }

    private void show(LocalLog log) {
        ClusterImage image = context.image().get();
        if (!partition.isLedIn(image)) {
            return;
        }
        TopicImage topic = image.hostedTopic(partition.id().topic()).orElseThrow();
        Optional<DeletedTopicRecord> deleted =
                Optional.ofNullable(image.remote().deletedTopics().get(topic.id()));
        String name = deleted.map(marker -> marker.topic().name()).orElse(topic.name());
        // A replica that has not applied the image's settings yet would continue uploads that are turned off.
        if (TierConfig.of(topic.configs()).mode() == log.tier().mode()) {
            driver.on(new RemoteEvent.Looked(
                    log,
                    image.remote().log(partition.id()),
                    new Manifest.Topic(
                            name,
                            topic.partitions().size(),
                            topic.replicationFactor(),
                            RetentionSettings.completed(topic.ownSettings(), log.cleanup())),
                    context.loop().clock().wallMs(),
                    deleted.filter(marker -> !marker.hasTail(partition.id().partition()))
                            .isPresent()));
            core.expiredBelow()
                    .ifPresent(offset -> partition
                            .replica()
                            .ifPresent(replica -> replica.retentionHold().expiredBelow(offset)));
        }
    }

    private void execute(RemoteEffect effect) {
        context.when(answerTo(effect), (answer, failure) -> {
            if (failure == null) {
                driver.on(answer);
            } else {
                warn(failure);
                driver.on(StoreException.isLoss(failure) ? new RemoteEvent.Lost() : new RemoteEvent.Failed());
            }
            isLookOutdated = true;
            look();
        });
    }

    private CompletableFuture<RemoteEvent> answerTo(RemoteEffect effect) {
        Downloads downloads = context.downloads();
        return switch (effect) {
            case RemoteEffect.LoadManifest load ->
                downloads.manifest(load.key()).thenApply(RemoteEvent.ManifestLoaded::new);
            case RemoteEffect.LoadPage load -> downloads.page(load.page()).thenApply(RemoteEvent.PageLoaded::new);
            case RemoteEffect.FindObjects find -> findObjects(find);
            case RemoteEffect.Upload upload -> uploads.add(partition, upload);
            case RemoteEffect.StoreManifest store ->
                store.page()
                        .map(page -> put(page.key(), ManifestCodec.encodePage(page.objects())))
                        .orElseGet(() -> CompletableFuture.completedFuture(null))
                        .thenCompose(done -> put(store.key(), ManifestCodec.encode(store.manifest())))
                        .thenApply(done -> SUCCEEDED);
            case RemoteEffect.Commit commit ->
                context.submit(new MetadataCommand.CommitRemoteLog(
                                context.self().get(), partition.leaderEpoch(), commit.pointer()))
                        .thenApply(done -> SUCCEEDED);
            case RemoteEffect.ConfirmTail confirm ->
                context.submit(new MetadataCommand.ConfirmTail(
                                context.self().get(), partition.leaderEpoch(), partition.id()))
                        .thenApply(done -> SUCCEEDED);
            case RemoteEffect.ListKeys list ->
                context.store()
                        .listAll(list.prefix())
                        .thenApply(listed ->
                                listed.stream().map(ObjectStore.Listed::key).toList())
                        .thenCompose(keys -> downloads
                                .objects(list.entries())
                                .thenApply(objects -> new RemoteEvent.KeysListed(keys, objects)));
            case RemoteEffect.Delete delete ->
                context.store().delete(delete.keys()).thenApply(done -> SUCCEEDED);
        };
    }

    private CompletableFuture<RemoteEvent> findObjects(RemoteEffect.FindObjects find) {
        // The outcome of the search is news, even shortly after the warning about the manifest.
        warnAtMs = Long.MIN_VALUE;
        List<String> formerPrefixes = context.image().get().remote().formerClusters().stream()
                .map(cluster -> RemoteKeys.ofPartition(cluster, partition.id()))
                .toList();
        return new ObjectSearch(context.store(), find.extent())
                .run(find.prefix(), formerPrefixes)
                .thenApply(entries -> {
                    LOG.warn("{}: the lost manifest is rebuilt from the objects in remote storage", partition.name());
                    return new RemoteEvent.ObjectsFound(entries);
                });
    }

    private CompletableFuture<Void> put(String key, byte[] bytes) {
        return context.store().put(key, List.of(ByteBuffer.wrap(bytes)));
    }

    private void warn(StoreException failure) {
        lastFailure =
                Optional.of(new WatchedStore.Incident(context.loop().clock().wallMs(), failure.getMessage()));
        long nowMs = context.loop().clock().nowMs();
        if (nowMs >= warnAtMs && partition.isLedIn(context.image().get())) {
            warnAtMs = nowMs + WARN_AGAIN_MS;
            LOG.warn("{}: a step in remote storage failed, and is retried: {}", partition.name(), failure.getMessage());
        }
    }
}
