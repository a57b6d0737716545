package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.restore.RestoreException.await;

import io.lograft.broker.concurrent.GracePeriod;
import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.RemoteKeys;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes, once a day, what the clusters that were taken over have left: their backups, and the keys that this cluster's
 * manifests no longer name. No later manifest can name such a key again, so this needs no leader. For one thread.
 */
public final class TakenOverKeys {
    private static final Logger LOG = LoggerFactory.getLogger(TakenOverKeys.class);
    private static final long SWEEP_EVERY_MS = 86_400_000;
    private static final long RETRY_MS = 60_000;

    private final RestoreContext context;
    private final BrokerId self;
    private final long delayMs;
    private volatile long sweepAtMs = Long.MIN_VALUE;

    /** Null until this broker has seen a take-over. */
    private GracePeriod delay;

    /** Nothing is deleted until {@code delayMs} after the take-over, so a restore that went wrong can be repeated. */
    public TakenOverKeys(RestoreContext context, BrokerId self, long delayMs) {
        this.context = context;
        this.self = self;
        this.delayMs = delayMs;
    }

    /** Begins a sweep on a thread that may block, unless one is under way. */
    public void sweepIfDue(Executor thread) {
        if (isDue()) {
            sweepAtMs = Long.MAX_VALUE;
            thread.execute(() -> {
                long pauseMs = sweep() ? SWEEP_EVERY_MS : RETRY_MS;
                sweepAtMs = context.clock().nowMs() + pauseMs;
            });
        }
    }

    private boolean isDue() {
        ClusterImage image = context.image().get();
        Optional<OriginRecord> origin =
                image.remote().origin().filter(known -> !known.takenOver().isEmpty());
        if (origin.isEmpty()) {
            return false;
        }
        if (delay == null || delay.sinceWallMs() != origin.get().takenOverMs()) {
            delay = GracePeriod.seen(delayMs, origin.get().takenOverMs(), context.clock());
        }
        return context.clock().nowMs() >= sweepAtMs && delay.isOver(context.clock()) && image.isFirstLive(self);
    }

    /** False if it has to be repeated. */
    private boolean sweep() {
        ClusterImage image = context.image().get();
        try {
            if (!isTakeOverBackedUp(image.clusterId())) {
                return false;
            }
            for (String cluster : image.remote().takenOver()) {
                delete(context.bucket().list(BackupKeys.ofCluster(cluster)));
                context.bucket().eachPartition(cluster, this::sweepPartition);
            }
            return true;
        } catch (RestoreException failed) {
            LOG.warn("cannot delete the objects that were taken over yet: {}", failed.getMessage());
            return false;
        }
    }

    /** Until then the source's backup may be the only one, as this cluster's may be from before the restore. */
    private boolean isTakeOverBackedUp(String clusterId) {
        if (ClusterBackup.versions(context.bucket(), clusterId).isEmpty()) {
            return false;
        }
        ClusterImage saved =
                ClusterBackup.read(context.bucket(), clusterId).metadata().image();
        return !saved.remote().takenOver().isEmpty();
    }

    /** The keys of a deleted topic go with its purge, and those of an unknown topic stay. */
    private Optional<PartitionId> sweepPartition(PartitionId id, List<ObjectStore.Listed> keys) {
        ClusterImage image = context.image().get();
        if (image.partition(id).isPresent()) {
            Set<String> named = namedBy(image.remote().log(id));
            delete(keys.stream()
                    .filter(object -> RemoteKeys.parse(object.key()).isPresent() && !named.contains(object.key()))
                    .toList());
        }
        return Optional.empty();
    }

    private Set<String> namedBy(RemoteLogRecord pointer) {
        Set<String> named = new HashSet<>();
        if (pointer.hasManifest()) {
            List<RemoteObject> entries = await(context.bucket().downloads().manifest(pointer.manifestKey()))
                    .entries();
            entries.forEach(entry -> named.add(entry.key()));
            await(context.bucket().downloads().objects(entries)).forEach(object -> named.add(object.key()));
        }
        return named;
    }

    private void delete(List<ObjectStore.Listed> objects) {
        List<String> keys = objects.stream().map(ObjectStore.Listed::key).toList();
        for (int from = 0; from < keys.size(); from += ObjectStore.KEYS_MAX) {
            await(context.bucket()
                    .store()
                    .delete(keys.subList(from, Math.min(keys.size(), from + ObjectStore.KEYS_MAX))));
        }
    }
}
