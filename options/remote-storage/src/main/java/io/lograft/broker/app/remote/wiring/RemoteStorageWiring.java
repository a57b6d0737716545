package io.lograft.broker.app.remote.wiring;

import io.lograft.broker.api.remote.RemoteStorageAccessRules;
import io.lograft.broker.api.remote.RemoteStorageServiceApi;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.cluster.SettingChangeListener;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Pacer;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.remote.RemoteLogLimits;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.metrics.RemoteStorageMetric;
import io.lograft.broker.remote.read.RemoteLogReader;
import io.lograft.broker.remote.restore.BucketLease;
import io.lograft.broker.remote.restore.StoreMarkerGuard;
import io.lograft.broker.remote.runtime.RemoteLogScheduler;
import io.lograft.broker.remote.runtime.RemoteStorageContext;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.DirectoryObjectStore;
import io.lograft.broker.remote.store.FailureTrackingObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.RemoteTransferRateLimiter;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.broker.remote.task.ClusterTaskRunner;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import java.security.SecureRandom;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Creates and holds a broker's remote storage components: the object store, uploads and remote reads, with their
 * threads and metrics.
 */
public final class RemoteStorageWiring {
    /** The threads for manifests, sweeps and deletions, beside one for each object that is being uploaded. */
    private static final int OTHER_UPLOAD_THREADS = 4;

    private static final int DOWNLOAD_THREADS = 32;

    private static final double MS_PER_SECOND = 1000;

    private final FailureTrackingObjectStore store;
    private final BucketLease lease;
    private final RemoteLogScheduler logs;
    private final RemoteLogReader reads;
    private final RemoteTransferRateLimiter downloadThrottle;
    private final EventLoop loop;
    private final ClusterTaskRunner tasks;
    private final ThreadedAsyncObjectStore.Counts counts = new ThreadedAsyncObjectStore.Counts();

    /** The settings of remote storage that can change while the broker runs. */
    public record Limits(long uploadBytesPerSecond, long downloadBytesPerSecond, long producerExpiryMs) {
        public static Limits of(BrokerSettings settings) {
            return new Limits(
                    settings.find(RemoteStorageSettingTable.REMOTE_UPLOAD_RATE).orElse(Pacer.UNLIMITED),
                    settings.find(RemoteStorageSettingTable.REMOTE_DOWNLOAD_RATE)
                            .orElse(Pacer.UNLIMITED),
                    settings.get(ProducedRecordSettingTable.PRODUCER_EXPIRY).toMillis());
        }
    }

    /** Adds the option to a broker, and fills the broker's hooks. Backups contain the registry {@code schemas}. */
    public static void connect(BrokerCore core, BrokerQueueService queues, SchemaRegistryStore schemas) {
        GrpcServiceFactory.Parts parts = core.parts();
        BrokerSettings settings = parts.settings().atStart();
        RemoteStorageWiring remote =
                new RemoteStorageWiring(parts.config(), settings, core.member(), core.threads(), core.metrics());
        core.lifecycle().onStop(StopStage.RESOURCES, remote.store::close);
        ClusterBackupRuntime backups = new BackupRestoreWiring(
                        parts,
                        core.partitions(),
                        core.coordinators(),
                        queues,
                        remote,
                        core.threads(),
                        new SchemaRegistryBackupAdapter(schemas))
                .addTo(core.lifecycle(), core.metrics());
        RemoteStorageServiceApi service = new RemoteStorageAdminWiring(remote, settings, core.member(), core.threads())
                .addTo(core.lifecycle(), parts.state(), core.partitions().replicas(), backups, core.fatal());
        RemoteStorageAccessRules.addTo(core.security().accessRules());
        core.hooks().useTier(remote.reads, remote.reads.times(), service::ownStore);
    }

    /** Starts no thread but one loop until a topic uses the store. */
    private RemoteStorageWiring(
            BrokerConfig config,
            BrokerSettings settings,
            BrokerReplicationStack member,
            ThreadSource threads,
            BrokerMetrics metrics) {
        BrokerSession session = member.session();
        Limits limits = Limits.of(settings);
        int uploadsMax = settings.get(RemoteStorageSettingTable.REMOTE_UPLOAD_CONCURRENCY);
        long deleteDelayMs =
                settings.get(RemoteStorageSettingTable.REMOTE_DELETE_DELAY).toMillis();
        ObjectStore opened = ObjectStoreFactory.open(config.brokerId(), config.remote());
        boolean hasSeenBackups = opened instanceof DirectoryObjectStore directory
                && config.storage().directories().stream().anyMatch(directory::isNamedIn);
        store = new FailureTrackingObjectStore(
                config.remote()
                        .url()
                        .map(url -> new StoreMarkerGuard.User(config.brokerId(), url, hasSeenBackups))
                        .<ObjectStore>map(user -> new StoreMarkerGuard(opened, user, session::image, session::submit))
                        .orElse(opened),
                member.clocks()::wallMs);
        loop = threads.taskLoop("remote", member.clocks());
        tasks = new ClusterTaskRunner(config.brokerId(), session::image, loop, metrics);
        AsyncObjectStore uploads = unguardedCallsOn(threads.workers("upload", uploadsMax + OTHER_UPLOAD_THREADS));
        lease = new BucketLease(
                session::registration,
                session::image,
                loop,
                settings.get(RemoteStorageSettingTable.REMOTE_BACKUP_INTERVAL),
                deleteDelayMs);
        RemoteStorageContext context = new RemoteStorageContext(
                () -> new BrokerRef(config.brokerId(), session.brokerEpoch()),
                session::image,
                session::submit,
                member.registry(),
                lease.guard(uploads),
                loop,
                threads.workers("upload-read", uploadsMax),
                new SecureRandom()::nextLong);
        MemoryPlan memory = config.heap().plan();
        RemoteLogScheduler.Settings ofLogs = new RemoteLogScheduler.Settings(
                RemoteLogLimits.of(
                        Math.toIntExact(memory.bytes(MemoryBudgetCategory.REMOTE_UPLOADS) / uploadsMax), uploadsMax),
                limits.uploadBytesPerSecond(),
                deleteDelayMs,
                limits.producerExpiryMs());
        logs = new RemoteLogScheduler(context, ofLogs, partition -> StateMachineInterceptor.none());
        config.heap()
                .account(MemoryBudgetCategory.REMOTE_MANIFESTS)
                .count(() -> logs.manifestEntryCount() * MemoryPlan.MANIFEST_ENTRY_BYTES);
        downloadThrottle = new RemoteTransferRateLimiter(limits.downloadBytesPerSecond());
        // Readers have threads and a loop of their own, so that neither they nor uploads can hold the other up.
        reads = new RemoteLogReader(
                new ThreadedAsyncObjectStore(store, threads.workers("download", DOWNLOAD_THREADS), counts),
                RemoteLogReader.Sizes.withUsualChunks(
                        memory.bytes(MemoryBudgetCategory.REMOTE_CACHE),
                        memory.bytes(MemoryBudgetCategory.REMOTE_INDEXES)),
                downloadThrottle,
                threads.networkLoops("remote-read", 1, member.clocks()).loopFor(0),
                logs::reportLostObject);
        member.repairs().readBucketBy(reads.repairs()::read);
        session.addListener(new SettingChangeListener<>(settings, Limits::of, this::limitTo));
        register(metrics);
        registerMemory(metrics, memory.bytes(MemoryBudgetCategory.REMOTE_INDEXES));
        metrics.register(
                RemoteStorageMetric.DELETED_TOPICS_WAITING,
                () -> session.image().sealedTopicCount());
        logs.start(tasks);
        if (config.remote().url().isPresent()) {
            tasks.start(lease.renewal(uploads));
        }
    }

    private void limitTo(Limits limits) {
        logs.reconfigure(limits.uploadBytesPerSecond(), limits.producerExpiryMs());
        downloadThrottle.limitTo(limits.downloadBytesPerSecond());
    }

    private void register(BrokerMetrics metrics) {
        metrics.register(RemoteStorageMetric.UPLOAD_LAG, () -> logs.overdueMs() / MS_PER_SECOND);
        metrics.register(RemoteStorageMetric.STORED_BYTES, logs::sizeBytes);
        metrics.register(RemoteStorageMetric.CACHE_BYTES, reads::cachedBytes);
        metrics.register(RemoteStorageMetric.UPLOADED_BYTES, counts::uploadedBytes);
        metrics.register(RemoteStorageMetric.DOWNLOADED_BYTES, counts::downloadedBytes);
        metrics.register(RemoteStorageMetric.DOWNLOAD_THROTTLE, () -> downloadThrottle.totalDelayMs() / MS_PER_SECOND);
        for (ThreadedAsyncObjectStore.Operation operation : ThreadedAsyncObjectStore.Operation.values()) {
            String label = operation.name().toLowerCase(Locale.ROOT);
            metrics.register(RemoteStorageMetric.REQUESTS, label, () -> counts.requests(operation));
            metrics.register(RemoteStorageMetric.FAILURES, label, () -> counts.failures(operation));
            metrics.register(RemoteStorageMetric.REQUEST_TIME, label, counts.times(operation));
        }
    }

    /** Indexes fill their own part first, and then count as a part of the cache. */
    private void registerMemory(BrokerMetrics metrics, long indexBytesMax) {
        LongSupplier indexBytes = () -> Math.min(reads.cachedIndexBytes(), indexBytesMax);
        metrics.register(Metric.MEMORY_USED, MemoryBudgetCategory.REMOTE_UPLOADS.label(), logs::uploadingBytes);
        metrics.register(Metric.MEMORY_USED, MemoryBudgetCategory.REMOTE_INDEXES.label(), indexBytes::getAsLong);
        metrics.register(
                Metric.MEMORY_USED,
                MemoryBudgetCategory.REMOTE_CACHE.label(),
                () -> reads.cachedBytes() - indexBytes.getAsLong());
    }

    FailureTrackingObjectStore store() {
        return store;
    }

    RemoteLogScheduler logs() {
        return logs;
    }

    /** Calls that run on these threads, and count in the metrics. */
    AsyncObjectStore callsOn(Executor threads) {
        return lease.guard(unguardedCallsOn(threads));
    }

    /**
     * Returns store calls that do not check the {@link BucketLease}, for diagnostics that change none of the cluster's
     * objects.
     */
    AsyncObjectStore unguardedCallsOn(Executor threads) {
        return new ThreadedAsyncObjectStore(store, threads, counts);
    }

    EventLoop loop() {
        return loop;
    }

    ClusterTaskRunner tasks() {
        return tasks;
    }
}
