package io.lograft.broker.remote.legacy;

import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.BackupFreshness;
import io.lograft.broker.remote.backup.GroupOffsetsForBackup;
import io.lograft.broker.remote.backup.RotatingBackupWriter;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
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

/**
 * Periodically backs up the group and queue offsets that this broker coordinates. It runs only while the metadata
 * version is too old for restore points, the cluster-wide offset backups that replace it. Owned by: the backup event
 * loop.
 */
public final class LegacyOffsetBackupScheduler implements BackupFreshness {
    private static final long TICK_MS = 2_000;

    /** Queries high watermarks in the leader epochs that this broker knows. Omits partitions that do not respond. */
    public interface Ends {
        CompletableFuture<Map<PartitionId, Long>> of(Set<PartitionId> partitions);
    }

    /** Another broker may have written in between, so a series lasts for one leader epoch. */
    private record Term(String directory, int leaderEpoch) {}

    private final BackupContext context;
    private final Supplier<CompletableFuture<List<GroupOffsetsForBackup>>> coordinators;
    private final Ends ends;
    private Map<Term, LegacyOffsetBackupWriter> offsets = Map.of();
    private boolean isCollecting;
    private Set<TopicId> deletedTopics = Set.of();

    public LegacyOffsetBackupScheduler(
            BackupContext context, Supplier<CompletableFuture<List<GroupOffsetsForBackup>>> coordinators, Ends ends) {
        this.context = context;
        this.coordinators = coordinators;
        this.ends = ends;
    }

    /** Runs until the loop is closed. Any thread. */
    public void start(long intervalMs) {
        context.loop().scheduleEvery(TICK_MS, this::checkDeletions);
        context.loop().scheduleEvery(intervalMs, this::collectOffsets);
    }

    @Override
    public long savedMs() {
        return offsets.values().stream()
                .mapToLong(LegacyOffsetBackupWriter::savedMs)
                .max()
                .orElse(0);
    }

    @Override
    public long overdueMs() {
        return offsets.values().stream()
                .mapToLong(LegacyOffsetBackupWriter::overdueMs)
                .max()
                .orElse(0);
    }

    /** The restore of a deleted topic learns from the backups which groups have written to it. */
    private void checkDeletions() {
        Set<TopicId> deleted = context.image().get().remote().deletedTopics().keySet();
        if (!isCollecting) {
            if (!deletedTopics.containsAll(deleted)) {
                collectOffsets();
            }
            deletedTopics = deleted;
        }
    }

    /** Collects the offsets, and then the outputs' end offsets, which therefore cover all that was written for them. */
    private void collectOffsets() {
        if (context.image().get().supports(Feature.RESTORE_POINTS)) {
            offsets = Map.of();
            return;
        }
        if (isCollecting || !RotatingBackupWriter.isAllowedIn(context.image().get())) {
            return;
        }
        isCollecting = true;
        ClusterImage requested = context.image().get();
        coordinators
                .get()
                .thenCompose(shards -> endsOfOutputs(shards)
                        .thenAccept(found -> context.loop().execute(() -> save(requested, shards, found))))
                .whenComplete((done, failure) -> context.loop().execute(() -> {
                    if (failure != null) {
                        throw new IllegalStateException("the coordinators have failed to tell their offsets", failure);
                    }
                    isCollecting = false;
                }));
    }

    private CompletableFuture<Map<PartitionId, Long>> endsOfOutputs(List<GroupOffsetsForBackup> shards) {
        Set<TopicId> outputs = new HashSet<>();
        shards.forEach(shard -> shard.outputs().values().forEach(outputs::addAll));
        return outputs.isEmpty()
                ? CompletableFuture.completedFuture(Map.of())
                : ends.of(LegacyBackupCheckpointBuilder.partitionsOf(
                                context.image().get(), outputs)
                        .collect(Collectors.toSet()));
    }

    private void save(ClusterImage requested, List<GroupOffsetsForBackup> shards, Map<PartitionId, Long> outputEnds) {
        ClusterImage image = context.image().get();
        Map<Term, LegacyOffsetBackupWriter> led = new HashMap<>();
        for (GroupOffsetsForBackup shard : shards) {
            Term term = new Term(shard.kind().prefix(image.clusterId()) + shard.partition() + "/", shard.leaderEpoch());
            LegacyOffsetBackupWriter series =
                    offsets.getOrDefault(term, new LegacyOffsetBackupWriter(context, term.directory()));
            led.put(term, series);
            if (shard.offsets().stream().noneMatch(offset -> isRestoredSince(requested, image, offset))) {
                series.offer(
                        shard,
                        new LegacyBackupCheckpointBuilder(
                                image, outputEnds, context.loop().clock().wallMs()));
            }
        }
        offsets = led;
    }

    /** Such an offset may stand for records that are given up. The next backup has the lowered one. */
    private static boolean isRestoredSince(ClusterImage requested, ClusterImage now, BackedUpGroupOffset offset) {
        TopicId id = offset.partition().topic();
        return now.topic(id).map(TopicImage::restoredEpoch).orElse(0)
                > requested.topic(id).map(TopicImage::restoredEpoch).orElse(0);
    }
}
