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
 * tombstones, it asks them to compact that far. A replica that has not answered for {@code delete.retention.ms} is ignored.
 * Pure, and not thread-safe. Times are those of the wall clock.
 */
public final class TombstoneHold {
    private static final Backoff REQUESTS = new Backoff(1_000, 60_000);

    private record Report(long cleanedTo, long timeMs) {}

    private final Map<BrokerId, Report> reports = new HashMap<>();

    private long appliedBelow = Long.MAX_VALUE;
    private long answeredAtMs = Long.MAX_VALUE;
    /** The offset after the last tombstone that the last compaction had to keep, or 0 if it kept none. */
    private long heldBelow;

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

    /** Takes the end of a compaction, which has kept expired tombstones below this offset. */
    public void compacted(long keptBelow) {
        heldBelow = keptBelow;
        pauseMs = 0;
    }

    /** Returns the offset to which the other replicas are to be compacted, if they must be asked now. */
    public OptionalLong nextRequest(long horizonMs, long nowMs) {
        if (nowMs < horizonMs || releases(horizonMs) || Math.abs(nowMs - askedAtMs) < pauseMs) {
            return OptionalLong.empty();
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
     * @param horizonMs the earliest horizon of this replica's tombstones, from which on it has been asking
     */
    public void answered(
            Map<BrokerId, OptionalLong> peers, long cleanedTo, long horizonMs, long retentionMs, long nowMs) {
        reports.keySet().retainAll(peers.keySet());
        appliedBelow = cleanedTo;
        answeredAtMs = nowMs;
        peers.forEach((peer, answer) -> {
            answer.ifPresent(offset -> reports.put(peer, new Report(offset, nowMs)));
            Report last = reports.getOrDefault(peer, new Report(0, horizonMs));
            if (answer.isPresent() || nowMs - Math.max(last.timeMs(), horizonMs) < retentionMs) {
                appliedBelow = Math.min(appliedBelow, last.cleanedTo());
            }
        });
    }
}
