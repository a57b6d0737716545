package io.lograft.broker.app.remote.wiring;

import io.grpc.BindableService;
import io.lograft.broker.api.remote.BackupServiceApi;
import io.lograft.broker.api.remote.RestorePointPeerClient;
import io.lograft.broker.api.restore.RestoreServiceApi;
import io.lograft.broker.app.config.RemoteStorageConfig;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.app.services.ProduceAndFetchServices;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.queue.service.ShareGroupService;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.backup.RestorePointQueryHandler;
import io.lograft.broker.remote.backup.RestorePointWriter;
import io.lograft.broker.remote.backup.SchemaBackupWriter;
import io.lograft.broker.remote.metrics.RemoteStorageMetric;
import io.lograft.broker.remote.point.RestorePointBlockedReason;
import io.lograft.broker.remote.restore.ClusterRestore;
import io.lograft.broker.remote.restore.CoordinatorOffsetRestorer;
import io.lograft.broker.remote.restore.FormerClusterObjectCleaner;
import io.lograft.broker.remote.restore.RestoreBucketLister;
import io.lograft.broker.remote.restore.RestoreContext;
import io.lograft.broker.remote.restore.RestoreVerificationTask;
import io.lograft.broker.remote.restore.TopicRestore;
import io.lograft.broker.remote.store.SpillBuffer;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Creates the components that back up to and restore from remote storage, and connects them to the rest of the broker.
 * No thread starts until there is work.
 */
record BackupRestoreWiring(
        GrpcServiceFactory.Parts parts,
        ProduceAndFetchServices partitions,
        CoordinatorServices coordinators,
        BrokerQueueService queues,
        RemoteStorageWiring remote,
        ThreadSource threads,
        SchemaRegistryBackupAdapter schemas) {
    private static final int BACKUP_THREADS = 2;

    /** Adds the services for backups and restores, and returns the backups. */
    ClusterBackupRuntime addTo(BrokerLifecycle lifecycle, BrokerMetrics metrics) {
        ClusterBackupRuntime backups = startBackups(metrics);
        lifecycle.addService(restoreService());
        lifecycle.addService(backupService(backups));
        return backups;
    }

    /** Creates the backups, and starts them if remote storage is configured. */
    private ClusterBackupRuntime startBackups(BrokerMetrics metrics) {
        RemoteStorageConfig config = parts.config().remote();
        Executor writers = threads.workers("backup", BACKUP_THREADS);
        BackupContext context = new BackupContext(
                parts.config().brokerId(),
                parts.session()::image,
                remote.callsOn(writers),
                remote.loop(),
                writers,
                remote.tasks());

        // A read waits while the registry has no leader, and must not hold up the other backups.
        Executor reader = threads.workers("backup-schemas", 1);
        SchemaBackupWriter<?> registry = schemas.writer(context, reader);
        ClusterBackupRuntime backups = new ClusterBackupRuntime(
                context,
                new RestorePointWriter.PointSources(
                        parts.session()::barrier,
                        new RestorePointPeerClient(parts.peers())::query,
                        registry,
                        () -> new SpillBuffer(new HealthySpillDirectories(parts.directories()))),
                backupIntervalMs());
        register(backups.points(), metrics);
        metrics.register(
                RemoteStorageMetric.BACKUP_LAG,
                () -> Math.max(backups.recency().overdueMs(), registry.overdueMs()) / 1_000.0);
        if (config.url().isPresent()) {
            backups.start();
            registry.start();
        }
        return backups;
    }

    private void register(RestorePointWriter points, BrokerMetrics metrics) {
        metrics.register(RemoteStorageMetric.RESTORE_POINT_AGE, () -> {
            long timeMs = points.status().timeMs();
            return timeMs == 0 ? 0 : Math.max(0, remote.loop().clock().wallMs() - timeMs) / 1_000.0;
        });
        for (RestorePointBlockedReason.Cause cause : RestorePointBlockedReason.Cause.values()) {
            metrics.register(
                    RemoteStorageMetric.RESTORE_POINT_DELAY,
                    cause.name().toLowerCase(Locale.ROOT),
                    () -> points.status().delayMsBy(cause) / 1_000.0);
        }
    }

    private BindableService backupService(ClusterBackupRuntime backups) {
        return new BackupServiceApi(
                parts.config().brokerId(),
                new RestorePointQueryHandler(
                        parts.session()::image,
                        new PagedOffsetCollector(
                                parts.coordinators(),
                                new OffsetBackupCollector(queues::snapshots, parts.session()::image)),
                        partitions.offsets(),
                        parts.registry(),
                        remote.logs()),
                parts.config().remote().url().map(url -> backups.points()),
                parts.peers());
    }

    private BindableService restoreService() {
        RemoteStorageConfig config = parts.config().remote();
        EventLoop loop = threads.taskLoop("restore-tasks", remote.loop().clock());
        Executor work = threads.workers("restore", RestoreBucketLister.THREAD_COUNT);
        RestoreContext context = new RestoreContext(
                parts.session()::image,
                parts.session()::submit,
                RestoreBucketLister.retrying(remote.callsOn(work), loop::delay),
                loop,
                new SecureRandom()::nextLong);
        CoordinatorOffsetRestorer offsets = new CoordinatorOffsetRestorer(
                new ShareGroupService(coordinators.groups(), queues), parts.peers(), context);
        ClusterRestore cluster = new ClusterRestore(
                context,
                config.url(),
                parts.config().storage().log().cleanup(),
                offsets,
                (saved, jumpCount) -> CompletableFuture.runAsync(
                        () -> schemas.restore(saved, jumpCount, loop.clock().wallMs()), work));
        if (config.url().isPresent()) {
            keepSweeping(context);
            remote.tasks().start(cluster.continuation());
            remote.tasks().start(new RestoreVerificationTask(context));
        }
        return new RestoreServiceApi(
                new TopicRestore(context, offsets),
                cluster,
                new UserAclQuotaChangeService(parts.session()::submit),
                parts.topicCommands());
    }

    /** The source's backups stay at least until this cluster has saved its own offsets. */
    private void keepSweeping(RestoreContext context) {
        Duration deleteDelay = parts.settings().atStart().get(RemoteStorageSettingTable.REMOTE_DELETE_DELAY);
        long delayMs = Math.max(deleteDelay.toMillis(), 2 * backupIntervalMs());
        remote.tasks().start(new FormerClusterObjectCleaner(context, delayMs));
    }

    private long backupIntervalMs() {
        return parts.settings()
                .atStart()
                .get(RemoteStorageSettingTable.REMOTE_BACKUP_INTERVAL)
                .toMillis();
    }
}
