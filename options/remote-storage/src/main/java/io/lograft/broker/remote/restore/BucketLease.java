package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.format.BucketLeaseKey;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.task.ClusterTask;
import io.lograft.broker.remote.task.ClusterTask.RunResult;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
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
 * <p>Owned by: the loop that it is given. Any thread may use a guarded store.
 */
public final class BucketLease {
    private static final Logger LOG = LoggerFactory.getLogger(BucketLease.class);

    /** A lease outlasts so many intervals, for a store that is down or a clock that is wrong. */
    private static final int INTERVALS = 10;

    /** The checks that one guarded store runs at a time. */
    private static final int CHECKS_MAX = 4;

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
         * Detects a running original by its renewals, if its copy was started without {@code cluster restore-files}. An
         * original whose metadata does not change otherwise looks like the copy's predecessor.
         */
        boolean showsRenewalByReplaced(BucketLeaseKey lease) {
            return lease.index() < registered.epoch()
                    && !lease.incarnation().startsWith(registered.incarnation().toString())
                    && !leases.contains(lease);
        }

        FirstListing orNewer(FirstListing other) {
            return other.registered.epoch() > registered.epoch() ? other : this;
        }
    }

    private final Map<BrokerId, FirstListing> firstListings = new HashMap<>();

    /** Until then this broker counts as having no twin. It is the least value until a listing has shown that. */
    private volatile long aloneUntilMs = Long.MIN_VALUE;

    /** The number of the last restore of copied files that the bucket is known to have. */
    private int recordedCopyRestore;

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

    private RunResult renew(AsyncObjectStore store, ClusterImage image, BrokerImage own) {
        BucketLeaseKey lease = new BucketLeaseKey(
                image.clusterId(),
                clock().wallMs() + INTERVALS * intervalMs,
                own.id(),
                image.index(),
                BucketLeaseKey.incarnationOf(own, image),
                image.remote().origin().map(MetadataRecord.OriginRecord::source).orElse(""));

        try {
            recordCopyRestore(store, image);
            List<BucketLeaseKey> former = ownLeases(store);
            await(guard(store).put(lease.key(), List.of(ByteBuffer.allocate(1))));
            List<String> spent = former.stream()
                    .filter(one -> !one.equals(lease) && !isOfRunningTwin(one))
                    .map(BucketLeaseKey::key)
                    .limit(ObjectStore.KEYS_MAX)
                    .toList();
            if (!spent.isEmpty()) {
                await(store.delete(spent));
            }
            return RunResult.DONE;
        } catch (ObjectStoreException failure) {
            LOG.warn("cannot renew this cluster's lease in remote storage: {}", failure.getMessage());
            return RunResult.UNFINISHED;
        }
    }

    /** This write does not wait for the original's lease. It cannot harm the original, and clients use the new offsets already. */
    private void recordCopyRestore(AsyncObjectStore unguarded, ClusterImage image) {
        int number = image.remote().copyRestore().number();
        if (number > recordedCopyRestore) {
            new RestoreNumberAllocator(new RestoreBucketLister(unguarded)).recordCopyRestore(image);
            recordedCopyRestore = number;
        }
    }

    public AsyncObjectStore guard(AsyncObjectStore store) {
        return new Guarded(store);
    }

    private static List<BucketLeaseKey> leasesOf(AsyncObjectStore store, String clusterId) {
        return await(store.listAll(BucketLeaseKey.prefix(clusterId))).stream()
                .flatMap(one -> BucketLeaseKey.parse(one.key()).stream())
                .toList();
    }

    private List<BucketLeaseKey> ownLeases(AsyncObjectStore store) {
        ClusterImage before = metadata.get();
        List<BucketLeaseKey> leases = leasesOf(store, before.clusterId());
        for (BrokerImage broker : before.brokers().values()) {
            firstListings.merge(broker.id(), new FirstListing(broker, leases), FirstListing::orNewer);
        }
        return leases;
    }

    private boolean isOfRunningTwin(BucketLeaseKey lease) {
        FirstListing first = firstListings.get(lease.broker());
        // A dead process's last write may arrive late. It must not hold up deletions for long, whatever its clock said.
        boolean isRenewed = first != null
                && first.showsRenewalByReplaced(lease)
                && lease.untilMs() - clock().wallMs() <= 2 * INTERVALS * intervalMs;
        return lease.untilMs() > clock().wallMs() && (lease.isFromClusterCopy(metadata.get()) || isRenewed);
    }

    private boolean isKnownAlone() {
        return clock().nowMs() < aloneUntilMs;
    }

    private void requireNoTwinAmong(List<BucketLeaseKey> leases) {
        refuseFor(
                leases.stream().filter(this::isOfRunningTwin),
                "another cluster with this id has used remote storage lately. After a restore of files, this ends by itself"
                        + " ten minutes after the original has stopped. If both clusters run, stop the copy, or give it"
                        + " another remote.storage.url");
        aloneUntilMs = clock().nowMs() + intervalMs;
    }

    /** Returns the other clusters that these keys belong to. */
    private Set<String> foreignOwners(List<String> keys) {
        Set<String> owners = new TreeSet<>();
        keys.forEach(key -> owners.add(key.split("/", 2)[0]));
        owners.remove(metadata.get().clusterId());
        return owners;
    }

    private void requireNoReader(AsyncObjectStore store, Set<String> owners) {
        String own = metadata.get().clusterId();
        List<BucketLeaseKey> leases = new RestoreBucketLister(store)
                .directories().stream()
                        .flatMap(cluster -> leasesOf(store, cluster).stream())
                        .filter(lease -> !lease.clusterId().equals(own))
                        .toList();
        refuseFor(
                withDescendants(owners, leases).filter(lease -> clock().wallMs() - lease.untilMs() < deleteDelayMs),
                "a cluster that needs these objects has run within remote.storage.delete.delay.ms");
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

    private static void refuseFor(Stream<BucketLeaseKey> leases, String why) {
        leases.findFirst().ifPresent(lease -> {
            throw new ObjectStoreException(
                    ObjectStoreException.Kind.UNAVAILABLE, why + ". Its lease is " + lease.key());
        });
    }

    private Clock clock() {
        return loop.clock();
    }

    private final class Renewal implements ClusterTask {
        private final TaskQueue runs = new TaskQueue(loop, 1);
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
            return !image.remote().logs().isEmpty()
                    || image.remote().copyRestore().number() > 0;
        }

        @Override
        public CompletableFuture<RunResult> run(ClusterImage image) {
            BrokerRef self = registration.get();
            return image.broker(self.id())
                    .filter(registered -> registered.epoch() == self.epoch())
                    .map(registered -> runs.supply(() -> renew(store, image, registered)))
                    .orElseGet(() -> CompletableFuture.completedFuture(RunResult.IDLE));
        }
    }

    private final class Guarded implements AsyncObjectStore {
        private final TaskQueue checks = new TaskQueue(loop, CHECKS_MAX);
        private final AsyncObjectStore store;

        Guarded(AsyncObjectStore store) {
            this.store = store;
        }

        @Override
        public CompletableFuture<Void> put(String key, List<ByteBuffer> parts) {
            return aloneUntilMs > Long.MIN_VALUE
                    ? store.put(key, parts)
                    : checks.run(this::checkFirstWrite).thenCompose(allowed -> store.put(key, parts));
        }

        private void checkFirstWrite() {
            List<BucketLeaseKey> leases;
            try {
                leases = ownLeases(store);
            } catch (ObjectStoreException unlisted) {
                // A write destroys nothing, so it is tried. Its own failure then tells what is wrong.
                return;
            }
            requireNoTwinAmong(leases);
        }

        @Override
        public CompletableFuture<Void> delete(List<String> keys) {
            Set<String> owners = foreignOwners(keys);
            return isKnownAlone() && owners.isEmpty()
                    ? store.delete(keys)
                    : checks.run(() -> checkDeletion(owners)).thenCompose(allowed -> store.delete(keys));
        }

        private void checkDeletion(Set<String> foreignOwners) {
            if (!isKnownAlone()) {
                requireNoTwinAmong(ownLeases(store));
            }
            if (!foreignOwners.isEmpty()) {
                requireNoReader(store, foreignOwners);
            }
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
