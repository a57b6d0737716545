package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.Task;
import io.lograft.metadata.command.MetadataRecord.CopyRestoreRecord;
import io.lograft.metadata.control.OffsetGapPlanner;
import io.lograft.metadata.image.ClusterImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Numbers the cluster restores that are made from one remote storage bucket. Each number is stored in the bucket as the
 * key {@code CLUSTER/restored/NUMBER}.
 *
 * <p>A restored cluster makes its offsets and schema ids jump forward, to avoid values that were used after the backup.
 * But two clusters restored from the same backup would jump to the same values. The numbers prevent that: a cluster's
 * count of jumps is its own restore number minus the number of the last restore recorded in the backup.
 *
 * <p>A restore of copied files makes jumps too, and no backup has them until the lease of the original has expired. So it is
 * stored as the key {@code CLUSTER/restored/files.NUMBER.JUMPS}, and a restore from an older backup adds those jumps.
 *
 * <p>The clock cannot be used instead, because an empty batch spans only 2^31 offsets, and a named producer's sequence
 * has 46 bits.
 */
record RestoreNumberAllocator(RestoreBucketLister bucket) {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,6}");
    private static final Pattern OF_FILES = Pattern.compile(".*/files\\.([0-9]{1,9})\\.([0-9]{1,6})");

    static String prefix(String clusterId) {
        return clusterId + "/restored/";
    }

    /**
     * Numbers the restore of this cluster, unless an earlier attempt has, and returns its count of jumps.
     *
     * @param since the newest cluster whose jump the backup has; empty if it has none
     */
    int claim(String clusterId, Optional<String> since) {
        int claimed = numberOf(clusterId);
        int own = claimed > 0 ? claimed : takeNext(clusterId);
        return Math.max(1, own - since.map(this::numberOf).orElse(0));
    }

    /** Stores the cluster's last restore of copied files, unless the bucket has it. */
    void recordCopyRestore(ClusterImage image) {
        CopyRestoreRecord restore = image.remote().copyRestore();
        String name = prefix(image.clusterId()) + "files." + restore.number() + ".";
        if (bucket.listAll(prefix(image.clusterId())).stream()
                .noneMatch(listed -> listed.key().startsWith(name))) {
            // Schema ids jump at least as often as offsets, so this count covers both.
            int jumpCount = OffsetGapPlanner.schemaJumpCount(image, restore.jumpCount());
            await(bucket.store().put(name + jumpCount, List.of(ByteBuffer.allocate(1))));
        }
    }

    /** Returns the jumps of the restores of copied files that a backup of the metadata does not know of. */
    int copyRestoreJumpsAfter(ClusterImage backup) {
        int known = backup.remote().copyRestore().number();
        return bucket.listAll(prefix(backup.clusterId())).stream()
                .map(listed -> OF_FILES.matcher(listed.key()))
                .filter(parts -> parts.matches() && Integer.parseInt(parts.group(1)) > known)
                .mapToInt(parts -> Integer.parseInt(parts.group(2)))
                .sum();
    }

    private int takeNext(String clusterId) {
        List<Integer> taken = Task.each(bucket.directories(), RestoreBucketLister.CONCURRENCY, this::numberOf);
        int next = 1 + taken.stream().reduce(0, Math::max);
        await(bucket.store().put(prefix(clusterId) + next, List.of(ByteBuffer.allocate(1))));
        return next;
    }

    /** 0 for a cluster that was not restored. */
    private int numberOf(String clusterId) {
        String prefix = prefix(clusterId);
        return bucket.list(prefix, "").stream()
                .map(listed -> listed.key().substring(prefix.length()))
                .filter(NUMBER.asMatchPredicate())
                .map(Integer::valueOf)
                .reduce(0, Math::max);
    }
}
