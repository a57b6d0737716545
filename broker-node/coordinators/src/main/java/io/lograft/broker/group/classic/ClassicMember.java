package io.lograft.broker.group.classic;

import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest.Protocol;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * A member of a classic group, with its protocols, its assignment and its pending JoinGroup or SyncGroup request. At
 * most one request is pending, and a newer one replaces it. While a request is pending, the member counts as alive
 * without heartbeats. That cannot last forever, because the request completes when the rebalance's join or sync phase
 * ends.
 *
 * <p>Owned by: the event loop of the group's coordinator partition.
 */
final class ClassicMember {
    /** How long a member whose connection broke has to make contact. */
    static final long CONNECTION_GRACE_MS = 1_000;

    private static final int NONE_MISSED = Integer.MAX_VALUE;

    private final GroupMemberIdentity identity;
    private final long joinedAtMs;
    private GroupMemberTimeouts timeouts;
    private List<Protocol> protocols;
    private OpaqueBytes assignment = OpaqueBytes.EMPTY;
    private long sessionDueMs = Long.MAX_VALUE;
    private Wait wait = Wait.NONE;
    private long waitingRequestId;
    private boolean isSyncPending;
    private boolean hasJoined;
    private boolean hasMadeContact;
    private int firstMissedGeneration = NONE_MISSED;
    private int consumerEpoch;

    private enum Wait {
        NONE,
        JOIN,
        SYNC
    }

    ClassicMember(
            GroupMemberIdentity identity, long joinedAtMs, GroupMemberTimeouts timeouts, List<Protocol> protocols) {
        this.identity = identity;
        this.joinedAtMs = joinedAtMs;
        this.timeouts = timeouts;
        this.protocols = List.copyOf(protocols);
    }

    String id() {
        return identity.memberId();
    }

    GroupMemberIdentity identity() {
        return identity;
    }

    boolean isStatic() {
        return identity.isStatic();
    }

    long joinedAtMs() {
        return joinedAtMs;
    }

    GroupMemberTimeouts timeouts() {
        return timeouts;
    }

    /** Returns the member's protocols in order of preference. */
    List<Protocol> protocols() {
        return protocols;
    }

    /** The member's metadata for a protocol; empty where it does not know that one. */
    Optional<OpaqueBytes> metadata(String protocolName) {
        return metadata(protocols, protocolName);
    }

    static Optional<OpaqueBytes> metadata(List<Protocol> protocols, String protocolName) {
        return protocols.stream()
                .filter(protocol -> protocol.name().equals(protocolName))
                .map(Protocol::metadata)
                .findFirst();
    }

    /** A member may offer other protocols each time it joins. */
    void updateProtocols(GroupMemberTimeouts itsTimeouts, List<Protocol> itsProtocols) {
        timeouts = itsTimeouts;
        protocols = List.copyOf(itsProtocols);
    }

    OpaqueBytes assignment() {
        return assignment;
    }

    /** Sets the assignment. A member of a persisted generation has already received its join response. */
    void assign(OpaqueBytes assigned) {
        assignment = assigned;
        hasJoined = true;
    }

    /**
     * Sets the former member epoch that the member uses as its generation id until the next generation forms; 0 if it
     * uses the group's.
     */
    void keepConsumerEpoch(int epoch) {
        consumerEpoch = epoch;
    }

    boolean hasConsumerEpoch() {
        return consumerEpoch > 0;
    }

    /** Returns the generation id that the member must send while the group is in this generation. */
    int generationIn(int groupGeneration) {
        return hasConsumerEpoch() ? consumerEpoch : groupGeneration;
    }

    // ---- liveness

    void recordContact(long nowMs) {
        hasMadeContact = true;
        beginSession(nowMs);
    }

    /** Gives the member a whole session to make contact. */
    void beginSession(long nowMs) {
        sessionDueMs = nowMs + timeouts.sessionMs();
    }

    /** Returns false if the member was loaded from the log and has not contacted this coordinator. */
    boolean hasMadeContact() {
        return hasMadeContact;
    }

    /** When the member is taken for dead unless it makes contact; Long.MAX_VALUE while a request of it waits. */
    long sessionDueMs() {
        return wait == Wait.NONE ? sessionDueMs : Long.MAX_VALUE;
    }

    // ---- the waiting request

    boolean waitsForJoin() {
        return wait == Wait.JOIN;
    }

    boolean waitsForSync() {
        return wait == Wait.SYNC;
    }

    void waitForJoin(long requestId, GroupContext context) {
        startToWait(Wait.JOIN, requestId, context);
        isSyncPending = false;
    }

    void waitForSync(long requestId, GroupContext context) {
        startToWait(Wait.SYNC, requestId, context);
        isSyncPending = false;
    }

    private void startToWait(Wait next, long requestId, GroupContext context) {
        giveUpWaiting(context);
        hasMadeContact = true;
        wait = next;
        waitingRequestId = requestId;
    }

    /** Fails the pending request because the client has sent a newer one. Every request must get one response. */
    void giveUpWaiting(GroupContext context) {
        if (wait != Wait.NONE) {
            refuseWaiting(ErrorCode.REBALANCE_IN_PROGRESS, "a newer request of the member replaced it", context);
        }
    }

    boolean waitsWith(long requestId) {
        return wait != Wait.NONE && waitingRequestId == requestId;
    }

    /**
     * Fails the pending request because its connection closed. Shortens the session to a grace period, unless the
     * member is static.
     */
    void loseConnection(GroupContext context) {
        if (wait == Wait.SYNC) {
            isSyncPending = true;
        }
        refuseWaiting(ErrorCode.UNAVAILABLE, "the connection of the request is closed", context);
        if (!isStatic()) {
            sessionDueMs = Math.min(sessionDueMs, context.nowMs() + CONNECTION_GRACE_MS);
        }
    }

    /** Completes the pending request, and restarts the member's session. */
    void respond(GroupReply reply, GroupContext context) {
        wait = Wait.NONE;
        recordContact(context.nowMs());
        context.reply(waitingRequestId, reply);
    }

    /** Refuses the waiting request, if there is one. */
    void refuseWaiting(ErrorCode code, String message, GroupContext context) {
        if (wait != Wait.NONE) {
            respond(new GroupReply.Refused(code, message), context);
        }
    }

    /** Returns true between the member's join response and its SyncGroup request. */
    boolean isSyncPending() {
        return isSyncPending;
    }

    void expectSync() {
        isSyncPending = true;
        hasJoined = true;
    }

    /** Returns true if this member has been sent its member id. */
    boolean hasJoined() {
        return hasJoined;
    }

    /**
     * Returns true if this is a static member that was absent when the current generation formed, and has not joined
     * since.
     */
    boolean hasMissedJoin() {
        return firstMissedGeneration != NONE_MISSED;
    }

    /** Returns true if this member has been absent since the given generation formed, or longer. */
    boolean hasMissed(int generation) {
        return hasMissedJoin() && generation >= firstMissedGeneration;
    }

    void missedJoin(int generation) {
        consumerEpoch = 0;
        firstMissedGeneration = Math.min(firstMissedGeneration, generation);
    }

    void joinedGeneration() {
        consumerEpoch = 0;
        firstMissedGeneration = NONE_MISSED;
    }

    void markSynced() {
        isSyncPending = false;
    }
}
