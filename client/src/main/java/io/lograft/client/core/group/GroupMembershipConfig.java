package io.lograft.client.core.group;

/**
 * The settings that the SDK consumer's {@link GroupMemberCore} needs to take part in a group: the
 * member's ids and its maximum poll interval.
 *
 * @param memberId a random id that no other member ever uses
 * @param instanceId the id of a static member, which keeps its partitions during a short absence; empty for a dynamic
 *     member
 * @param maxPollIntervalMs a member whose application does not poll for this long leaves the group
 */
public record GroupMembershipConfig(String memberId, String instanceId, long maxPollIntervalMs) {
    public boolean isStatic() {
        return !instanceId.isEmpty();
    }
}
