package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Writes this broker's share of the cluster's backups: the offsets that it coordinates, and the metadata if it is the
 * first live broker. Owned by: the context's loop, but for the public methods, which any thread may call.
 */
public final class Backups {
    private static final long METADATA_LOOK_MS = 2_000;
    private static final int METADATA_KEPT = 10;
    private static final int OFFSETS_KEPT = 2;
    private static final Comparator<SavedOffset> ORDER =
            Comparator.comparing(SavedOffset::group).thenComparing(SavedOffset::partition);

    /** The offsets in one partition of an internal topic, which this broker leads in that epoch. */
    public record ShardOffsets(BackupKeys kind, int partition, int leaderEpoch, List<SavedOffset> offsets) {}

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
    private Map<Term, BackupSeries> offsets = Map.of();

    /** Null while another broker is in charge. */
    private BackupSeries metadata;

    private List<Object> digest = List.of();
    private long digestIndex = -1;
    private boolean isAsking;

    /** A restore that nobody finishes would keep the cluster from writing backups, so its time counts as overdue. */
    private long restoringSinceMs = Long.MAX_VALUE;

    private volatile Recency recency = new Recency(0, 0, 0);

    public Backups(BackupContext context, Supplier<CompletableFuture<List<ShardOffsets>>> coordinators) {
        this.context = context;
        this.coordinators = coordinators;
    }

    /** Runs until the loop is closed. */
    public void start(long offsetsIntervalMs) {
        context.loop().scheduleEvery(METADATA_LOOK_MS, this::lookAtMetadata);
        context.loop().scheduleEvery(METADATA_LOOK_MS, this::publishRecency);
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
                offsets.values().stream().mapToLong(BackupSeries::savedMs).max().orElse(0),
                Stream.concat(Stream.ofNullable(metadata), offsets.values().stream())
                        .mapToLong(BackupSeries::overdueMs)
                        .reduce(isRestoring ? nowMs - restoringSinceMs : 0, Math::max));
    }

    /** Half a restore is no backup, and would only be a second cluster to choose from. */
    private static boolean isWorthSaving(ClusterImage image) {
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

    private void askForOffsets() {
        ClusterImage image = context.image().get();
        if (isAsking || !isWorthSaving(image)) {
            return;
        }
        isAsking = true;
        var unused = coordinators
                .get()
                .whenComplete((shards, failure) -> context.loop().execute(() -> {
                    if (failure != null) {
                        throw new IllegalStateException("the coordinators have failed to tell their offsets", failure);
                    }
                    isAsking = false;
                    save(image.clusterId(), shards);
                }));
    }

    private void save(String clusterId, List<ShardOffsets> shards) {
        Map<Term, BackupSeries> led = new HashMap<>();
        for (ShardOffsets shard : shards) {
            Term term = new Term(shard.kind().prefix(clusterId) + shard.partition() + "/", shard.leaderEpoch());
            BackupSeries series = offsets.getOrDefault(term, new BackupSeries(context, term.directory(), OFFSETS_KEPT));
            led.put(term, series);
            List<SavedOffset> content = shard.offsets().stream().sorted(ORDER).toList();
            series.offer(content, shard.leaderEpoch(), timeMs -> SavedOffset.encode(content));
        }
        offsets = led;
    }
}
