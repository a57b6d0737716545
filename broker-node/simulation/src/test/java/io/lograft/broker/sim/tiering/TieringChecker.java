package io.lograft.broker.sim.tiering;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.format.RemoteObjectTrailer;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.runtime.RemoteLogConfigAndRange;
import io.lograft.broker.sim.KeyedRecord;
import io.lograft.broker.sim.ReplicaWatch;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Compares the bucket and the replicas with the quorum's pointers, and with what was committed in each partition. */
public final class TieringChecker {
    /** Retention also counts the leader's batches that are not committed yet. Producers have no more in flight. */
    private static final int UNCOMMITTED_BYTES_MAX = 1_500;

    /** What is known of one partition from outside. */
    private static final class Tier {
        RemoteExtent extent = RemoteExtent.NONE;

        /** The keys that the pointer names, directly or through its manifest. */
        Set<String> named = Set.of();

        /** Records below may be gone: by a committed start, or by the settings while the topic was not tiered. */
        long droppedBelow;

        /** A client has asked to delete the records below. */
        long askedBelow;

        /** A client was told that the records below are deleted. */
        long deletedBelow;

        boolean mayDiscard;

        /** When a batch was first appended at each offset, in the world's time. */
        final NavigableMap<Long, Long> appendedMs = new TreeMap<>();

        /** Whether readers of committed records were told to ignore each uploaded batch of a transaction. */
        final Map<SimBatch, Boolean> isIgnored = new HashMap<>();
    }

    private final SimCluster cluster;
    private final MemoryStore bucket;
    private final RemoteObjectDownloader downloader;
    private final Map<PartitionId, Tier> tiers = new TreeMap<>();

    /** The objects whose batches were compared with the committed ones. */
    private final Set<String> verified = new HashSet<>();

    /** Keys that arrived after the purge of their deleted topic had begun. No broker looks for them. */
    private final Set<String> tooLate = new HashSet<>();

    /** For each follower, the leader's local start when it asked to follow. */
    private final Map<ReplicaWatch, Long> copiesFrom = new HashMap<>();

    /** The first offsets with which objects list the transaction that a marker aborts. */
    private final Map<Marker, Set<Long>> firstOffsets = new HashMap<>();

    private record Marker(PartitionId partition, long offset) {}

    private long commits;

    TieringChecker(SimCluster cluster, MemoryStore bucket) {
        this.cluster = cluster;
        this.bucket = bucket;
        this.downloader = new RemoteObjectDownloader(
                new ThreadedAsyncObjectStore(bucket, Runnable::run, new ThreadedAsyncObjectStore.Counts()));
    }

    private Tier tier(PartitionId partition) {
        return tiers.computeIfAbsent(partition, fresh -> new Tier());
    }

    public long commits() {
        return commits;
    }

    /** Returns true if two objects have listed the same aborted transaction with different first offsets. */
    public boolean hasUnequalAbortedLists() {
        return firstOffsets.values().stream().anyMatch(offsets -> offsets.size() > 1);
    }

    public long remoteEnd(PartitionId partition) {
        return tier(partition).extent.endOffset();
    }

    // ---- clients

    void mayDiscard(PartitionId partition) {
        tier(partition).mayDiscard = true;
    }

    public void deletionAsked(PartitionId partition, long beforeOffset) {
        tier(partition).askedBelow = Math.max(tier(partition).askedBelow, beforeOffset);
    }

    public void deletionConfirmed(PartitionId partition, long beforeOffset) {
        tier(partition).deletedBelow = Math.max(tier(partition).deletedBelow, beforeOffset);
        requireDeleted(partition);
    }

    private void requireDeleted(PartitionId partition) {
        Tier tier = tier(partition);
        if (!tier.extent.isBackup() && tier.extent.hasRecords() && tier.extent.startOffset() < tier.deletedBelow) {
            throw Invariant.DELETED_STAYS_DELETED.broken(
                    name(partition) + " has " + tier.extent + " after a deletion below " + tier.deletedBelow);
        }
    }

    /** A reader is told that the partition starts here. */
    public void startTold(PartitionId partition, long offset) {
        if (offset > tier(partition).droppedBelow) {
            throw Invariant.KEPT_WITHIN_RETENTION.broken("a reader is told that " + name(partition) + " starts at "
                    + offset + ", not at " + tier(partition).droppedBelow);
        }
    }

    /** True for an empty batch in the place of records that an ordinary topic dropped before its uploads began. */
    public boolean isFiller(PartitionId partition, SimBatch batch) {
        return batch.header().recordCount() == 0 && batch.header().nextOffset() <= tier(partition).droppedBelow;
    }

    /** An uploaded batch keeps its outcome, even if an unclean election takes its marker. */
    public void readCommitted(PartitionId partition, SimBatch batch, boolean isIgnored) {
        Tier tier = tier(partition);
        if (batch.hasRecordsOfTransaction()
                && batch.header().nextOffset() <= tier.extent.endOffset()
                && tier.isIgnored.computeIfAbsent(batch, first -> isIgnored) != isIgnored) {
            throw (isIgnored ? Invariant.NO_LOST_WRITE : Invariant.NO_ABORTED_READ)
                    .broken("readers of " + name(partition) + " are told different outcomes of " + batch);
        }
    }

    // ---- replicas

    public void localStartMoves(ReplicaWatch replica, long offset) {
        Tier tier = tier(replica.partition());
        RemoteLogConfigAndRange known = replica.runtime().remote().spec();
        boolean isOrdinary = cluster.compacts()
                || (known.config().mode() != TopicTieredStorageConfig.Mode.COPY && !known.hasManifest());
        if (isOrdinary && replica.core().isLeader()) {
            tier.droppedBelow = Math.max(tier.droppedBelow, offset);
        }
        if (offset > Math.max(tier.extent.endOffset(), tier.droppedBelow)) {
            throw Invariant.LOCAL_UNTIL_UPLOADED.broken(
                    replica + " deletes below " + offset + ", but the quorum has " + tier.extent);
        }
    }

    /** Only the quorum's present leader is judged, as a deposed one cannot know the remote end. */
    public void beginsToLead(ReplicaWatch replica, int epoch) {
        boolean isPresent = cluster.partitionImage(replica.partition())
                .filter(image -> image.leaderEpoch() == epoch)
                .isPresent();
        long end = replica.content().logEndOffset();
        if (isPresent && end < remoteEnd(replica.partition())) {
            throw Invariant.OFFSETS_USED_ONCE.broken(
                    replica + " leads from " + end + " on, but the bucket ends at " + remoteEnd(replica.partition()));
        }
    }

    public void asksToFollow(ReplicaWatch follower, ReplicaEffect.SendFollow follow) {
        copiesFrom.put(
                follower,
                Optional.ofNullable(cluster.process(follow.leader().value()))
                        .map(process -> process.replica(follower.partition()))
                        .filter(leader -> leader.core().isLeader())
                        .map(leader -> leader.content().logStartOffset())
                        .orElse(0L));
    }

    public void appended(ReplicaWatch replica, SimBatch batch) {
        tier(replica.partition())
                .appendedMs
                .putIfAbsent(batch.header().baseOffset(), cluster.world().nowMs());
        long from = copiesFrom.getOrDefault(replica, 0L);
        if (!cluster.compacts() && replica.core().isFollower() && batch.header().nextOffset() <= from) {
            throw Invariant.ONLY_THE_LOCAL_PART.broken(replica + " copies " + batch + " from below " + from);
        }
    }

    // ---- the bucket

    void stored(String key) {
        ClusterImage image = cluster.quorum().image();
        Stream<TopicId> kept = Stream.concat(
                image.topics().stream().map(TopicImage::id),
                image.remote().deletedTopics().values().stream()
                        .filter(marker -> !marker.isPurging())
                        .map(marker -> marker.topic().id()));
        if (kept.noneMatch(topic -> key.startsWith(RemoteObjectKeys.ofTopic(image.clusterId(), topic)))) {
            tooLate.add(key);
        }
        for (PartitionId partition : tiers.keySet()) {
            if (key.endsWith(RemoteObjectKeys.OBJECT)
                    && key.startsWith(RemoteObjectKeys.ofPartition(image.clusterId(), partition))) {
                requireCommitted(partition, key, cluster.checker()::wasCommitted);
            }
        }
    }

    void deleted(String key) {
        tiers.forEach((partition, tier) -> {
            if (tier.named.contains(key) && cluster.partitionImage(partition).isPresent()) {
                throw Invariant.BUCKET_IS_WHOLE.broken(key + " is deleted, though the pointer names it");
            }
        });
    }

    private ByteBuffer batchesOf(String key) {
        byte[] bytes = bucket.objects.get(key);
        ByteBuffer last =
                ByteBuffer.wrap(bytes, bytes.length - RemoteObjectTrailer.SIZE_BYTES, RemoteObjectTrailer.SIZE_BYTES);
        return ByteBuffer.wrap(bytes, 0, (int)
                RemoteObjectTrailer.decode(last, bytes.length).orElseThrow().sizeBytes());
    }

    private void requireCommitted(PartitionId partition, String key, BiPredicate<PartitionId, SimBatch> isCommitted) {
        List<SimBatch> batches = SimBatch.decode(batchesOf(key));
        long firstOffset = batches.isEmpty() ? 0 : batches.getFirst().header().baseOffset();
        batches.removeIf(batch -> isFiller(partition, batch));
        for (SimBatch batch : cluster.compactions().originals(partition, firstOffset, batches)) {
            if (!isCommitted.test(partition, batch)) {
                throw Invariant.ONLY_COMMITTED_UPLOADED.broken(key + " has " + batch + ", which is not committed");
            }
        }
    }

    // ---- the quorum

    public void committed(RemoteLogRecord pointer) {
        PartitionId partition = pointer.id();
        Tier tier = tier(partition);
        RemoteExtent before = tier.extent;
        RemoteExtent after = pointer.extent();
        commits += pointer.hasManifest() ? 1 : 0;
        if (after.equals(RemoteExtent.NONE)) {
            if (before.hasRecords() && !tier.mayDiscard) {
                throw Invariant.KEPT_WITHIN_RETENTION.broken(name(partition) + " gives up " + before);
            }
            tier.droppedBelow = Math.max(tier.droppedBelow, before.endOffset());
        } else if (after.startOffset() < before.startOffset() || after.endOffset() < before.endOffset()) {
            throw Invariant.BUCKET_IS_WHOLE.broken(name(partition) + " goes back from " + before + " to " + after);
        } else if (after.startOffset() > tier.droppedBelow) {
            requireExpired(partition, after.startOffset());
            tier.droppedBelow = after.startOffset();
        }
        tier.extent = after;
        tier.named = new HashSet<>();
        List<RemoteObject> objects = pointer.hasManifest() ? objectsOf(pointer, tier.named) : List.of();
        requireWhole(pointer, objects);
        requireDeleted(partition);
        if (after.isBackup()) {
            cluster.compactions()
                    .verifyBackup(
                            partition,
                            after,
                            objects.stream().flatMap(object -> KeyedRecord.decode(batchesOf(object.key())).stream()));
        }
    }

    private void requireExpired(PartitionId partition, long start) {
        Tier tier = tier(partition);
        RetentionConfig retention = cluster.retention();
        long keptBytes = cluster.checker().committedFrom(partition, start).stream()
                .mapToLong(batch -> batch.header().sizeBytes())
                .sum();
        long ageMs = cluster.world().nowMs()
                - tier.appendedMs.lowerEntry(start).getValue()
                + (cluster.latestWallMs() - cluster.earliestWallMs());
        boolean isSurplus = retention.bytes() >= 0 && keptBytes + UNCOMMITTED_BYTES_MAX >= retention.bytes();
        boolean isOld = retention.ms() >= 0 && ageMs >= retention.ms();
        if (start > tier.askedBelow && !isSurplus && !isOld) {
            throw Invariant.KEPT_WITHIN_RETENTION.broken(name(partition) + " starts at " + start + " with " + keptBytes
                    + " bytes left, and drops a record after " + ageMs + " ms, under " + retention);
        }
    }

    /** Also adds all keys that the pointer names to a set. */
    private List<RemoteObject> objectsOf(RemoteLogRecord pointer, Set<String> named) {
        try {
            RemoteManifest manifest = downloader.manifest(pointer.manifestKey()).join();
            if (!manifest.pointer(pointer.manifestKey()).equals(pointer)) {
                throw Invariant.BUCKET_IS_WHOLE.broken(pointer + " names " + manifest);
            }
            List<RemoteObject> objects = downloader.objects(manifest.entries()).join();
            named.add(pointer.manifestKey());
            downloader.nestedPages(pointer.manifestKey()).join().forEach(page -> named.add(page.key()));
            Stream.concat(
                            manifest.referencedEntries().stream(),
                            downloader.objects(manifest.referencedEntries()).join().stream())
                    .forEach(entry -> named.add(entry.key()));
            return objects;
        } catch (CompletionException lost) {
            throw Invariant.BUCKET_IS_WHOLE.broken(lost.getCause().getMessage());
        }
    }

    private void requireWhole(RemoteLogRecord pointer, List<RemoteObject> objects) {
        RemoteExtent extent = pointer.extent();
        long next = objects.isEmpty()
                ? extent.startOffset()
                : Math.min(extent.startOffset(), objects.getFirst().baseOffset());
        for (RemoteObject object : objects) {
            if (object.baseOffset() != next || !bucket.objects.containsKey(object.key())) {
                throw Invariant.BUCKET_IS_WHOLE.broken(object + " is missing, or does not begin at " + next);
            }
            if (verified.add(object.key())) {
                requireCommitted(pointer.id(), object.key(), cluster.checker()::isCommitted);
                requireDense(object, object.equals(objects.getFirst()));
                for (AbortedTransaction aborted :
                        downloader.index(object).join().aborted()) {
                    firstOffsets
                            .computeIfAbsent(new Marker(pointer.id(), aborted.markerOffset()), any -> new HashSet<>())
                            .add(aborted.firstOffset());
                }
            }
            next = object.nextOffset();
        }
        if (next != extent.endOffset()) {
            throw Invariant.BUCKET_IS_WHOLE.broken("the objects of " + pointer + " end at " + next);
        }
    }

    /** A partition may start within a batch, so the first batch of all may begin below its object. */
    private void requireDense(RemoteObject object, boolean isFirst) {
        List<SimBatch> batches = SimBatch.decode(batchesOf(object.key()));
        long next = Math.min(
                object.baseOffset(), isFirst ? batches.getFirst().header().baseOffset() : Long.MAX_VALUE);
        for (SimBatch batch : batches) {
            if (batch.header().baseOffset() != next) {
                throw Invariant.BUCKET_IS_WHOLE.broken(object + " has " + batch + " at offset " + next);
            }
            next = batch.header().nextOffset();
        }
        if (next != object.nextOffset()) {
            throw Invariant.BUCKET_IS_WHOLE.broken("the batches of " + object + " end at " + next);
        }
    }

    // ---- the end of a run

    /** What is not done yet, in a cluster whose replicas are at rest. */
    Optional<SimulationFailure> unrest(int localBytes) {
        Set<String> leftovers = new TreeSet<>(bucket.objects.keySet());
        leftovers.removeAll(tooLate);
        for (PartitionId partition : cluster.userPartitions()) {
            Tier tier = tier(partition);
            int leader = cluster.partitionImage(partition).orElseThrow().leader();
            PartitionLog log = cluster.process(leader).replica(partition).log().real();
            if (Math.max(tier.extent.endOffset(), log.logStartOffset()) < log.logEndOffset()) {
                return Optional.of(Invariant.UPLOADS_CATCH_UP.broken(
                        name(partition) + " ends at " + log.logEndOffset() + ", and has " + tier.extent));
            }
            long keptBytes = log.retained().stream()
                    .skip(1)
                    .mapToLong(SegmentRetentionInfo::sizeBytes)
                    .sum();
            if (!cluster.compacts() && keptBytes >= localBytes) {
                return Optional.of(Invariant.ONLY_THE_LOCAL_PART.broken(
                        name(partition) + " keeps " + log.retained() + " for a local retention of " + localBytes));
            }
            leftovers.removeAll(tier.named);
        }
        ClusterImage image = cluster.quorum().image();
        Set<TopicId> deleted = new TreeSet<>();
        image.remote().deletedTopics().forEach((topic, marker) -> {
            // A clock that has jumped can put the purge off for longer than a run lasts.
            if (!marker.isPurging() && marker.deletedMs() > cluster.machine(1).ownWallMs()) {
                leftovers.removeIf(key -> key.startsWith(RemoteObjectKeys.ofTopic(image.clusterId(), topic)));
            } else {
                deleted.add(topic);
            }
        });
        return leftovers.isEmpty() && deleted.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Invariant.NO_LEFTOVERS.broken("no manifest names " + leftovers + "; deleted: " + deleted));
    }

    private String name(PartitionId partition) {
        return cluster.nameOf(partition);
    }
}
