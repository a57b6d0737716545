package io.lograft.table.lake;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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

    private final IcebergTable lake;
    private final Table table;

    /** Names are compared and not URLs, because one file can be written as s3://, s3a://, file:/ or file:///. */
    private final Map<String, Set<String>> urlsByName = new HashMap<>();

    private final Set<Long> keptSnapshots = new HashSet<>();
    private final Set<String> keptManifests = new HashSet<>();

    IcebergDeletionCandidates(IcebergTable lake) {
        this.lake = lake;
        this.table = lake.iceberg();
    }

    /** Returns false if the file is a candidate already. Add all candidates before you keep any. */
    boolean add(String url) {
        return urlsByName
                .computeIfAbsent(IcebergDataFileName.lastPartOf(url), first -> new HashSet<>(2))
                .add(url);
    }

    /** Adds a snapshot's manifest list, manifests, data files and delete files. */
    void addFilesOf(Snapshot snapshot) throws IOException {
        try {
            for (ManifestFile manifest : manifestsOf(snapshot)) {
                if (add(manifest.path())) {
                    readPaths(manifest, this::add);
                }
            }
        } catch (NotFoundException missing) {
            // A snapshot that has lost a file must still expire, or the metadata would grow without a bound.
            LOG.debug("the files of snapshot {} of {} are unknown", snapshot.snapshotId(), table.name(), missing);
        }
        if (snapshot.manifestListLocation() != null) {
            add(snapshot.manifestListLocation());
        }
    }

    void keep(String url) {
        urlsByName.remove(IcebergDataFileName.lastPartOf(url));
    }

    /** Throws if a manifest cannot be read. Delete nothing then. */
    void keepFilesOf(Snapshot snapshot) throws IOException {
        if (urlsByName.isEmpty() || !keptSnapshots.add(snapshot.snapshotId())) {
            return;
        }
        for (ManifestFile manifest : manifestsOf(snapshot)) {
            if (keptManifests.add(manifest.path())) {
                keep(manifest.path());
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

    /** Deletes the candidates that were not kept. The rows go first, because they may have been erased on purpose. */
    void delete() throws IOException {
        for (String url : urlsByName.values().stream()
                .flatMap(Set::stream)
                .sorted(Comparator.comparing(url -> url.endsWith(".avro")))
                .toList()) {
            lake.files().store().delete(url);
        }
    }
}
