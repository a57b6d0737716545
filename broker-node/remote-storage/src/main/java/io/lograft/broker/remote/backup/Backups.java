package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Writes this broker's share of the cluster's backups: the offsets that it coordinates, and the metadata if it is the
 * first live broker. Owned by: the context's loop, but for the public methods, which any thread may call.
 */
public final class Backups {
    private static final long METADATA_LOOK_MS = 2_000;
    private static final int METADATA_KEPT = 10;

    /**
     * The offsets in one partition of an internal topic, which this broker leads in that epoch.
     *
     * @param outputs the topics that groups write to in their transactions, or queues their dead letters
     */
    public record ShardOffsets(
            BackupKeys kind,
            int partition,
            int leaderEpoch,
            List<SavedOffset> offsets,
            Map<String, Set<TopicId>> outputs) {
        public ShardOffsets(BackupKeys kind, int partition, int leaderEpoch, List<SavedOffset> offsets) {
            this(kind, partition, leaderEpoch, offsets, Map.of());
        }
    }

    /** Asks for the high watermarks in the leader epochs that this broker knows. Those without an answer are left out. */
    public interface Ends {
        CompletableFuture<Map<PartitionId, Long>> of(Set<PartitionId> partitions);
    }

    /**
     * How recent the backups are that this broker is in charge of. A time is 0 if it has none of that kind.
     *
     * @param overdueMs the longest time for which it has tried to save a change
     */
    public record Recency(long metadataSavedMs, long offsetsSavedMs, long overdueMs) {}

    /** Another broker may have written in between, so a series lasts for one leader epoch. */
    private record Term(String directory, int leaderEpoch) {}

    private final BackupContext context;
    private final Supplier<CompletableFuture<List<ShardOffsets>>> coordinators;
    private final Ends ends;
    private Map<Term, OffsetSeries> offsets = Map.of();

    /** Null while another broker is in charge. */
    private BackupSeries metadata;

    private List<Object> digest = List.of();
    private long digestIndex = -1;
    private boolean isAsking;
    private Set<TopicId> deletedTopics = Set.of();

    /** A restore that nobody finishes would keep the cluster from writing backups, so its time counts as overdue. */
    private long restoringSinceMs = Long.MAX_VALUE;

    private volatile Recency recency = new Recency(0, 0, 0);

    public Backups(BackupContext context, Supplier<CompletableFuture<List<ShardOffsets>>> coordinators, Ends ends) {
        this.ends = ends;
        this.context = context;
        this.coordinators = coordinators;
    }

    /** Runs until the loop is closed. */
    public void start(long offsetsIntervalMs) {
        context.loop().scheduleEvery(METADATA_LOOK_MS, this::lookAtMetadata);
        context.loop().scheduleEvery(METADATA_LOOK_MS, this::publishRecency);
        context.loop().scheduleEvery(METADATA_LOOK_MS, this::lookAtDeletions);
        context.loop().scheduleEvery(offsetsIntervalMs, this::askForOffsets);
    }

    public Recency recency() {
        return recency;
    }

    private void publishRecency() {
        long nowMs = context.loop().clock().nowMs();
        boolean isRestoring = context.image().get().remote().isBeingRestored();
        restoringSinceMs = isRestoring ? Math.min(restoringSinceMs, nowMs) : Long.MAX_VALUE;
        recency = new Recency(
                metadata == null ? 0 : metadata.savedMs(),
                offsets.values().stream().mapToLong(OffsetSeries::savedMs).max().orElse(0),
                LongStream.concat(
                                Stream.ofNullable(metadata).mapToLong(BackupSeries::overdueMs),
                                offsets.values().stream().mapToLong(OffsetSeries::overdueMs))
                        .reduce(isRestoring ? nowMs - restoringSinceMs : 0, Math::max));
    }

    /** Half a restore is no backup, and would only be a second cluster to choose from. */
    static boolean isWorthSaving(ClusterImage image) {
        return image.metadataVersion() >= MetadataVersion.KAFKA_PARITY
                && !image.remote().isBeingRestored();
    }

    private void lookAtMetadata() {
        ClusterImage image = context.image().get();
        if (!isWorthSaving(image) || !image.isFirstLive(context.self())) {
            metadata = null;
            return;
        }
        if (metadata == null) {
            metadata = new BackupSeries(context, BackupKeys.METADATA.prefix(image.clusterId()), METADATA_KEPT);
        }
        if (image.index() != digestIndex) {
            digestIndex = image.index();
            digest = MetadataDigest.of(image);
        }
        metadata.offer(digest, image.index(), timeMs -> new MetadataBackup(image, timeMs).toBytes());
    }

    /** The restore of a deleted topic learns from the backups which groups have written to it. */
    private void lookAtDeletions() {
        Set<TopicId> deleted = context.image().get().remote().deletedTopics().keySet();
        if (!isAsking) {
            if (!deletedTopics.containsAll(deleted)) {
                askForOffsets();
            }
            deletedTopics = deleted;
        }
    }

    /** The ends are asked after the offsets, so they include all that was written for those offsets. */
    private void askForOffsets() {
        if (isAsking || !isWorthSaving(context.image().get())) {
            return;
        }
        isAsking = true;
        ClusterImage asked = context.image().get();
        var unused = coordinators
                .get()
                .thenCompose(shards -> endsOfOutputs(shards)
                        .thenAccept(found -> context.loop().execute(() -> save(asked, shards, found))))
                .whenComplete((done, failure) -> context.loop().execute(() -> {
                    if (failure != null) {
                        throw new IllegalStateException("the coordinators have failed to tell their offsets", failure);
                    }
                    isAsking = false;
                }));
    }

    private CompletableFuture<Map<PartitionId, Long>> endsOfOutputs(List<ShardOffsets> shards) {
        Set<TopicId> outputs = new HashSet<>();
        shards.forEach(shard -> shard.outputs().values().forEach(outputs::addAll));
        return outputs.isEmpty()
                ? CompletableFuture.completedFuture(Map.of())
                : ends.of(
                        Checkpoints.partitionsOf(context.image().get(), outputs).collect(Collectors.toSet()));
    }

    private void save(ClusterImage asked, List<ShardOffsets> shards, Map<PartitionId, Long> outputEnds) {
        ClusterImage image = context.image().get();
        Map<Term, OffsetSeries> led = new HashMap<>();
        for (ShardOffsets shard : shards) {
            Term term = new Term(shard.kind().prefix(image.clusterId()) + shard.partition() + "/", shard.leaderEpoch());
            OffsetSeries series = offsets.getOrDefault(term, new OffsetSeries(context, term.directory()));
            led.put(term, series);
            if (shard.offsets().stream().noneMatch(offset -> isRestoredSince(asked, image, offset))) {
                series.offer(
                        shard,
                        new Checkpoints(
                                image, outputEnds, context.loop().clock().wallMs()));
            }
        }
        offsets = led;
    }

    /** Such an offset may stand for records that are given up. The next backup has the lowered one. */
    private static boolean isRestoredSince(ClusterImage asked, ClusterImage now, SavedOffset offset) {
        TopicId id = offset.partition().topic();
        return now.topic(id).map(TopicImage::restoredEpoch).orElse(0)
                > asked.topic(id).map(TopicImage::restoredEpoch).orElse(0);
    }
}
