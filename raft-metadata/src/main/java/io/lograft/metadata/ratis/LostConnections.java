package io.lograft.metadata.ratis;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Decides which voters need a new connection. Ratis' connections have no keepalive: where the network was cut, TCP
 * tries them again only after about as long as the cut has lasted, up to two minutes. So the port of a silent voter is
 * tried with a connection of its own, again and again.
 *
 * <pre>
 * the leader            hears each voter several times a second; a voter counts as silent since it was last heard
 * another voter         needs the others when there is no leader; those that ask for its vote then are not silent
 *
 * the port was out of reach and is back      a new connection, at once
 * it can be reached, the voter is silent     it is more likely slow than disconnected, and would have to begin again:
 *                                            a new connection after ten seconds, and then after twice as long each time
 * </pre>
 *
 * <p>Pure; times are monotonic milliseconds. Owned by: leadership thread.
 */
final class LostConnections {
    static final long SILENT_MS = 3_000;
    static final long PATIENCE_MS = 10_000;

    private static final class Track {
        /** When the voter last sent a message, or last got a connection. */
        private long sinceMs;

        private long patienceMs = PATIENCE_MS;
        private boolean isTried;
        private boolean wasOutOfReach;

        private Track(long sinceMs) {
            this.sinceMs = sinceMs;
        }
    }

    private final Map<RaftPeerId, Track> silent = new HashMap<>();

    /**
     * The voters whose ports are to be tried; {@link #recordAttempt} is to be called for each.
     *
     * @param silencesMs of each other voter whose silence means something, how long it has lasted
     */
    List<RaftPeerId> observe(Map<RaftPeerId, Long> silencesMs, long nowMs) {
        silent.keySet().removeIf(voter -> silencesMs.getOrDefault(voter, 0L) < SILENT_MS);
        List<RaftPeerId> toTry = new ArrayList<>();
        silencesMs.forEach((voter, silenceMs) -> {
            if (silenceMs < SILENT_MS) {
                return;
            }
            Track track = silent.computeIfAbsent(voter, id -> new Track(nowMs - silenceMs));
            if (!track.isTried) {
                track.isTried = true;
                toTry.add(voter);
            }
        });
        return toTry;
    }

    /** Records the outcome of a probe; true where the voter is to get a new connection now. */
    boolean recordAttempt(RaftPeerId voter, boolean isReached, long nowMs) {
        Track track = silent.get(voter);
        if (track == null) {
            return false; // The voter has sent a message meanwhile.
        }
        track.isTried = false;
        if (!isReached) {
            track.wasOutOfReach = true;
            return false;
        }
        if (!track.wasOutOfReach) {
            if (nowMs - track.sinceMs < track.patienceMs) {
                return false;
            }
            track.patienceMs *= 2;
        }
        track.wasOutOfReach = false;
        track.sinceMs = nowMs;
        return true;
    }
}
