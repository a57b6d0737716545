package io.lograft.broker.remote.restore;

import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.image.ClusterImage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the id of the cluster whose backup a restore request refers to. The request's URL must be this broker's remote
 * storage URL, optionally followed by a cluster id. The requested URL is never opened or echoed, so a caller cannot use
 * it to reach other files, or to send the broker's credentials elsewhere.
 *
 * @param ownUrl this broker's {@code remote.storage.url}
 */
record RestoreSourceResolver(Optional<String> ownUrl, RestoreBucketLister bucket) {

    /** The id of the cluster. */
    String find(String url, ClusterImage image) {
        Optional<String> named = namedIn(url);
        Optional<String> begun = image.remote().origin().map(OriginRecord::source);
        if (begun.isPresent() && (named.isEmpty() || named.equals(begun))) {
            return begun.get();
        }
        SortedMap<String, Long> backups = new TreeMap<>();
        for (String id : bucket.directories()) {
            if (!id.equals(image.clusterId()) && named.orElse(id).equals(id)) {
                LoadedClusterBackup.versions(bucket, id).forEach(version -> backups.put(id, version.timeMs()));
            }
        }
        return theOnly(backups, named);
    }

    private String theOnly(SortedMap<String, Long> backups, Optional<String> named) {
        if (backups.isEmpty()) {
            throw RestoreFailures.failed(ownUrl.orElseThrow() + " has no backup of "
                    + (named.isPresent() ? "another cluster with that id" : "another cluster"));
        }
        if (backups.size() > 1) {
            throw RestoreFailures.failed(ownUrl.orElseThrow() + " has the backups of " + backups.size()
                    + " clusters; add a slash and one of their ids to the URL: "
                    + backups.entrySet().stream()
                            .map(backup -> backup.getKey() + ", saved "
                                    + Instant.ofEpochMilli(backup.getValue()).truncatedTo(ChronoUnit.SECONDS))
                            .collect(Collectors.joining("; ")));
        }
        return backups.firstKey();
    }

    /** Returns the part of the URL that follows this broker's {@code remote.storage.url}, if any. */
    private Optional<String> namedIn(String url) {
        String own = trimmed(ownUrl.orElseThrow(() -> RestoreFailures.failed(
                "this broker has no remote.storage.url; start all brokers with the URL of the backup")));
        String requested = trimmed(url);
        if (!requested.equals(own) && !requested.startsWith(own + "/")) {
            throw RestoreFailures.failed("the URL must be this cluster's remote.storage.url, " + own
                    + ", because the records stay where they are; start all brokers with the URL of the backup");
        }
        return requested.equals(own) ? Optional.empty() : Optional.of(requested.substring(own.length() + 1));
    }

    private static String trimmed(String url) {
        return url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
    }
}
