package io.lograft.broker.remote;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Deletes the keys of a partition that its leader knows to be garbage: those that a commit has dropped, and those of a
 * change that was given up. It tracks a limited number of keys. For the rest, and for the objects within a dropped
 * page, it requests a sweep of their range. Owned by: its {@link RemoteLogCore}.
 */
final class RemoteGarbageCollector {
    static final int KEYS_MAX = 512;
    private static final long BACKOFF_MS_MAX = 600_000;

    private record UnfoldedPage(RemoteObject page, List<RemoteObject> entries) {}

    private final RemoteObjectKeys keys;
    private final RemoteLogLimits limits;
    private final RemoteSweepSchedule sweeps;
    private final RemoteRetryBackoff backoff = new RemoteRetryBackoff(BACKOFF_MS_MAX);

    /** When each key may be deleted, the earliest first. */
    private final Map<String, Long> dueMs = new LinkedHashMap<>();

    /** The keys that the change under way has written, or is about to write. */
    private final Set<String> uncommitted = new LinkedHashSet<>();

    /** The page that the change under way replaces with its entries. */
    private Optional<UnfoldedPage> unfolded = Optional.empty();

    RemoteGarbageCollector(RemoteObjectKeys keys, RemoteLogLimits limits, RemoteSweepSchedule sweeps) {
        this.keys = keys;
        this.limits = limits;
        this.sweeps = sweeps;
    }

    /** Protects a new key from sweeps until its change has ended. Returns the key. */
    String reserve(String key) {
        uncommitted.add(key);
        return key;
    }

    void unfolded(RemoteObject page, List<RemoteObject> entries) {
        unfolded = Optional.of(new UnfoldedPage(page, entries));
    }

    /** Returns true if a sweep must leave this key alone, because it may still be committed or downloaded. */
    boolean tracks(String key) {
        return uncommitted.contains(RemoteObjectKeys.whole(key)) || dueMs.containsKey(key);
    }

    /** Discards what a committed manifest no longer references of the entries before it, and of its own change. */
    void committed(List<RemoteObject> before, RemoteLogEffect.StoreManifest next, long nowMs) {
        Set<String> kept = new HashSet<>(Set.of(next.key()));
        next.manifest().referencedEntries().forEach(entry -> kept.add(entry.key()));
        next.pages().forEach(page -> page.entries().forEach(entry -> kept.add(entry.key())));
        List<RemoteObject> former = new ArrayList<>(before);
        unfolded.ifPresent(opened -> {
            former.remove(opened.page());
            former.addAll(opened.entries());
            discard(opened.page().key(), nowMs);
        });
        former.removeIf(entry -> kept.contains(entry.key()));
        for (RemoteObject entry : former) {
            if (entry.isPage()) {
                sweeps.request(entry.baseOffset(), entry.nextOffset() - 1);
            } else {
                discard(entry.key(), nowMs);
            }
        }
        uncommitted.removeAll(kept);
        discardUncommitted(nowMs);
    }

    /** Discards the keys of a change that has ended, and that can no longer be committed. */
    void discardUncommitted(long nowMs) {
        uncommitted.forEach(key -> discard(key, nowMs));
        uncommitted.clear();
        unfolded = Optional.empty();
    }

    /** Keys outside the partition's prefix belong to the cluster that this one was restored from, and are kept. */
    void discard(String key, long nowMs) {
        if (!key.startsWith(keys.prefix())) {
            return;
        }
        if (dueMs.size() < KEYS_MAX) {
            dueMs.putIfAbsent(key, nowMs + limits.deleteDelayMs());
        } else {
            RemoteObjectKeys.parse(key).ifPresent(name -> sweeps.request(name.number(), name.number()));
        }
    }

    /** Leaves all keys to a sweep, because a manifest that this leader has not derived may reference any of them. */
    void forget() {
        dueMs.clear();
        uncommitted.clear();
        unfolded = Optional.empty();
        sweeps.requestAll();
    }

    Optional<RemoteLogEffect> deletion(long nowMs) {
        List<String> due = dueMs.entrySet().stream()
                .takeWhile(key -> key.getValue() <= nowMs)
                .map(Map.Entry::getKey)
                .toList();
        return due.isEmpty() || !backoff.isOver(nowMs)
                ? Optional.empty()
                : Optional.of(new RemoteLogEffect.Delete(due));
    }

    void deleted(List<String> gone) {
        backoff.succeeded();
        gone.forEach(dueMs::remove);
    }

    void failed(long nowMs) {
        backoff.failed(nowMs);
    }
}
