package io.lograft.broker.group.classic;

import io.lograft.broker.group.Bytes;
import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest.Protocol;
import io.lograft.broker.group.MemberIdentity;
import io.lograft.broker.group.Timeouts;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * A member with its protocols, its assignment and its waiting request. At most one request waits at a time; a newer one
 * takes the place of an older one, whose client has given it up. While one waits, the member cannot be expected to send
 * heartbeats, and counts as alive; every wait ends with the state that it belongs to, so this too is bounded.
 *
 * <p>Owned by: the shard's loop.
 */
final class ClassicMember {
    /** How long a member whose connection broke has to make contact. */
    static final long CONNECTION_GRACE_MS = 1_000;

    private static final int NONE_MISSED = Integer.MAX_VALUE;

    private final MemberIdentity identity;
    private final long joinedAtMs;
    private Timeouts timeouts;
    private List<Protocol> protocols;
    private Bytes assignment = Bytes.EMPTY;
    private long sessionDueMs = Long.MAX_VALUE;
    private Wait wait = Wait.NONE;
    private long waitingRequestId;
    private boolean owesSync;
    private boolean hasJoined;
    private boolean hasMadeContact;
    private int firstMissedGeneration = NONE_MISSED;
    private int consumerEpoch;

    private enum Wait {
        NONE,
        JOIN,
        SYNC
    }

    ClassicMember(MemberIdentity identity, long joinedAtMs, Timeouts timeouts, List<Protocol> protocols) {
        this.identity = identity;
        this.joinedAtMs = joinedAtMs;
        this.timeouts = timeouts;
        this.protocols = List.copyOf(protocols);
    }

    String id() {
        return identity.memberId();
    }

    MemberIdentity identity() {
        return identity;
    }

    boolean isStatic() {
        return identity.isStatic();
    }

    long joinedAtMs() {
        return joinedAtMs;
    }

    Timeouts timeouts() {
        return timeouts;
    }

    /** In the order of its preference. */
    List<Protocol> protocols() {
        return protocols;
    }

    /** The member's metadata for a protocol; empty where it does not know that one. */
    Optional<Bytes> metadata(String protocolName) {
        return metadata(protocols, protocolName);
    }

    static Optional<Bytes> metadata(List<Protocol> protocols, String protocolName) {
        return protocols.stream()
                .filter(protocol -> protocol.name().equals(protocolName))
                .map(Protocol::metadata)
                .findFirst();
    }

    /** A member may offer other protocols each time it joins. */
    void offers(Timeouts itsTimeouts, List<Protocol> itsProtocols) {
        timeouts = itsTimeouts;
        protocols = List.copyOf(itsProtocols);
    }

    Bytes assignment() {
        return assignment;
    }

    /** A member of a written generation has had the answer to its join. */
    void assign(Bytes assigned) {
        assignment = assigned;
        hasJoined = true;
    }

    /** The member knows this number as its generation, until the next one forms; 0 if it knows the group's. */
    void keepConsumerEpoch(int epoch) {
        consumerEpoch = epoch;
    }

    boolean hasConsumerEpoch() {
        return consumerEpoch > 0;
    }

    /** The generation that the member is to name, while the group is in this one. */
    int generationIn(int groupGeneration) {
        return hasConsumerEpoch() ? consumerEpoch : groupGeneration;
    }

    // ---- whether it lives

    void recordContact(long nowMs) {
        hasMadeContact = true;
        beginSession(nowMs);
    }

    /** Gives the member a whole session to make contact. */
    void beginSession(long nowMs) {
        sessionDueMs = nowMs + timeouts.sessionMs();
    }

    /** False for a member that this coordinator has only read of. */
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
        owesSync = false;
    }

    void waitForSync(long requestId, GroupContext context) {
        startToWait(Wait.SYNC, requestId, context);
        owesSync = false;
    }

    private void startToWait(Wait next, long requestId, GroupContext context) {
        giveUpWaiting(context);
        hasMadeContact = true;
        wait = next;
        waitingRequestId = requestId;
    }

    /** Its client has sent a newer request; the older one is answered, so that each gets one answer. */
    void giveUpWaiting(GroupContext context) {
        if (wait != Wait.NONE) {
            refuseWaiting(ErrorCode.REBALANCE_IN_PROGRESS, "a newer request of the member replaced it", context);
        }
    }

    boolean waitsWith(long requestId) {
        return wait != Wait.NONE && waitingRequestId == requestId;
    }

    /**
     * As {@link #giveUpWaiting}, and leaves the member little time to make contact, unless it is a static one, which
     * may be away.
     */
    void loseConnection(GroupContext context) {
        if (wait == Wait.SYNC) {
            owesSync = true;
        }
        refuseWaiting(ErrorCode.UNAVAILABLE, "the connection of the request is closed", context);
        if (!isStatic()) {
            sessionDueMs = Math.min(sessionDueMs, context.nowMs() + CONNECTION_GRACE_MS);
        }
    }

    /** Ends the wait with this answer, and gives the member a whole session. */
    void answer(GroupReply reply, GroupContext context) {
        wait = Wait.NONE;
        recordContact(context.nowMs());
        context.reply(waitingRequestId, reply);
    }

    /** Refuses the waiting request, if there is one. */
    void refuseWaiting(ErrorCode code, String message, GroupContext context) {
        if (wait != Wait.NONE) {
            answer(new GroupReply.Refused(code, message), context);
        }
    }

    /** True from the answer to its join until it asks for its assignment. */
    boolean owesSync() {
        return owesSync;
    }

    void expectSync() {
        owesSync = true;
        hasJoined = true;
    }

    /** True once it was told its member id. */
    boolean hasJoined() {
        return hasJoined;
    }

    /** True for a static member that was away when the present generation formed, and has not joined it since. */
    boolean hasMissedJoin() {
        return firstMissedGeneration != NONE_MISSED;
    }

    /** True where this member has been away since that generation formed, or longer. */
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

    void hasSynced() {
        owesSync = false;
    }
}
