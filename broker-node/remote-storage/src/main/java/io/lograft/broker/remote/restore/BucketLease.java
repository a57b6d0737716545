package io.lograft.broker.remote.restore;

import io.lograft.broker.cluster.ClusterTask;
import io.lograft.broker.cluster.ClusterTask.RunResult;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.remote.format.BucketLeaseKey;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import io.lograft.model.FutureErrors;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents this cluster from damaging another running cluster's data in a shared remote storage bucket. Each cluster
 * shows that it is running by renewing a lease, a marker object with an expiry time ({@link BucketLeaseKey}).
 * {@link #guard} wraps an object store with lease checks for two cases:
 *
 * <ul>
 *   <li>A cluster started from a copy of the brokers' files (a <i>twin</i>) has the same cluster id, and so uses the
 *       same object keys. A broker that finds a twin at startup writes nothing. No broker deletes anything while a twin
 *       runs.
 *   <li>A restored cluster takes over the objects of its source cluster. The source, and other clusters restored from
 *       the source, may still need these objects. So the objects are kept until all those clusters have been down for
 *       {@code remote.storage.delete.delay.ms}.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class BucketLease {
    private static final Logger LOG = LoggerFactory.getLogger(BucketLease.class);

    /** A lease outlasts so many intervals, for a store that is down or a clock that is wrong. */
    private static final int INTERVALS = 10;

    private static final long TICK_MS = 1_000;
    private static final long INTERVAL_MS_MAX = 60_000;

    private final Supplier<BrokerRef> registration;
    private final Supplier<ClusterImage> metadata;
    private final EventLoop loop;
    private final long intervalMs;
    private final long deleteDelayMs;

    /** The leases in this process's first listing after a broker's registration. */
    private record FirstListing(BrokerImage registered, List<BucketLeaseKey> leases) {
        /**
         * Detects a running original by its renewals. If its metadata does not change, it otherwise looks like its
         * copy's predecessor.
         */
        boolean showsRenewalByReplaced(BucketLeaseKey lease) {
            return lease.index() < registered.epoch()
                    && !lease.incarnation().equals(registered.incarnation().toString())
                    && !leases.contains(lease);
        }

        FirstListing orNewer(FirstListing other) {
            return other.registered.epoch() > registered.epoch() ? other : this;
        }
    }

    private final Map<BrokerId, FirstListing> firstListings = new ConcurrentHashMap<>();

    /** Until then this broker counts as having no twin. It is the least value until a listing has shown that. */
    private volatile long aloneUntilMs = Long.MIN_VALUE;

    public BucketLease(
            Supplier<BrokerRef> registration,
            Supplier<ClusterImage> metadata,
            EventLoop loop,
            Duration backupInterval,
            long deleteDelayMs) {
        this.registration = registration;
        this.metadata = metadata;
        this.loop = loop;
        this.intervalMs = Math.clamp(backupInterval.toMillis(), TICK_MS, INTERVAL_MS_MAX);
        this.deleteDelayMs = deleteDelayMs;
    }

    /** Returns the task that renews this cluster's lease. */
    public ClusterTask renewal(AsyncObjectStore unguarded) {
        return new Renewal(unguarded);
    }

    private CompletableFuture<RunResult> renew(AsyncObjectStore store, ClusterImage image, BrokerImage own) {
        BucketLeaseKey lease = new BucketLeaseKey(
                image.clusterId(),
                clock().wallMs() + INTERVALS * intervalMs,
                own.id(),
                image.index(),
                own.incarnation().toString(),
                image.remote().origin().map(MetadataRecord.OriginRecord::source).orElse(""));

        return ownLeases(store)
                .thenCompose(former -> guard(store)
                        .put(lease.key(), List.of(ByteBuffer.allocate(1)))
                        .thenApply(stored -> former.stream()
                                .filter(one -> !one.equals(lease) && !isOfRunningTwin(one))
                                .map(BucketLeaseKey::key)
                                .limit(ObjectStore.KEYS_MAX)
                                .toList()))
                .thenCompose(spent -> spent.isEmpty() ? CompletableFuture.completedFuture(null) : store.delete(spent))
                .handle((done, failure) -> {
                    if (failure != null) {
                        LOG.warn(
                                "cannot renew this cluster's lease in remote storage: {}",
                                FutureErrors.unwrap(failure).getMessage());
                    }
                    return failure == null ? RunResult.DONE : RunResult.UNFINISHED;
                });
    }

    public AsyncObjectStore guard(AsyncObjectStore store) {
        return new Guarded(store);
    }

    private static CompletableFuture<List<BucketLeaseKey>> leasesOf(AsyncObjectStore store, String clusterId) {
        return store.listAll(BucketLeaseKey.prefix(clusterId))
                .thenApply(keys -> keys.stream()
                        .flatMap(one -> BucketLeaseKey.parse(one.key()).stream())
                        .toList());
    }

    private CompletableFuture<List<BucketLeaseKey>> ownLeases(AsyncObjectStore store) {
        ClusterImage before = metadata.get();
        return leasesOf(store, before.clusterId()).thenApply(leases -> {
            for (BrokerImage broker : before.brokers().values()) {
                firstListings.merge(broker.id(), new FirstListing(broker, leases), FirstListing::orNewer);
            }
            return leases;
        });
    }

    private boolean isOfRunningTwin(BucketLeaseKey lease) {
        FirstListing first = firstListings.get(lease.broker());
        // A dead process's last write may arrive late. It must not hold up deletions for long, whatever its clock said.
        boolean isRenewed = first != null
                && first.showsRenewalByReplaced(lease)
                && lease.untilMs() - clock().wallMs() <= 2 * INTERVALS * intervalMs;
        return lease.untilMs() > clock().wallMs() && (lease.isFromClusterCopy(metadata.get()) || isRenewed);
    }

    private CompletableFuture<Void> requireNoTwin(AsyncObjectStore store) {
        if (clock().nowMs() < aloneUntilMs) {
            return CompletableFuture.completedFuture(null);
        }
        return ownLeases(store).thenCompose(this::requireNoTwinAmong);
    }

    private CompletableFuture<Void> requireNoTwinAmong(List<BucketLeaseKey> leases) {
        return refuseFor(
                        leases.stream().filter(this::isOfRunningTwin),
                        "another cluster with this id uses remote storage; stop the copy, or give it another remote.storage.url")
                .thenRun(() -> aloneUntilMs = clock().nowMs() + intervalMs);
    }

    private CompletableFuture<Void> requireNoReader(AsyncObjectStore store, List<String> keys) {
        String own = metadata.get().clusterId();
        Set<String> readers = new TreeSet<>();
        keys.forEach(key -> readers.add(key.split("/", 2)[0]));
        readers.remove(own);
        if (readers.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return new RestoreBucketLister(store)
                .directories()
                .thenCompose(clusters -> AsyncLoops.each(clusters, 1, cluster -> leasesOf(store, cluster)))
                .thenApply(all -> all.stream()
                        .flatMap(List::stream)
                        .filter(lease -> !lease.clusterId().equals(own))
                        .toList())
                .thenCompose(leases -> refuseFor(
                        withDescendants(readers, leases)
                                .filter(lease -> clock().wallMs() - lease.untilMs() < deleteDelayMs),
                        "a cluster that needs these objects has run within remote.storage.delete.delay.ms"));
    }

    /** The leases of these clusters, and of all that go back to one of them. */
    private static Stream<BucketLeaseKey> withDescendants(Set<String> clusters, List<BucketLeaseKey> leases) {
        Set<String> more = new TreeSet<>(clusters);
        leases.stream()
                .filter(lease -> clusters.contains(lease.source()))
                .forEach(lease -> more.add(lease.clusterId()));
        return more.equals(clusters)
                ? leases.stream().filter(lease -> clusters.contains(lease.clusterId()))
                : withDescendants(more, leases);
    }

    private static CompletableFuture<Void> refuseFor(Stream<BucketLeaseKey> leases, String why) {
        return leases.findFirst()
                .map(lease -> CompletableFuture.<Void>failedFuture(new ObjectStoreException(
                        ObjectStoreException.Kind.UNAVAILABLE, why + ". Its lease is " + lease.key())))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private Clock clock() {
        return loop.clock();
    }

    private final class Renewal implements ClusterTask {
        private final AsyncObjectStore store;

        Renewal(AsyncObjectStore store) {
            this.store = store;
        }

        @Override
        public String name() {
            return "bucket_lease";
        }

        @Override
        public Schedule schedule() {
            return new Schedule(TICK_MS, intervalMs, new Backoff(intervalMs, intervalMs));
        }

        @Override
        public boolean isEnabled(ClusterImage image) {
            return image.supports(Feature.BUCKET_LEASE)
                    && !image.remote().logs().isEmpty();
        }

        @Override
        public CompletableFuture<RunResult> run(ClusterImage image) {
            BrokerRef self = registration.get();
            return image.broker(self.id())
                    .filter(registered -> registered.epoch() == self.epoch())
                    .map(registered -> renew(store, image, registered))
                    .orElseGet(() -> CompletableFuture.completedFuture(RunResult.IDLE));
        }
    }

    private final class Guarded implements AsyncObjectStore {
        private final AsyncObjectStore store;

        Guarded(AsyncObjectStore store) {
            this.store = store;
        }

        @Override
        public CompletableFuture<Void> put(String key, List<ByteBuffer> parts) {
            if (aloneUntilMs > Long.MIN_VALUE) {
                return store.put(key, parts);
            }
            // A write destroys nothing, so it is tried if the listing fails. Its own failure then tells what is wrong.
            return ownLeases(store)
                    .handle((leases, failure) -> failure == null
                            ? requireNoTwinAmong(leases)
                            : CompletableFuture.<Void>completedFuture(null))
                    .thenCompose(check -> check)
                    .thenCompose(alone -> store.put(key, parts));
        }

        @Override
        public CompletableFuture<Void> delete(List<String> keys) {
            return requireNoTwin(store)
                    .thenCompose(alone -> requireNoReader(store, keys))
                    .thenCompose(unread -> store.delete(keys));
        }

        @Override
        public CompletableFuture<byte[]> get(String key) {
            return store.get(key);
        }

        @Override
        public CompletableFuture<byte[]> get(String key, long position, int sizeBytes) {
            return store.get(key, position, sizeBytes);
        }

        @Override
        public CompletableFuture<List<ObjectStore.Listed>> list(String prefix, String afterKey) {
            return store.list(prefix, afterKey);
        }
    }
}
