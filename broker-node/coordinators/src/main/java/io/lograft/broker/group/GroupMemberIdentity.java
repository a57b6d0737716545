package io.lograft.broker.group;

/**
 * The ids and the host of a group member.
 *
 * @param instanceId empty for a dynamic member
 * @param clientId the client's name, for display
 * @param clientHost where it connects from
 */
public record GroupMemberIdentity(String memberId, String instanceId, String clientId, String clientHost) {
    /** Returns true if the member is static: it has a group instance id, and may leave for a while and come back. */
    public boolean isStatic() {
        return !instanceId.isEmpty();
    }
}
