package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.model.PartitionId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The group coordinator's in-memory state for one member of a KIP-848 consumer group: when the session expires, by when
 * the member must give up revoked partitions, and the heartbeat that awaits a response. This state is lost when another
 * broker becomes the coordinator.
 */
final class CoordinatorMemberSession {
    private static final int CHALLENGERS_MAX = 100;

    private final SortedMap<PartitionId, Long> revocationDeadlinesMs = new TreeMap<>();
    private final ClassicMemberDeadlines classic = new ClassicMemberDeadlines();
    private long endsAtMs = Long.MAX_VALUE;
    private boolean isConnectionLost;
    private long heartbeatCount;
    private long lastHeartbeatMs = Long.MIN_VALUE;
    /** Members that want the instance id of this one, with its count of heartbeats when they came. */
    private final Map<String, Long> challengers = new LinkedHashMap<>();
    /** When the member may be replaced unless it sends a heartbeat; Long.MAX_VALUE while it has no challenger. */
    private long silentFromMs = Long.MAX_VALUE;

    private Optional<LongPollGroupHeartbeat> wait = Optional.empty();
    private Optional<HeartbeatExchange> lastExchange = Optional.empty();

    /** A heartbeat and its response, kept to detect an identical repeat. */
    record HeartbeatExchange(int epoch, Set<PartitionId> owned, LongPollGroupHeartbeat.Response response) {}

    ClassicMemberDeadlines classic() {
        return classic;
    }

    /** Restarts the session timeout after a heartbeat. */
    void restart(long nowMs, GroupMemberTimeouts timeouts) {
        isConnectionLost = false;
        silentFromMs = Long.MAX_VALUE;
        heartbeatCount++;
        lastHeartbeatMs = nowMs;
        endsAtMs = nowMs + timeouts.sessionMs();
    }

    /** The connection of the member's last heartbeat broke. */
    void connectionLost() {
        isConnectionLost = true;
    }

    boolean hasHeartbeatSince(long timeMs) {
        return lastHeartbeatMs >= timeMs;
    }

    boolean isConnectionLost() {
        return isConnectionLost;
    }

    /**
     * Records that another member claims this instance id. This member must prove by {@code untilMs} that it is alive.
     *
     * @return true if this member has sent a heartbeat since the challenger's first attempt, so that both are alive
     */
    boolean isChallenged(String challengerId, long untilMs) {
        Long before = challengers.get(challengerId);
        if (before != null) {
            return heartbeatCount > before;
        }
        if (challengers.size() == CHALLENGERS_MAX) {
            challengers.remove(challengers.keySet().iterator().next());
        }
        challengers.put(challengerId, heartbeatCount);
        silentFromMs = Math.min(silentFromMs, untilMs);
        return false;
    }

    /** Returns true if the member was given a deadline to show that it is alive, and has missed it. */
    boolean isSilent(long nowMs) {
        return silentFromMs <= nowMs;
    }

    /** Without a heartbeat the session ends by then at the latest. */
    void endBy(long timeMs) {
        endsAtMs = Math.min(endsAtMs, timeMs);
    }

    /** Sets the partitions that the member is to give up now; each has its own deadline. */
    void expectRevocation(Set<PartitionId> revoking, long byMs) {
        revocationDeadlinesMs.keySet().retainAll(revoking);
        revoking.forEach(partition -> revocationDeadlinesMs.putIfAbsent(partition, byMs));
    }

    boolean isExpired(long nowMs) {
        return endsAtMs <= nowMs;
    }

    /** A partition that should have been given up by now. */
    Optional<PartitionId> overdue(long nowMs) {
        return revocationDeadlinesMs.entrySet().stream()
                .filter(entry -> entry.getValue() <= nowMs)
                .map(entry -> entry.getKey())
                .findFirst();
    }

    Optional<LongPollGroupHeartbeat> waiting() {
        return wait;
    }

    void beginWait(LongPollGroupHeartbeat begun) {
        wait = Optional.of(begun);
    }

    /** Removes and returns the pending heartbeat. The caller must respond to it. */
    Optional<LongPollGroupHeartbeat> endWait() {
        Optional<LongPollGroupHeartbeat> ended = wait;
        wait = Optional.empty();
        return ended;
    }

    /** Returns true if this exchange equals the previous one. */
    boolean isRepeated(HeartbeatExchange exchange) {
        return lastExchange.filter(exchange::equals).isPresent();
    }

    void recordExchange(HeartbeatExchange exchange) {
        lastExchange = Optional.of(exchange);
    }

    long nextDeadlineMs() {
        long dueMs = Math.min(
                Math.min(endsAtMs, classic.dueMs()),
                wait.map(LongPollGroupHeartbeat::endsAtMs).orElse(Long.MAX_VALUE));
        return revocationDeadlinesMs.isEmpty()
                ? dueMs
                : Math.min(dueMs, Collections.min(revocationDeadlinesMs.values()));
    }
}
