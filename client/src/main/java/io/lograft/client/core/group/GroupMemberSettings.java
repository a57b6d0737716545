package io.lograft.client.core.group;

import io.lograft.client.assign.Assignor;
import java.util.List;

/**
 * The group settings of an SDK consumer: its ids, assignors and timeouts.
 *
 * @param groupId the id of the consumer group
 * @param instanceId the id of a static member; empty for a dynamic member
 * @param clientId a human-readable name of the client
 * @param assignor the server-side assignor; empty to let the broker choose
 * @param assignors the client-side assignors for the classic protocol; empty if the coordinator assigns
 * @param sessionTimeoutMs the session timeout; 0 for the broker's default
 * @param rebalanceTimeoutMs the rebalance timeout; 0 for the maximum poll interval, because a member gives partitions
 *     up only when it polls
 * @param maxPollIntervalMs the member leaves the group if its application does not poll for this long
 */
public record GroupMemberSettings(
        String groupId,
        String instanceId,
        String clientId,
        String assignor,
        List<Assignor> assignors,
        int sessionTimeoutMs,
        int rebalanceTimeoutMs,
        long maxPollIntervalMs) {
    private static final int SESSION_MS_DEFAULT = 10_000;
    private static final long HEARTBEAT_MS_MAX = 1_000;

    public GroupMemberSettings {
        assignors = List.copyOf(assignors);
        if (rebalanceTimeoutMs == 0) {
            rebalanceTimeoutMs = (int) Math.min(maxPollIntervalMs, Integer.MAX_VALUE);
        }
    }

    /** Returns true if the consumer uses the classic group protocol, in which a member computes the assignment. */
    public boolean isClassic() {
        return !assignors.isEmpty();
    }

    /** The session timeout that a classic member joins with. */
    public int classicSessionMs() {
        return sessionTimeoutMs == 0 ? SESSION_MS_DEFAULT : sessionTimeoutMs;
    }

    /** Creates the state machine for the member's protocol. {@code memberId} must be unique. */
    public GroupMemberCore newMembership(String memberId) {
        GroupMembershipConfig config = new GroupMembershipConfig(memberId, instanceId, maxPollIntervalMs);
        return isClassic()
                ? new ClassicMembership(config, assignors, classicHeartbeatMs())
                : new ConsumerGroupMembership(config);
    }

    /** A rebalance waits for the heartbeats of all members, so these come more often than the session needs. */
    private long classicHeartbeatMs() {
        return Math.clamp(classicSessionMs() / 3, 1, HEARTBEAT_MS_MAX);
    }
}
