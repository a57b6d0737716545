package io.lograft.broker.remote;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.model.Backoff;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a missing or damaged page leads to a rebuild of the partition's manifest. Owned by: its
 * {@link RemoteLogCore}.
 *
 * <p>A reader on the leader, a sweep or retention reports the page. Until it is rebuilt, sweeps keep all keys within
 * its offsets, and uploads pause only during a rebuild.
 */
final class LostPageTracker {
    private final RemoteObjectKeys keys;
    private final RemoteLogLimits limits;

    /** The page that was last found lost, until the leader acts on it. */
    private Optional<RemoteObject> reported = Optional.empty();

    /** The first entry of the manifest, if it could not be unfolded. */
    private Optional<RemoteObject> skipped = Optional.empty();

    private long skippedUntilMs;
    private long foreignRebuildAtMs = Long.MIN_VALUE;
    private long interruptedPauseMs;

    LostPageTracker(RemoteObjectKeys keys, RemoteLogLimits limits) {
        this.keys = keys;
        this.limits = limits;
    }

    void report(RemoteObject page) {
        reported = Optional.of(page);
    }

    /** Reports the manifest's first entry, and skips it for a while, so that uploads continue if no rebuild succeeds. */
    void unfoldingFailed(RemoteObject page, long nowMs) {
        report(page);
        skipped = Optional.of(page);
        skippedUntilMs = nowMs + limits.deleteDelayMs();
    }

    boolean isSkipped(RemoteObject page, long nowMs) {
        return nowMs < skippedUntilMs && skipped.filter(page::equals).isPresent();
    }

    /** Forgets a report, because it may be about a manifest that is being replaced. */
    void forget() {
        reported = Optional.empty();
    }

    /**
     * Returns true once if the manifest with these entries is to be rebuilt. A former cluster that still runs deletes its
     * pages and objects as they expire, and then no rebuild succeeds. So its pages cause only one for each sweep interval.
     */
    boolean takeRebuild(List<RemoteObject> entries, long nowMs) {
        Optional<RemoteObject> lost = reported.filter(page -> entries.stream().anyMatch(entry -> leadsTo(entry, page)));
        reported = Optional.empty();
        if (lost.isEmpty() || lost.get().key().startsWith(keys.prefix())) {
            return lost.isPresent();
        }
        if (nowMs < foreignRebuildAtMs) {
            return false;
        }
        foreignRebuildAtMs = nowMs + limits.sweepIntervalMs();
        return true;
    }

    /** Ends the pause, because the start has passed the deleted objects for which the last rebuild may have failed. */
    void allowForeignRebuild() {
        foreignRebuildAtMs = Long.MIN_VALUE;
    }

    /** Shortens the pause after a rebuild that the store did not answer, because that says nothing about the objects. */
    void rebuildInterrupted(long nowMs) {
        interruptedPauseMs = new Backoff(limits.deleteDelayMs(), limits.sweepIntervalMs()).afterMs(interruptedPauseMs);
        foreignRebuildAtMs = Math.min(foreignRebuildAtMs, nowMs + interruptedPauseMs);
    }

    /** A page that has expired, or that was replaced by its entries, is deleted and not lost. */
    private static boolean leadsTo(RemoteObject entry, RemoteObject page) {
        return entry.equals(page)
                || (entry.level() > page.level()
                        && entry.baseOffset() <= page.baseOffset()
                        && page.nextOffset() <= entry.nextOffset());
    }
}
