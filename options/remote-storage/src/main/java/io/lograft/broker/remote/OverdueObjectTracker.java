package io.lograft.broker.remote;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.log.retention.OverdueRecordSearch;
import io.lograft.broker.log.retention.RetentionPolicy;
import io.lograft.broker.remote.format.RemoteObject;
import java.util.Optional;

/**
 * Decides when to search a partition's oldest remote object for overdue records, and when to trim them off. That is
 * needed if the object spans much time, as after the upload of a backlog. Owned by: its {@link RemoteLogCore}.
 */
final class OverdueObjectTracker {
    private static final long RETRY_MS = 300_000;

    private long retentionMs = -1;
    private long expiredBelow;
    private long nextSearchMs = Long.MIN_VALUE;

    /** Returns an offset below which all records have expired. */
    long expiredBelow() {
        return expiredBelow;
    }

    /** Discards what was found under another retention time. */
    void configure(CleanupConfig cleanup) {
        long newMs = cleanup.expiresRecords() ? cleanup.retention().ms() : -1;
        if (newMs != retentionMs) {
            retentionMs = newMs;
            reset();
        }
    }

    void reset() {
        expiredBelow = 0;
        nextSearchMs = Long.MIN_VALUE;
    }

    /** Returns true if the object has expired records that the partition's start has passed. */
    boolean isTrimDue(RemoteObject first, long startOffset) {
        return first.baseOffset() < expiredBelow && expiredBelow <= startOffset;
    }

    /** Returns the search that is due. Half of the delay for erasing passes between searches, and half before one finds a record. */
    Optional<RemoteLogEffect> search(RemoteObject first, RemoteLogEvent.Tick tick, long nowMs) {
        LogSnapshotForUpload log = tick.log();
        long delayMs = Math.max(
                RetentionPolicy.eraseDelayMs(retentionMs, log.segmentMs()) / 2,
                log.tier().uploadIntervalMs());
        var rules = new OverdueRecordSearch.Rules(retentionMs, delayMs, log.appendTimes(), tick.wallMs());
        if (nowMs < nextSearchMs
                || expiredBelow > first.baseOffset()
                || !log.isClockSound()
                || !rules.mayBeOverdue(first.baseOffset(), first.uploadedMs())) {
            return Optional.empty();
        }
        nextSearchMs = nowMs + delayMs;
        return Optional.of(new RemoteLogEffect.FindOverdue(first, rules));
    }

    void found(RemoteLogEffect.FindOverdue search, long offset) {
        if (search.rules().retentionMs() != retentionMs) {
            return;
        }
        expiredBelow = offset;
        if (offset >= search.object().nextOffset()) {
            // The next object may be overdue too.
            nextSearchMs = Long.MIN_VALUE;
        }
    }

    void failed(long nowMs) {
        expiredBelow = 0;
        nextSearchMs = nowMs + RETRY_MS;
    }
}
