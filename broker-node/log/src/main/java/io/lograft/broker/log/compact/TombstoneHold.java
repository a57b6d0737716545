package io.lograft.broker.log.compact;

import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Keeps a replica's expired tombstones and transaction markers until the other replicas have compacted past them. So no replica
 * has a value whose tombstone another one has removed, and each can repair the others without bringing back a deleted key.
 *
 * <p>When a delete horizon passes, the replica asks the others how far they are compacted. If a compaction then has to keep
 * tombstones, it asks them to compact that far. A replica is ignored once it has been silent for {@code delete.retention.ms}, or
 * has made no progress for that long and for an hour. Pure, and not thread-safe. Times are those of the wall clock.
 *
 * <p>The requests to a replica that is behind slow down to one a minute.
 */
public final class TombstoneHold {
    private static final Backoff REQUESTS = new Backoff(1_000, 60_000);

    private static final long PROGRESS_WAIT_MS_MIN = 3_600_000;

    private record Report(long cleanedTo, long answerMs, long progressMs) {}

    private final Map<BrokerId, Report> reports = new HashMap<>();

    private long appliedBelow = Long.MAX_VALUE;
    private long answeredAtMs = Long.MAX_VALUE;
    /** The offset after the last tombstone that the last compaction had to keep, or 0 if it kept none. */
    private long heldBelow;

    /** The horizon for which the replicas are being asked, and when the first request for it was made. */
    private long askedHorizonMs = Long.MIN_VALUE;

    private long firstAskedAtMs;
    private long askedAtMs;
    private long pauseMs;

    /** Begins to wait for other replicas. A log that is not part of a running replica waits for none. */
    public void enable() {
        appliedBelow = 0;
        answeredAtMs = Long.MIN_VALUE;
    }

    /** Returns the offset below which all replicas have applied the tombstones, so that expired ones may be removed. */
    public long appliedBelow() {
        return appliedBelow;
    }

    /** Returns true if a compaction could remove the tombstones with this horizon, once it has passed. */
    public boolean releases(long horizonMs) {
        return answeredAtMs >= horizonMs && appliedBelow >= heldBelow;
    }

    /** Returns true if the last compaction had to keep tombstones that still wait. */
    public boolean isHolding() {
        return heldBelow > appliedBelow;
    }

    /** Takes the end of a compaction, which has kept expired tombstones below this offset. */
    public void compacted(long keptBelow) {
        if (heldBelow == 0) {
            // The other replicas have not been asked to compact yet, so the wait for them begins now.
            askedHorizonMs = Long.MIN_VALUE;
        }
        heldBelow = keptBelow;
        pauseMs = 0;
    }

    /** Returns the offset to which the other replicas are to be compacted, if they must be asked now. */
    public OptionalLong nextRequest(long horizonMs, long nowMs) {
        if (nowMs < horizonMs || releases(horizonMs) || Math.abs(nowMs - askedAtMs) < pauseMs) {
            return OptionalLong.empty();
        }
        if (horizonMs != askedHorizonMs) {
            askedHorizonMs = horizonMs;
            firstAskedAtMs = nowMs;
        }
        askedAtMs = nowMs;
        pauseMs = REQUESTS.afterMs(pauseMs);
        return OptionalLong.of(heldBelow);
    }

    /**
     * Takes the answers to a request.
     *
     * @param peers how far each other replica is compacted, or empty if it has not answered
     * @param cleanedTo how far this replica is compacted
     */
    public void answered(Map<BrokerId, OptionalLong> peers, long cleanedTo, long retentionMs, long nowMs) {
        reports.keySet().retainAll(peers.keySet());
        appliedBelow = cleanedTo;
        answeredAtMs = nowMs;
        peers.forEach((peer, answer) -> {
            Report last = reports.getOrDefault(peer, new Report(0, 0, 0));
            if (answer.isPresent()) {
                long offset = answer.getAsLong();
                last = new Report(offset, nowMs, offset == last.cleanedTo() ? last.progressMs() : nowMs);
                reports.put(peer, last);
            }
            boolean isSilent = answer.isEmpty() && waitedMs(last.answerMs(), nowMs) >= retentionMs;
            boolean isStuck = waitedMs(last.progressMs(), nowMs) >= Math.max(retentionMs, PROGRESS_WAIT_MS_MIN);
            if (!isSilent && !isStuck) {
                appliedBelow = Math.min(appliedBelow, last.cleanedTo());
            }
        });
    }

    private long waitedMs(long sinceMs, long nowMs) {
        return nowMs - Math.max(sinceMs, firstAskedAtMs);
    }
}
