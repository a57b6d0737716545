package io.lograft.table.lake;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.StreamSupport;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.PropertyUtil;

/**
 * Expires an Iceberg table's old snapshots, and deletes their manifests. Their data files are left to
 * {@link IcebergOrphanFileCleaner}.
 */
final class IcebergSnapshotExpiry {
    static final Duration USUAL_AGE = Duration.ofDays(1);

    /** Each commit rewrites the list of snapshots, and a backfill commits every few seconds. */
    private static final int SNAPSHOTS_MAX = 2_000;

    /** Snapshots are kept at least this long, because running queries may still read them. */
    private static final Duration AGE_MIN = Duration.ofHours(1);

    private IcebergSnapshotExpiry() {}

    static void run(IcebergTable lake, Instant now) throws IOException {
        Table table = lake.iceberg();
        ExpireSnapshots expiry = table.expireSnapshots()
                .expireOlderThan(keptFromMs(table, now))
                .cleanupLevel(ExpireSnapshots.CleanupLevel.METADATA_ONLY);
        List<Snapshot> expired = expiry.apply();
        if (expired.isEmpty()) {
            return;
        }
        lake.files().cancelDeletions();
        expiry.commit();
        // A catalog may confirm a commit and lose it.
        table.refresh();
        if (expired.stream().allMatch(snapshot -> table.snapshot(snapshot.snapshotId()) == null)) {
            lake.files().deleteRequested();
        }
    }

    private static long keptFromMs(Table table, Instant now) {
        long ageMs = PropertyUtil.propertyAsLong(
                table.properties(), TableProperties.MAX_SNAPSHOT_AGE_MS, USUAL_AGE.toMillis());
        if (ageMs != USUAL_AGE.toMillis()) {
            // The table's owner has chosen an age.
            return now.toEpochMilli() - ageMs;
        }
        return keptFromMs(
                StreamSupport.stream(table.snapshots().spliterator(), false)
                        .map(Snapshot::timestampMillis)
                        .toList(),
                now);
    }

    /** Returns the expiry cutoff for a table with the default snapshot age, given the times of all snapshots. */
    static long keptFromMs(List<Long> timesMs, Instant now) {
        long byAge = now.minus(USUAL_AGE).toEpochMilli();
        long byCount = timesMs.stream()
                .sorted(Comparator.reverseOrder())
                .skip(SNAPSHOTS_MAX)
                .findFirst()
                .orElse(byAge);
        // The snapshot that was current then may itself be much older, if the table is seldom written.
        long queriedSinceMs = now.minus(AGE_MIN).toEpochMilli();
        long byQueries = timesMs.stream()
                .filter(timeMs -> timeMs <= queriedSinceMs)
                .max(Comparator.naturalOrder())
                .orElse(queriedSinceMs);
        return Math.min(Math.max(byCount, byAge), byQueries);
    }
}
