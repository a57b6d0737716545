package io.lograft.broker.app;

import io.grpc.BindableService;
import io.lograft.broker.api.offsets.OffsetQueries;
import io.lograft.broker.api.operations.LeaderQuestions;
import io.lograft.broker.api.remote.BackupServiceApi;
import io.lograft.broker.api.remote.PointPeers;
import io.lograft.broker.api.restore.RestoreServiceApi;
import io.lograft.broker.app.config.RemoteConfig;
import io.lograft.broker.app.remote.RemoteStorage;
import io.lograft.broker.app.remote.SchemaBackups;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.NodeServices;
import io.lograft.broker.app.services.PartitionServices;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.Backups;
import io.lograft.broker.remote.backup.LedParts;
import io.lograft.broker.remote.backup.RestorePoints;
import io.lograft.broker.remote.backup.SchemaSeries;
import io.lograft.broker.remote.legacy.ShardBackups;
import io.lograft.broker.remote.point.PointObstacle;
import io.lograft.broker.remote.restore.BucketReader;
import io.lograft.broker.remote.restore.ClusterRestore;
import io.lograft.broker.remote.restore.OffsetDelivery;
import io.lograft.broker.remote.restore.RestoreContext;
import io.lograft.broker.remote.restore.TakenOverKeys;
import io.lograft.broker.remote.restore.TopicRestore;
import io.lograft.broker.schema.registry.RegistryImage;
import io.lograft.broker.schema.store.SchemaStore;
import io.lograft.broker.service.AccessChanges;
import java.security.SecureRandom;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Creates the components that back up to and restore from remote storage, and connects them to the rest of the broker.
 * No thread starts until there is work.
 */
record NodeRestores(
        NodeServices.Parts parts,
        PartitionServices partitions,
        CoordinatorServices coordinators,
        RemoteStorage remote,
        ThreadSource threads,
        SchemaStore schemas) {
    private static final int BACKUP_THREADS = 2;

    /** Creates the backups, and starts them if remote storage is configured. */
    Backups startBackups(BrokerMetrics metrics) {
        RemoteConfig config = parts.config().remote();
        Executor writers = threads.workers("backup", BACKUP_THREADS);
        LeaderQuestions leaders = new LeaderQuestions(
                parts.state(),
                new OffsetQueries(partitions.replicas(), parts.facts(), partitions.offsets()),
                parts.peers());
        BackupContext context = new BackupContext(
                parts.config().brokerId(),
                parts.session()::image,
                remote.callsOn(writers),
                remote.loop(),
                writers,
                remote.tasks());

        // A read waits while the registry has no leader, and must not hold up the other backups.
        Executor reader = threads.workers("backup-schemas", 1);
        SchemaSeries<RegistryImage> registry = SchemaBackups.series(
                context, schemas::image, () -> CompletableFuture.supplyAsync(schemas::current, reader));
        ShardBackups legacy = new ShardBackups(
                context,
                coordinated(),
                ids -> CompletableFuture.supplyAsync(() -> leaders.highWatermarks(ids), writers));
        Backups backups = new Backups(
                context,
                new RestorePoints.PointSources(parts.session()::barrier, new PointPeers(parts.peers())::ask, registry),
                legacy,
                config.backupInterval().toMillis());
        register(backups.points(), metrics);
        metrics.register(
                Metric.REMOTE_BACKUP_LAG,
                () -> Math.max(backups.recency().overdueMs(), registry.overdueMs()) / 1_000.0);
        if (config.url().isPresent()) {
            backups.start();
            legacy.start(config.backupInterval().toMillis());
            registry.start();
        }
        return backups;
    }

    private CoordinatedOffsets coordinated() {
        return new CoordinatedOffsets(
                parts.coordinators()::snapshots, coordinators.queues()::snapshots, parts.session()::image);
    }

    private void register(RestorePoints points, BrokerMetrics metrics) {
        metrics.register(Metric.RESTORE_POINT_AGE, () -> {
            long timeMs = points.status().timeMs();
            return timeMs == 0 ? 0 : Math.max(0, remote.loop().clock().wallMs() - timeMs) / 1_000.0;
        });
        for (PointObstacle.Cause cause : PointObstacle.Cause.values()) {
            metrics.register(
                    Metric.RESTORE_POINT_DELAY,
                    cause.name().toLowerCase(Locale.ROOT),
                    () -> points.status().delayMsBy(cause) / 1_000.0);
        }
    }

    BindableService backupService(Backups backups) {
        return new BackupServiceApi(
                parts.config().brokerId(),
                new LedParts(
                        parts.session()::image, coordinated(), partitions.offsets(), parts.registry(), remote.logs()),
                parts.config().remote().url().map(url -> backups.points()),
                parts.peers());
    }

    BindableService service() {
        RemoteConfig config = parts.config().remote();
        EventLoop loop = remote.loop();
        Executor work = threads.workers("restore", BucketReader.WIDTH);
        RestoreContext context = new RestoreContext(
                parts.session()::image,
                parts.session()::submit,
                BucketReader.patient(remote.callsOn(work), RestoreContext.pauses(loop, work)),
                loop,
                work,
                new SecureRandom()::nextLong);
        ClusterRestore cluster = new ClusterRestore(
                context,
                config.url(),
                parts.config().storage().log().cleanup(),
                new OffsetDelivery(coordinators.shareGroups(), parts.peers(), context),
                (saved, jumpCount) -> CompletableFuture.runAsync(
                        () -> SchemaBackups.restore(saved, jumpCount, schemas::change), work));
        if (config.url().isPresent()) {
            keepSweeping(context, config);
            remote.tasks().start(cluster.continuation());
        }
        return new RestoreServiceApi(
                new TopicRestore(context), cluster, new AccessChanges(parts.session()::submit), parts.topicCommands());
    }

    /** The source's backups stay at least until this cluster has saved its own offsets. */
    private void keepSweeping(RestoreContext context, RemoteConfig config) {
        long delayMs = Math.max(
                config.deleteDelay().toMillis(), 2 * config.backupInterval().toMillis());
        remote.tasks().start(new TakenOverKeys(context, delayMs));
    }
}
