package io.lograft.broker.remote;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.model.Deletion;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides when a restored partition looks for the first object that its former cluster has not deleted. That cluster
 * may still run, as in a rehearsal. The partition then starts at that object, so that no reader waits for the deleted
 * ones. Only a reader's failure causes a search. Owned by: its {@link RemoteLogCore}.
 *
 * <p>The start rises only as far as the former cluster's own manifest shows the objects as deleted, because a missing
 * one may come back. It does not rise while deletions are paused.
 */
final class InheritedObjectTracker {
    /** A search finds nothing if the lost object is not among the oldest, and its readers go on reporting it. */
    private static final long BACKOFF_MS_MAX = 60_000;

    private final RemoteObjectKeys keys;
    private final RemoteRetryBackoff backoff = new RemoteRetryBackoff(BACKOFF_MS_MAX);

    private boolean isReported;
    private long deletedBelow;

    InheritedObjectTracker(RemoteObjectKeys keys) {
        this.keys = keys;
    }

    /** Returns an offset below which the store has no object of the partition. */
    long deletedBelow() {
        return deletedBelow;
    }

    void report(RemoteObject lost) {
        isReported |= !lost.key().startsWith(keys.prefix());
    }

    /** Returns the search that is due for a manifest with these entries. */
    Optional<RemoteLogEffect> search(List<RemoteObject> entries, RemoteLogEvent.Tick tick, long nowMs) {
        if (!isReported
                || !backoff.isOver(nowMs)
                || entries.isEmpty()
                || !tick.log().cleanup().allows(Deletion.BY_AGE)) {
            return Optional.empty();
        }
        isReported = false;
        backoff.failed(nowMs);
        List<String> prefixes = Stream.concat(
                        Stream.of(keys.prefix()), entries.stream().map(entry -> RemoteObjectKeys.prefixOf(entry.key())))
                .distinct()
                .toList();
        return Optional.of(new RemoteLogEffect.FindFirstObject(
                tick.pointer(), entries.getFirst().baseOffset(), prefixes));
    }

    void found(RemoteLogEffect.FindFirstObject search, long offset) {
        if (offset > search.pointer().extent().startOffset()) {
            deletedBelow = offset;
            backoff.succeeded();
        }
    }
}
