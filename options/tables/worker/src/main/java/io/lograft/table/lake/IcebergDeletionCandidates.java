package io.lograft.table.lake;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotParser;
import org.apache.iceberg.Table;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.CloseableIterable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of an Iceberg table that may be deleted, unless a snapshot that stays turns out to have them. It reads each
 * manifest once, on the caller's thread.
 */
final class IcebergDeletionCandidates {
    private static final Logger LOG = LoggerFactory.getLogger(IcebergDeletionCandidates.class);

    /** After so many failures in a row the store is probably down, and each further attempt would wait for it. */
    private static final int FAILURES_MAX = 100;

    private static final long HASH_END = 1L << 32;

    private final IcebergTable lake;
    private final Table table;

    /** Names are compared and not URLs, because one file can be written as s3://, s3a://, file:/ or file:///. */
    private final Map<String, Set<String>> urlsByName = new HashMap<>();

    private final Set<Long> keptSnapshots = new HashSet<>();
    private final Set<String> keptManifests = new HashSet<>();

    private final int namesMax;

    // Only names whose hashes lie in this range are candidates.
    private final long fromHash;
    private long endHash = HASH_END;

    IcebergDeletionCandidates(IcebergTable lake) {
        this(lake, Integer.MAX_VALUE);
    }

    /** Beyond so many names, it leaves a part of them to {@link #rest}. */
    IcebergDeletionCandidates(IcebergTable lake, int namesMax) {
        this(lake, namesMax, 0);
    }

    private IcebergDeletionCandidates(IcebergTable lake, int namesMax, long fromHash) {
        this.lake = lake;
        this.table = lake.iceberg();
        this.namesMax = namesMax;
        this.fromHash = fromHash;
    }

    /** If names were left out, returns an empty set that takes only those. Add the same files to it again. */
    Optional<IcebergDeletionCandidates> rest() {
        return endHash == HASH_END
                ? Optional.empty()
                : Optional.of(new IcebergDeletionCandidates(lake, namesMax, endHash));
    }

    /** Add all candidates before you keep any. */
    void add(String url) {
        String name = IcebergDataFileName.lastPartOf(url);
        if (isInRange(name)) {
            urlsByName.computeIfAbsent(name, first -> new HashSet<>(2)).add(url);
        }
        while (urlsByName.size() > namesMax && endHash - fromHash > 1) {
            endHash = (fromHash + endHash) / 2;
            urlsByName.keySet().removeIf(other -> !isInRange(other));
        }
    }

    private boolean isInRange(String name) {
        long hash = Integer.toUnsignedLong(name.hashCode());
        return hash >= fromHash && hash < endHash;
    }

    boolean contains(String url) {
        return urlsByName.containsKey(IcebergDataFileName.lastPartOf(url));
    }

    /** Adds a snapshot's manifest list and manifests, and returns the manifests. */
    List<ManifestFile> addManifestsOf(Snapshot snapshot) {
        if (snapshot.manifestListLocation() != null) {
            add(snapshot.manifestListLocation());
        }
        try {
            List<ManifestFile> manifests = manifestsOf(snapshot);
            manifests.forEach(manifest -> add(manifest.path()));
            return manifests;
        } catch (NotFoundException missing) {
            // A snapshot that has lost a file must still expire, or the metadata would grow without a bound.
            LOG.debug("the files of snapshot {} of {} are unknown", snapshot.snapshotId(), table.name(), missing);
            return List.of();
        }
    }

    /** Adds a manifest's data files or delete files. */
    void addFilesOf(ManifestFile manifest) throws IOException {
        try {
            readPaths(manifest, this::add);
        } catch (NotFoundException missing) {
            LOG.debug("the files of manifest {} are unknown", manifest.path(), missing);
        }
    }

    /** Throws if the manifest list cannot be read. Delete nothing then. */
    void keepManifestsOf(Snapshot snapshot) {
        if (keptSnapshots.add(snapshot.snapshotId())) {
            manifestsOf(snapshot).forEach(manifest -> keep(manifest.path()));
        }
    }

    void keep(String url) {
        urlsByName.remove(IcebergDataFileName.lastPartOf(url));
    }

    /** Keeps a snapshot's data files and delete files. Throws if a manifest cannot be read. Delete nothing then. */
    void keepFilesOf(Snapshot snapshot) throws IOException {
        if (urlsByName.isEmpty() || !keptSnapshots.add(snapshot.snapshotId())) {
            return;
        }
        for (ManifestFile manifest : manifestsOf(snapshot)) {
            if (keptManifests.add(manifest.path())) {
                readPaths(manifest, this::keep);
            }
        }
    }

    /** A snapshot keeps its manifests in memory once it has read them, so a copy reads them. */
    private List<ManifestFile> manifestsOf(Snapshot snapshot) {
        return SnapshotParser.fromJson(SnapshotParser.toJson(snapshot)).allManifests(table.io());
    }

    private void readPaths(ManifestFile manifest, Consumer<String> action) throws IOException {
        try (CloseableIterable<String> urls = ManifestFiles.readPaths(manifest, table.io(), table.specs())) {
            urls.forEach(action);
        }
    }

    /** Deletes the candidates that were not kept. It continues after a failure, and throws the first at the end. */
    void delete() throws IOException {
        IOException failure = null;
        int failuresInRow = 0;
        for (String url : urlsByName.values().stream().flatMap(Set::stream).toList()) {
            try {
                lake.files().store().delete(url);
                failuresInRow = 0;
            } catch (IOException | RuntimeException failed) {
                if (failure == null) {
                    failure = new IOException(url + " cannot be deleted", failed);
                }
                if (++failuresInRow == FAILURES_MAX) {
                    break;
                }
            }
        }
        urlsByName.clear();
        if (failure != null) {
            throw failure;
        }
    }
}
