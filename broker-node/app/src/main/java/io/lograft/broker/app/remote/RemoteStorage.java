package io.lograft.broker.app.remote;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.member.ClusterMember;
import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.cluster.ClusterTaskRunner;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.remote.RemoteLimits;
import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.read.RemoteReads;
import io.lograft.broker.remote.restore.BucketLease;
import io.lograft.broker.remote.runtime.RemoteContext;
import io.lograft.broker.remote.runtime.RemoteLogs;
import io.lograft.broker.remote.runtime.Uploads;
import io.lograft.broker.remote.store.BytePace;
import io.lograft.broker.remote.store.MountCheck;
import io.lograft.broker.remote.store.StoreCalls;
import io.lograft.broker.remote.store.ThreadedStoreCalls;
import io.lograft.broker.remote.store.WatchedStore;
import io.lograft.broker.statemachine.Interceptor;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.image.ClusterImage;
import java.security.SecureRandom;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Creates and holds a broker's remote (tiered) storage components: the object store, uploads and remote reads, with
 * their threads and metrics.
 */
public final class RemoteStorage implements AutoCloseable {
    private static final int UPLOAD_THREADS = 8;
    private static final int DOWNLOAD_THREADS = 32;
    private static final long CACHE_BYTES_MIN = 16 << 20;
    private static final double MS_PER_SECOND = 1000;

    private final WatchedStore store;
    private final BucketLease lease;
    private final RemoteLogs logs;
    private final RemoteReads reads;
    private final BytePace downloadPace;
    private final EventLoop loop;
    private final ClusterTaskRunner tasks;
    private final ThreadedStoreCalls.Counts counts = new ThreadedStoreCalls.Counts();

    /** Starts no thread but one loop until a topic uses the store. */
    public RemoteStorage(BrokerConfig config, ClusterMember member, ThreadSource threads, BrokerMetrics metrics) {
        BrokerSession session = member.session();
        MountCheck mount = new MountCheck(
                () -> keptManifests(session.image()),
                () -> BackupKeys.ofCluster(session.image().clusterId()),
                config.storage().directories());
        store = new WatchedStore(ObjectStores.open(config.brokerId(), config.remote(), mount), member.clocks()::wallMs);
        loop = threads.loop("remote", member.clocks());
        tasks = new ClusterTaskRunner(config.brokerId(), session::image, loop, metrics);
        StoreCalls uploads = unguardedCallsOn(threads.workers("upload", UPLOAD_THREADS));
        lease = new BucketLease(
                session::registration,
                session::image,
                loop,
                config.remote().backupInterval(),
                config.remote().deleteDelay().toMillis());
        RemoteContext context = new RemoteContext(
                () -> new BrokerRef(config.brokerId(), session.brokerEpoch()),
                session::image,
                session::submit,
                member.registry(),
                lease.guard(uploads),
                loop,
                threads.workers("upload-read", Uploads.RUNNING_MAX),
                new SecureRandom()::nextLong);
        RemoteLogs.Settings settings = new RemoteLogs.Settings(
                RemoteLimits.withObjectBytes(Math.clamp(
                        MemoryUse.REMOTE_UPLOADS.bytesOfThisProcess() / Uploads.RUNNING_MAX, 4 << 20, 64 << 20)),
                config.remote().uploadBytesPerSecond(),
                config.remote().deleteDelay().toMillis(),
                config.storage().log().producerExpiry().toMillis());
        logs = new RemoteLogs(context, settings, partition -> Interceptor.none());
        downloadPace = new BytePace(config.remote().downloadBytesPerSecond());
        // Readers have threads of their own, so that neither they nor uploads can starve the other.
        reads = new RemoteReads(
                new ThreadedStoreCalls(store, threads.workers("download", DOWNLOAD_THREADS), counts),
                config.remote()
                        .cacheBytes()
                        .orElse(Math.max(CACHE_BYTES_MIN, MemoryUse.REMOTE_CACHE.bytesOfThisProcess())),
                downloadPace,
                loop);
        register(metrics);
        metrics.register(
                Metric.REMOTE_DELETED_TOPICS_WAITING, () -> session.image().sealedTopicCount());
        logs.start(tasks);
        if (config.remote().url().isPresent()) {
            tasks.start(lease.renewal(uploads));
        }
    }

    /** The directories of a topic that is being purged are gone before its pointers. */
    private static Stream<String> keptManifests(ClusterImage image) {
        return image.remote().logs().stream()
                .filter(pointer -> pointer.hasManifest()
                        && (image.topic(pointer.id().topic()).isPresent()
                                || image.remote().isRestorable(pointer.id().topic())))
                .map(RemoteLogRecord::manifestKey);
    }

    private void register(BrokerMetrics metrics) {
        metrics.register(Metric.REMOTE_UPLOAD_LAG, () -> logs.overdueMs() / MS_PER_SECOND);
        metrics.register(Metric.REMOTE_STORED_BYTES, logs::sizeBytes);
        metrics.register(Metric.REMOTE_CACHE_BYTES, reads::cachedBytes);
        metrics.register(Metric.REMOTE_UPLOADED_BYTES, counts::uploadedBytes);
        metrics.register(Metric.REMOTE_DOWNLOADED_BYTES, counts::downloadedBytes);
        metrics.register(Metric.REMOTE_DOWNLOAD_THROTTLE, () -> downloadPace.totalDelayMs() / MS_PER_SECOND);
        for (ThreadedStoreCalls.Operation operation : ThreadedStoreCalls.Operation.values()) {
            String label = operation.name().toLowerCase(Locale.ROOT);
            metrics.register(Metric.REMOTE_REQUESTS, label, () -> counts.requests(operation));
            metrics.register(Metric.REMOTE_FAILURES, label, () -> counts.failures(operation));
            metrics.register(Metric.REMOTE_REQUEST_TIME, label, counts.times(operation));
        }
    }

    public WatchedStore store() {
        return store;
    }

    public RemoteLogs logs() {
        return logs;
    }

    /** Calls that run on these threads, and count in the metrics. */
    public StoreCalls callsOn(Executor threads) {
        return lease.guard(unguardedCallsOn(threads));
    }

    /**
     * Returns store calls that do not check the {@link BucketLease}, for diagnostics that change none of the cluster's
     * objects.
     */
    StoreCalls unguardedCallsOn(Executor threads) {
        return new ThreadedStoreCalls(store, threads, counts);
    }

    public EventLoop loop() {
        return loop;
    }

    public ClusterTaskRunner tasks() {
        return tasks;
    }

    public RemoteReads reads() {
        return reads;
    }

    @Override
    public void close() {
        store.close();
    }
}
