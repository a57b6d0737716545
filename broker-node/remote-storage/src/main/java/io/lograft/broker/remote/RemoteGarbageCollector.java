package io.lograft.broker.remote;

import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Deletes a partition's objects in remote storage that its manifest, the list of its live objects, will never reference
 * again. It learns of such objects when a newly committed manifest drops them, or by a sweep, which lists the store. It
 * tracks a limited number of object keys, and leaves the rest to the next sweep.
 */
final class RemoteGarbageCollector {
    static final int KEYS_MAX = 2 * ObjectStore.KEYS_MAX;
    private static final long BACKOFF_MS_MAX = 600_000;

    private final RemoteObjectKeys keys;
    private final RemoteLogLimits limits;
    private final RemoteRetryBackoff backoff = new RemoteRetryBackoff(BACKOFF_MS_MAX);

    /** When each key may be deleted, the earliest first. */
    private final Map<String, Long> dueMs = new LinkedHashMap<>();

    private long sweepAtMs;

    /** The first sweep finds what earlier leaders have left. It waits for their last requests to arrive. */
    RemoteGarbageCollector(RemoteObjectKeys keys, RemoteLogLimits limits, long nowMs) {
        this.keys = keys;
        this.limits = limits;
        this.sweepAtMs = nowMs + limits.deleteDelayMs();
    }

    /** Keys outside the partition's prefix belong to the cluster that this one was restored from, and are kept. */
    void discard(String key, long nowMs) {
        if (dueMs.size() >= KEYS_MAX) {
            sweepSoon(nowMs);
        } else if (key.startsWith(keys.prefix())) {
            dueMs.putIfAbsent(key, nowMs + limits.deleteDelayMs());
        }
    }

    /** Schedules an early sweep, because the store may hold unknown keys. */
    void sweepSoon(long nowMs) {
        sweepAtMs = Math.min(sweepAtMs, nowMs + limits.deleteDelayMs());
    }

    /** Cancels all pending deletions, because a pointer that was set from outside may reference those keys. */
    void forget(long nowMs) {
        dueMs.clear();
        sweepSoon(nowMs);
    }

    Optional<RemoteLogEffect> deletion(long nowMs) {
        List<String> due = dueMs.entrySet().stream()
                .takeWhile(key -> key.getValue() <= nowMs)
                .limit(ObjectStore.KEYS_MAX)
                .map(Map.Entry::getKey)
                .toList();
        return due.isEmpty() || !backoff.isOver(nowMs)
                ? Optional.empty()
                : Optional.of(new RemoteLogEffect.Delete(due));
    }

    /** A sweep is useless while deletions fail, as it could remember nothing more. */
    boolean isSweepDue(long nowMs) {
        return nowMs >= sweepAtMs && backoff.isOver(nowMs) && dueMs.size() < KEYS_MAX;
    }

    /**
     * Schedules the unreferenced keys of a listing for deletion. A key of an earlier leader epoch can never be
     * committed, nor one of this epoch, because a sweep runs only while no change is in flight. A key of a later epoch
     * belongs to a successor, and is kept.
     */
    void swept(List<String> listed, Set<String> named, long nowMs) {
        backoff.succeeded();
        sweepAtMs = nowMs + limits.sweepIntervalMs();
        for (String key : listed) {
            boolean isDead = RemoteObjectKeys.parse(key)
                    .filter(name -> name.leaderEpoch() <= keys.leaderEpoch())
                    .isPresent();
            if (isDead && !named.contains(key)) {
                discard(key, nowMs);
            }
        }
    }

    void deleted(List<String> gone) {
        backoff.succeeded();
        gone.forEach(dueMs::remove);
    }

    void failed(long nowMs) {
        backoff.failed(nowMs);
    }
}
