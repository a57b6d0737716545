package io.lograft.broker.remote.read;

import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.model.PartitionId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Estimates the timestamps of records in remote storage, to report lag in seconds. It interpolates between the
 * timestamps in the partition's manifest (its list of remote objects). It uses only the cached parts of the manifest,
 * and starts loading missing parts for a later estimate. If a load fails, the estimate stays rough. The failure is not
 * reported, because reads and uploads already report failures of remote storage. Thread-safe.
 */
final class RemoteTimestampEstimator {
    /** How long an estimate waits before it asks for a manifest or a page again. */
    private static final long LOAD_AGAIN_MS = 300_000;

    private final RemoteIndexCache catalog;
    private final LongSupplier nowMs;

    /** When each partition's manifest, and each page, was last asked for; the earliest first. */
    private final Map<Object, Long> loadedMs = new LinkedHashMap<>();

    RemoteTimestampEstimator(RemoteIndexCache catalog, LongSupplier nowMs) {
        this.catalog = catalog;
        this.nowMs = nowMs;
    }

    /**
     * Estimates the timestamp at an offset. Until the manifest is loaded it returns the greatest uploaded timestamp,
     * which understates the age.
     */
    long timestampMs(PartitionId partition, RemoteOffsetRange span, long offset) {
        List<RemoteObject> entries =
                catalog.lastManifest(partition).map(RemoteManifest::entries).orElse(List.of());
        if (!entries.isEmpty() && offset < entries.getLast().nextOffset()) {
            return among(entries, -1, offset);
        }
        if (span.hasRecords() && mayLoad(partition)) {
            catalog.manifest(partition, span);
        }
        return span.maxTimestampMs();
    }

    /** Interpolates between the greatest timestamps of the entry with the offset and of the one before, if that is known. */
    private long among(List<RemoteObject> entries, long beforeAllMs, long offset) {
        long beforeMs = beforeAllMs;
        Iterator<RemoteObject> later = entries.iterator();
        RemoteObject entry = later.next();
        for (; offset >= entry.nextOffset() && later.hasNext(); entry = later.next()) {
            beforeMs = entry.maxTimestampMs();
        }
        if (entry.isPage()) {
            Optional<List<RemoteObject>> objects = catalog.loadedPage(entry);
            if (objects.isPresent()) {
                return among(objects.get(), beforeMs, offset);
            }
            if (mayLoad(entry.key())) {
                catalog.prefetch(entry);
            }
        }
        double share =
                (double) Math.max(0, offset - entry.baseOffset()) / (double) (entry.nextOffset() - entry.baseOffset());
        return beforeMs < 0
                ? entry.maxTimestampMs()
                : beforeMs + (long) (share * (double) (entry.maxTimestampMs() - beforeMs));
    }

    private synchronized boolean mayLoad(Object what) {
        long now = nowMs.getAsLong();
        for (Iterator<Long> oldest = loadedMs.values().iterator();
                oldest.hasNext() && now - oldest.next() >= LOAD_AGAIN_MS; ) {
            oldest.remove();
        }
        return loadedMs.putIfAbsent(what, now) == null;
    }
}
