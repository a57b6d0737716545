package io.lograft.broker.app;

import io.grpc.BindableService;
import io.lograft.broker.api.restore.RestoreServiceApi;
import io.lograft.broker.app.config.RemoteConfig;
import io.lograft.broker.app.remote.RemoteStorage;
import io.lograft.broker.app.services.NodeServices;
import io.lograft.broker.app.services.SharedServices;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.coordinator.CoordinatorRuntime.Snapshot;
import io.lograft.broker.group.GroupStanding;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.queue.store.QueueStateShard;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.Backups;
import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.restore.BucketReader;
import io.lograft.broker.remote.restore.ClusterRestore;
import io.lograft.broker.remote.restore.OffsetDelivery;
import io.lograft.broker.remote.restore.RestoreContext;
import io.lograft.broker.remote.restore.TakenOverKeys;
import io.lograft.broker.remote.restore.TopicRestore;
import io.lograft.broker.service.AccessChanges;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/** Joins a broker's backups and restores to its other parts. It starts no thread until one of them has work. */
record NodeRestores(NodeServices.Parts parts, SharedServices shared, RemoteStorage remote, ThreadSource threads) {
    private static final int READ_THREADS = 8;
    private static final int BACKUP_THREADS = 2;
    private static final long SWEEP_LOOK_MS = 5_000;

    /** Runs them if the broker has a store. */
    Backups startBackups(BrokerMetrics metrics) {
        RemoteConfig config = parts.config().remote();
        Executor writers = threads.workers("backup", BACKUP_THREADS);
        Backups backups = new Backups(
                new BackupContext(
                        parts.config().brokerId(),
                        parts.session()::image,
                        remote.callsOn(writers),
                        remote.loop(),
                        writers),
                this::offsets);
        metrics.register(Metric.REMOTE_BACKUP_LAG, () -> backups.recency().overdueMs() / 1_000.0);
        if (config.url().isPresent()) {
            backups.start(config.backupInterval().toMillis());
        }
        return backups;
    }

    BindableService service() {
        RemoteConfig config = parts.config().remote();
        EventLoop loop = remote.loop();
        RestoreContext context = new RestoreContext(
                parts.session()::image,
                parts.session()::submit,
                new BucketReader(remote.callsOn(Runnable::run), threads.workers("restore-read", READ_THREADS)),
                loop.clock(),
                new SecureRandom()::nextLong);
        if (config.url().isPresent()) {
            keepSweeping(context, config);
        }
        return new RestoreServiceApi(
                new TopicRestore(context),
                new ClusterRestore(
                        context,
                        config.url(),
                        new OffsetDelivery(shared.shareGroups(), parts.peers()::channelTo, loop)),
                new AccessChanges(parts.session()::submit),
                threads.workers("restore", 1));
    }

    /** The source's backups stay at least until this cluster has saved its own offsets. */
    private void keepSweeping(RestoreContext context, RemoteConfig config) {
        long delayMs = Math.max(
                config.deleteDelay().toMillis(), 2 * config.backupInterval().toMillis());
        TakenOverKeys keys = new TakenOverKeys(context, parts.config().brokerId(), delayMs);
        Executor thread = threads.workers("take-over", 1);
        remote.loop().scheduleEvery(SWEEP_LOOK_MS, () -> keys.sweepIfDue(thread));
    }

    private CompletableFuture<List<Backups.ShardOffsets>> offsets() {
        return parts.coordinators()
                .snapshots()
                .thenCombine(
                        shared.queues().snapshots(),
                        (groups, queues) -> Stream.concat(
                                        shards(BackupKeys.GROUPS, groups, NodeRestores::ofGroup),
                                        shards(BackupKeys.QUEUES, queues, NodeRestores::ofQueue))
                                .toList());
    }

    private static <T> Stream<Backups.ShardOffsets> shards(
            BackupKeys kind, List<Snapshot<T>> snapshots, Function<T, Stream<SavedOffset>> offsets) {
        return snapshots.stream()
                .map(shard -> new Backups.ShardOffsets(
                        kind,
                        shard.partition(),
                        shard.leaderEpoch(),
                        shard.entries().stream().flatMap(offsets).toList()));
    }

    private static Stream<SavedOffset> ofGroup(GroupStanding group) {
        return group.offsets().entrySet().stream()
                .map(entry -> new SavedOffset(
                        group.groupId(),
                        entry.getKey(),
                        entry.getValue().offset(),
                        entry.getValue().metadata()));
    }

    private static Stream<SavedOffset> ofQueue(QueueStateShard.Start start) {
        return Stream.of(SavedOffset.ofQueue(start.queue(), start.partition(), start.offset(), start.letterEpoch()));
    }
}
