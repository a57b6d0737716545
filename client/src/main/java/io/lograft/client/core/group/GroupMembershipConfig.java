package io.lograft.client.core.group;

/**
 * The member identity and the poll limit that a consumer's {@link GroupMemberStateMachine} needs.
 *
 * @param memberId random, never used by another member
 * @param instanceId empty: a dynamic member; otherwise its partitions are kept for it while it is away for a short time
 * @param maxPollIntervalMs a member whose application does not poll for this long leaves the group
 */
public record GroupMembershipConfig(String memberId, String instanceId, long maxPollIntervalMs) {
    public boolean isStatic() {
        return !instanceId.isEmpty();
    }
}
