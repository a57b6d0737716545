package io.lograft.broker.replica;

import io.lograft.broker.invariant.Check;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * The leader's view of one follower in the current leader epoch: the follower's state, and what it has acknowledged.
 * {@link FollowerSendState} tracks what was sent to the follower, and {@link FollowerLagTracker} whether it keeps up. A
 * follower starts replication with a Follow request.
 *
 * <pre>
 * state         when                                                     then
 * DISCONNECTED  the leader accepts a Follow request                      TRUNCATING
 * TRUNCATING    the first acknowledgement arrives                        REPLICATING
 * any           the replication stream closes, or the follower           DISCONNECTED
 *               unfollows, is refused, registers again, or sends
 *               a newer Follow request
 * </pre>
 *
 * <p>Owned by: partition loop.
 */
final class FollowerProgress {
    static final long UNKNOWN = -1;

    private enum State {
        /** Nothing is sent. The last acknowledgement still counts, because the follower still has those records. */
        DISCONNECTED,
        /** Batches are sent, but the follower's offsets are unknown until it confirms that it has truncated its log. */
        TRUNCATING,
        /** Batches are sent, and the acknowledged offsets count for the high watermark. */
        REPLICATING
    }

    /** An accepted Follow request. Later messages carry its stream id and number, so stale ones can be ignored. */
    private record Session(long streamId, ReplicationStreamKind kind, long number) {
        static final Session NONE = new Session(UNKNOWN, ReplicationStreamKind.CATCH_UP, UNKNOWN);
    }

    /** The state of the follower's log, as it has acknowledged it. */
    private record Acknowledged(
            long logEndOffset, long flushedOffset, boolean osMode, long recordedLogStart, FollowerReadState readers) {
        static final Acknowledged NONE = new Acknowledged(UNKNOWN, UNKNOWN, false, UNKNOWN, FollowerReadState.REFUSED);
    }

    private final BrokerId id;
    private final FollowerSendState sendState = new FollowerSendState();
    private final FollowerLagTracker lag;
    private final CommitWaitTimer commitWait = new CommitWaitTimer();
    private State state = State.DISCONNECTED;
    private long brokerEpoch;
    private boolean isThrottled;

    /** The newest session, even if it has ended. Invariant: its number only rises within a broker epoch. */
    private Session session = Session.NONE;

    /** Invariants: {@code flushedOffset <= logEndOffset <= sentOffset}, and the log end never falls in a session. */
    private Acknowledged acknowledged = Acknowledged.NONE;

    private CompactionBounds compaction = CompactionBounds.NONE;

    FollowerProgress(BrokerId id, long brokerEpoch, long nowMs) {
        this.id = id;
        this.brokerEpoch = brokerEpoch;
        this.lag = new FollowerLagTracker(nowMs);
    }

    // ---- transitions

    /** Starts a session for an accepted Follow request. Sending continues at {@code startOffset}. */
    void follow(ReplicaEvent.FollowReceived request, long startOffset, CompactionBounds bounds) {
        check(state == State.DISCONNECTED, "the leader starts a second session");
        check(request.number() > session.number(), "the leader accepts a stale Follow request");
        state = State.TRUNCATING;
        session = new Session(request.streamId(), request.kind(), request.number());
        acknowledged = Acknowledged.NONE;
        compaction = bounds;
        sendState.restartAt(startOffset);
    }

    /** Returns whether an acknowledgement keeps the invariants. The leader must refuse the follower otherwise. */
    boolean isPlausible(ReplicaEvent.FollowerAcked ack) {
        return ack.logEndOffset() <= sentOffset()
                && ack.logEndOffset() >= acknowledged.logEndOffset()
                && ack.flushedOffset() <= ack.logEndOffset();
    }

    /** Records a {@linkplain #isPlausible plausible} acknowledgement of the current session. */
    void acknowledged(ReplicaEvent.FollowerAcked ack) {
        check(isFollowing(), "the leader counts an acknowledgement without a session");
        check(isPlausible(ack), "the leader counts an impossible acknowledgement");
        if (hasConsumers() && ack.readers() == FollowerReadState.REFUSED) {
            // Its read lease may have expired, and on an idle partition no other message would renew it.
            sendState.resendHighWatermark();
        }
        state = State.REPLICATING;
        acknowledged = new Acknowledged(
                ack.logEndOffset(), ack.flushedOffset(), ack.osMode(), ack.recordedLogStart(), ack.readers());
        sendState.acknowledged(ack.logEndOffset());
    }

    /** Ends the current session, if there is one. */
    void disconnect(long nowMs) {
        if (isFollowing()) {
            state = State.DISCONNECTED;
            lag.disconnected(nowMs);
        }
    }

    /** Ends the session with an error. The follower sends a new Follow request after a backoff. */
    void refuse(long nowMs, ErrorCode code, String message, List<ReplicaEffect> effects) {
        check(isFollowing(), "the leader refuses a follower that has no session");
        effects.add(new ReplicaEffect.RefuseFollow(id, streamId(), number(), code, message));
        disconnect(nowMs);
    }

    /** Discards all acknowledgements, because the follower's broker has registered again and may have lost records. */
    void reset(long newBrokerEpoch, long nowMs) {
        disconnect(nowMs);
        brokerEpoch = newBrokerEpoch;
        session = Session.NONE;
        acknowledged = Acknowledged.NONE;
    }

    /** Checks an invariant. The message gets this follower's state, which is printed only if the check fails. */
    private void check(boolean holds, String message) {
        if (!holds) {
            Check.that(false, message + ": " + this);
        }
    }

    /** Returns the state in one line, as in {@code follower 2 REPLICATING follow=1 stream=20 IN_SYNC flushed=4 …}. */
    @Override
    public String toString() {
        return "follower " + id + " " + state + " follow=" + number() + " stream=" + streamId() + " " + session.kind()
                + " flushed=" + flushedOffset() + " logEnd=" + logEndOffset() + " sent=" + sentOffset()
                + (isReadyToSend() ? "" : " paused") + (isThrottled ? " throttled" : "");
    }

    // ---- the session

    BrokerId id() {
        return id;
    }

    long brokerEpoch() {
        return brokerEpoch;
    }

    long streamId() {
        return session.streamId();
    }

    long number() {
        return session.number();
    }

    CompactionBounds compaction() {
        return compaction;
    }

    boolean isFollowing() {
        return state != State.DISCONNECTED;
    }

    boolean isFollowingOn(long stream, long followNumber) {
        return isFollowing() && streamId() == stream && number() == followNumber;
    }

    /** Returns whether the follower replicates on the stream for in-sync replicas, as it must to join the ISR. */
    boolean isFollowingInSync() {
        return state == State.REPLICATING && session.kind() == ReplicationStreamKind.IN_SYNC;
    }

    // ---- acknowledged offsets

    /** Returns the offset that counts for the high watermark (see {@link HighWatermark#position}), or UNKNOWN. */
    long position(boolean osTopic) {
        return HighWatermark.position(
                acknowledged.logEndOffset(), acknowledged.flushedOffset(), osTopic && acknowledged.osMode());
    }

    /** Returns the log start offset that the follower has stored durably, or {@link #UNKNOWN}. */
    long recordedLogStart() {
        return acknowledged.recordedLogStart();
    }

    long logEndOffset() {
        return acknowledged.logEndOffset();
    }

    long flushedOffset() {
        return acknowledged.flushedOffset();
    }

    boolean servesReaders() {
        return state == State.REPLICATING && acknowledged.readers() != FollowerReadState.REFUSED;
    }

    private boolean hasConsumers() {
        return acknowledged.readers() == FollowerReadState.PRESENT;
    }

    // ---- lag

    FollowerLagTracker lag() {
        return lag;
    }

    CommitWaitTimer commitWait() {
        return commitWait;
    }

    /** Returns when the follower must leave the ISR unless it catches up, or Long.MAX_VALUE while it is caught up. */
    long lagDeadlineMs(ReplicaSettings settings) {
        return isFollowing() ? lag.catchUpDeadlineMs(settings) : lag.reconnectDeadlineMs(settings);
    }

    // ---- sending

    FollowerSendState sendState() {
        return sendState;
    }

    void setThrottled(boolean throttled) {
        isThrottled = throttled;
    }

    /** Returns whether the leader limited the rate of its last message, so that a delay is not the follower's fault. */
    boolean isThrottled() {
        return isThrottled;
    }

    long sentOffset() {
        return sendState.sentOffset();
    }

    boolean isReadyToSend() {
        return isFollowing() && sendState.isReady();
    }

    /** Returns whether the high watermark or the log start offset must be sent now, even without a batch. */
    boolean needsOffsetUpdate(long highWatermark, long logStart, ReplicaSettings settings, long nowMs) {
        return !sendState.hasSentLogStart(logStart) || nowMs >= highWatermarkDueMs(highWatermark, settings);
    }

    /** Returns when the high watermark needs a message of its own, or Long.MAX_VALUE for never. */
    long highWatermarkDueMs(long highWatermark, ReplicaSettings settings) {
        return hasConsumers()
                ? sendState.eagerUpdateDueMs(highWatermark, settings)
                : sendState.lazyUpdateDueMs(highWatermark);
    }
}
