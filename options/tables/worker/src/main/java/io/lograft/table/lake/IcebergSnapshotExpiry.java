package io.lograft.table.lake;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ReachableFileUtil;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.util.PropertyUtil;

/**
 * Expires an Iceberg table's old snapshots, and deletes the files that only they had, whichever program wrote them.
 *
 * <p>Iceberg chooses the snapshots, but its own cleanup does not serve. It reads all snapshots that stay. For a table
 * without branches it also keeps erased rows until the snapshot that erased them expires, and deletes manifests that
 * are in use if a read fails.
 */
final class IcebergSnapshotExpiry {
    static final Duration USUAL_AGE = Duration.ofDays(1);

    /** Each commit rewrites the list of snapshots, and each snapshot has the offsets of all partitions. */
    static final long SNAPSHOT_BYTES_MAX = 512 << 10;

    /** What a snapshot takes in the metadata beside its summary and its path, with its entry in the snapshot log. */
    private static final int SNAPSHOT_FIXED_BYTES = 250;

    /** Snapshots are kept at least this long for running queries, unless the table's owner has set a shorter age. */
    private static final Duration AGE_MIN = Duration.ofHours(1);

    /** The names of so many files take about 35 MB. More files are deleted in several passes. */
    private static final int NAMES_MAX = 64_000;

    /** When a snapshot was committed, and what it takes in the table's metadata. */
    record Entry(long timeMs, long bytes) {}

    private IcebergSnapshotExpiry() {}

    static void run(IcebergTable lake, Instant now) throws IOException {
        run(lake, now, NAMES_MAX);
    }

    static void run(IcebergTable lake, Instant now, int namesMax) throws IOException {
        Table table = lake.iceberg();
        ExpireSnapshots expiry = table.expireSnapshots()
                .planWith(IcebergThreadPool.THREADS)
                .expireOlderThan(keptFromMs(table, now))
                .cleanupLevel(ExpireSnapshots.CleanupLevel.NONE);
        List<Snapshot> expired = expiry.apply();
        if (expired.isEmpty()) {
            return;
        }
        // Everything is read once before the commit. If that failed after it, no program could find these files again.
        IcebergDeletionCandidates metadata = new IcebergDeletionCandidates(lake);
        ReachableFileUtil.statisticsFilesLocations(table).forEach(metadata::add);
        Map<String, ManifestFile> manifests = new HashMap<>();
        for (Snapshot snapshot : expired) {
            metadata.addManifestsOf(snapshot).forEach(manifest -> manifests.put(manifest.path(), manifest));
        }
        stayingOf(table, expired).forEach(metadata::keepManifestsOf);
        // A manifest that stays has only files that stay, and those are most of the table.
        manifests.keySet().removeIf(path -> !metadata.contains(path));
        IcebergDeletionCandidates rows = new IcebergDeletionCandidates(lake, namesMax);
        addFiles(manifests.values(), rows);
        keepFiles(stayingOf(table, expired), rows);

        List<IOException> failures = new ArrayList<>();
        try {
            expiry.commit();
        } catch (CommitStateUnknownException unknown) {
            failures.add(new IOException("the expiry of snapshots was not confirmed", unknown));
        }
        // A catalog may also confirm a commit and lose it.
        table.refresh();
        if (expired.stream().allMatch(snapshot -> table.snapshot(snapshot.snapshotId()) == null)) {
            List<Snapshot> staying = stayingOf(table, expired);
            staying.forEach(metadata::keepManifestsOf);
            ReachableFileUtil.statisticsFilesLocations(table).forEach(metadata::keep);
            // The rows go first, because they may have been erased on purpose.
            while (rows != null) {
                keepFiles(staying, rows);
                delete(rows, failures);
                rows = rows.rest().orElse(null);
                if (rows != null) {
                    addFiles(manifests.values(), rows);
                }
            }
            delete(metadata, failures);
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    /**
     * Drops the snapshots beyond {@link #SNAPSHOT_BYTES_MAX} as a part of this transaction, for a service that deletes
     * the unused files itself. It does so only after days, so running queries need no least age.
     */
    static void dropBeyondBytesMax(Transaction transaction) {
        Table table = transaction.table();
        long keptFromMs = keptByBytesFromMs(entriesOf(table));
        if (keptFromMs > Long.MIN_VALUE
                && PropertyUtil.propertyAsBoolean(table.properties(), TableProperties.GC_ENABLED, true)) {
            transaction
                    .expireSnapshots()
                    .expireOlderThan(keptFromMs)
                    .cleanupLevel(ExpireSnapshots.CleanupLevel.NONE)
                    .commit();
        }
    }

    private static void addFiles(Collection<ManifestFile> manifests, IcebergDeletionCandidates rows)
            throws IOException {
        for (ManifestFile manifest : manifests) {
            rows.addFilesOf(manifest);
        }
    }

    private static void keepFiles(List<Snapshot> staying, IcebergDeletionCandidates rows) throws IOException {
        for (Snapshot snapshot : staying) {
            rows.keepFilesOf(snapshot);
        }
    }

    private static void delete(IcebergDeletionCandidates files, List<IOException> failures) {
        try {
            files.delete();
        } catch (IOException failed) {
            failures.add(new IOException("files of expired snapshots are left over", failed));
        }
    }

    /**
     * Returns the snapshots that stay and must be read. A worker's snapshot has only files of its parent, and new ones.
     * So it need not be read if its parent stays, and if it is newer than all that expire. That usually leaves one
     * snapshot to read, however many stay.
     */
    private static List<Snapshot> stayingOf(Table table, List<Snapshot> expired) {
        List<Snapshot> staying = new ArrayList<>();
        Set<Long> expiredIds = expired.stream().map(Snapshot::snapshotId).collect(Collectors.toSet());
        long lastExpired =
                expired.stream().mapToLong(Snapshot::sequenceNumber).max().orElseThrow();
        for (Snapshot snapshot : table.snapshots()) {
            Long parent = snapshot.parentId();
            boolean isCoveredByParent = summaryOf(snapshot).containsKey(IcebergTable.POSITION)
                    && snapshot.sequenceNumber() > lastExpired
                    && parent != null
                    && table.snapshot(parent) != null
                    && !expiredIds.contains(parent);
            if (!expiredIds.contains(snapshot.snapshotId()) && !isCoveredByParent) {
                staying.add(snapshot);
            }
        }
        return staying;
    }

    private static long keptFromMs(Table table, Instant now) {
        long ageMs = PropertyUtil.propertyAsLong(
                table.properties(), TableProperties.MAX_SNAPSHOT_AGE_MS, USUAL_AGE.toMillis());
        return keptFromMs(entriesOf(table), now, Duration.ofMillis(ageMs));
    }

    private static List<Entry> entriesOf(Table table) {
        return StreamSupport.stream(table.snapshots().spliterator(), false)
                .map(snapshot -> new Entry(snapshot.timestampMillis(), bytesOf(snapshot)))
                .toList();
    }

    /** Returns the time before which snapshots expire, for a table whose owner has set this age or left the usual one. */
    static long keptFromMs(List<Entry> snapshots, Instant now, Duration age) {
        long byAge = now.toEpochMilli() - age.toMillis();
        if (age.compareTo(AGE_MIN) < 0) {
            return byAge;
        }
        long wanted = age.equals(USUAL_AGE) ? Math.max(byAge, keptByBytesFromMs(snapshots)) : byAge;
        return Math.min(wanted, keptForQueriesFromMs(snapshots, now));
    }

    private static long keptByBytesFromMs(List<Entry> snapshots) {
        long bytes = 0;
        for (Entry snapshot : snapshots.stream()
                .sorted(Comparator.comparingLong(Entry::timeMs).reversed())
                .toList()) {
            bytes += snapshot.bytes();
            if (bytes > SNAPSHOT_BYTES_MAX) {
                return snapshot.timeMs() + 1;
            }
        }
        return Long.MIN_VALUE;
    }

    private static long keptForQueriesFromMs(List<Entry> snapshots, Instant now) {
        // The snapshot that was current then may itself be much older, if the table is seldom written.
        long queriedSinceMs = now.minus(AGE_MIN).toEpochMilli();
        return snapshots.stream()
                .mapToLong(Entry::timeMs)
                .filter(timeMs -> timeMs <= queriedSinceMs)
                .max()
                .orElse(queriedSinceMs);
    }

    /** Estimates what a snapshot takes in the JSON of the table's metadata. */
    static long bytesOf(Snapshot snapshot) {
        return SNAPSHOT_FIXED_BYTES
                + Objects.toString(snapshot.manifestListLocation(), "").length()
                + summaryOf(snapshot).entrySet().stream()
                        .mapToLong(entry ->
                                entry.getKey().length() + entry.getValue().length() + "'':'',".length())
                        .sum();
    }

    private static Map<String, String> summaryOf(Snapshot snapshot) {
        return Objects.requireNonNullElse(snapshot.summary(), Map.of());
    }
}
