package io.lograft.broker.group;

/**
 * The ids and the host of a group member.
 *
 * @param instanceId empty for a dynamic member
 * @param clientId the client's name, for display
 * @param clientHost where it connects from
 */
public record GroupMemberIdentity(String memberId, String instanceId, String clientId, String clientHost) {
    public static final int CLIENT_ID_LENGTH_MAX = 249;

    /**
     * Returns as much of a client id as a group keeps. Kafka's clients derive theirs from the group id and the instance
     * id, so it can be longer than either.
     */
    public static String shortened(String clientId) {
        if (clientId.length() <= CLIENT_ID_LENGTH_MAX) {
            return clientId;
        }
        boolean splitsPair = Character.isLowSurrogate(clientId.charAt(CLIENT_ID_LENGTH_MAX));
        return clientId.substring(0, splitsPair ? CLIENT_ID_LENGTH_MAX - 1 : CLIENT_ID_LENGTH_MAX);
    }

    /** Returns true if the member is static: it has a group instance id, and may leave for a while and come back. */
    public boolean isStatic() {
        return !instanceId.isEmpty();
    }
}
