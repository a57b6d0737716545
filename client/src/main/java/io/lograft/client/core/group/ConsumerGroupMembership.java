package io.lograft.client.core.group;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The SDK consumer's state machine for the group protocol in which the coordinator assigns partitions, as in KIP-848.
 * Each heartbeat carries the member's whole state, and the coordinator delays the response until something changes. The
 * member reports revoked partitions as owned until the application has stopped reading them, and keeps reading its
 * other partitions. The states are:
 *
 * <pre>
 * OUT       not subscribed, or failed
 * JOINING   no answer yet to a heartbeat with epoch 0
 * STABLE    reads the partitions of its latest assignment
 * REVOKING  the application has not released the revoked partitions yet
 * LEAVING   no answer yet to a heartbeat that leaves
 * STALE     out of the group because the application did not poll; joins when it does
 * </pre>
 *
 * <p>Owned by: client loop.
 */
public final class ConsumerGroupMembership extends GroupMemberLifecycle {
    /** Epoch of the heartbeat that joins. */
    public static final int JOIN = NO_EPOCH;
    /** Epoch of the heartbeat that leaves. */
    public static final int LEAVE = -1;
    /** Epoch of the heartbeat by which a static member leaves, with its partitions kept for a while. */
    public static final int LEAVE_FOR_A_WHILE = -2;

    private static final long INITIAL_INTERVAL_MS = 3_000;
    /** The minimum heartbeat interval if the coordinator responds at once although nothing has changed. */
    private static final long QUIET_MS = 200;

    private int epoch;
    private long incarnation;
    /** The partitions that the application reads, or has not given up completely. */
    private final Set<PartitionId> owned = new TreeSet<>();
    /** The owned partitions that the application was asked to give up. */
    private final Set<PartitionId> revoking = new TreeSet<>();

    private long answeredNumber;
    private long sentMs;
    private long intervalMs = INITIAL_INTERVAL_MS;

    /** Creates a member that has not joined. */
    public ConsumerGroupMembership(GroupMembershipConfig config) {
        super(config);
    }

    @Override
    public String memberId() {
        return config.memberId();
    }

    @Override
    public int memberEpoch() {
        return state == State.STABLE || state == State.REVOKING ? epoch : JOIN;
    }

    @Override
    void onProtocolEvent(GroupMemberEvent event, long nowMs, List<GroupMemberEffect> effects) {
        switch (event) {
            case GroupMemberEvent.HeartbeatAccepted answered -> onHeartbeatResponse(answered, nowMs, effects);
            case GroupMemberEvent.Refused refused -> onRefused(refused, nowMs, effects);
            case GroupMemberEvent.RevocationCompleted completed -> onRevocationCompleted(completed, nowMs);
            default -> {}
        }
    }

    @Override
    void onResubscribed(long nowMs, List<GroupMemberEffect> effects) {
        requests.sendNow(nowMs);
    }

    @Override
    void join(long nowMs) {
        state = State.JOINING;
        epoch = JOIN;
        incarnation++;
        answeredNumber = requests.newestNumber(); // Answers from the previous stay are out of date.
        requests.sendNow(nowMs);
    }

    @Override
    void leave(long nowMs, List<GroupMemberEffect> effects) {
        state = State.LEAVING;
        epoch = config.isStatic() ? LEAVE_FOR_A_WHILE : LEAVE;
        owned.clear();
        revoking.clear();
        requests.sendNow(nowMs);
    }

    private void onHeartbeatResponse(
            GroupMemberEvent.HeartbeatAccepted response, long nowMs, List<GroupMemberEffect> effects) {
        if (response.number() <= answeredNumber) {
            return;
        }
        if (state == State.LEAVING) {
            if (response.number() == requests.newestNumber()) {
                finishLeaving(nowMs, effects);
            }
        } else if (isMember()) {
            answeredNumber = response.number();
            if (requests.awaits(response.number())) {
                requests.stopWaiting();
            }
            requests.resetBackoff();
            intervalMs = Math.max(1, response.intervalMs());
            applyAssignment(response, nowMs, effects);
        }
    }

    /**
     * Applies the assignment of a response. It may belong to an older heartbeat, and then shows the coordinator's state
     * at that time.
     */
    private void applyAssignment(
            GroupMemberEvent.HeartbeatAccepted response, long nowMs, List<GroupMemberEffect> effects) {
        Set<PartitionId> added = new TreeSet<>(response.assignment());
        added.removeAll(owned);
        Set<PartitionId> revoked = new TreeSet<>(owned);
        revoked.removeAll(response.assignment());
        revoked.removeAll(revoking);
        boolean isNew = epoch != response.memberEpoch() || !added.isEmpty() || !revoked.isEmpty();
        boolean wasJoining = state == State.JOINING;
        epoch = response.memberEpoch();
        owned.addAll(added);
        revoking.addAll(revoked);
        state = revoking.isEmpty() ? State.STABLE : State.REVOKING;
        if (!revoked.isEmpty()) {
            effects.add(new GroupMemberEffect.Revoke(incarnation, revoked));
        }
        if (!added.isEmpty()) {
            effects.add(new GroupMemberEffect.Assign(incarnation, added));
        }
        if (state == State.REVOKING) {
            requests.sendAt(nowMs + intervalMs);
        } else {
            requests.sendAt(isNew || wasJoining ? nowMs : Math.max(nowMs, sentMs + Math.min(QUIET_MS, intervalMs)));
        }
    }

    private void onRevocationCompleted(GroupMemberEvent.RevocationCompleted completed, long nowMs) {
        if (completed.incarnation() != incarnation || !isMember()) {
            return;
        }
        owned.removeAll(completed.partitions());
        revoking.removeAll(completed.partitions());
        if (state == State.REVOKING && revoking.isEmpty()) {
            state = State.STABLE;
            requests.sendNow(nowMs);
        }
    }

    private void onRefused(GroupMemberEvent.Refused refused, long nowMs, List<GroupMemberEffect> effects) {
        if (!requests.awaits(refused.number())) {
            return;
        }
        requests.stopWaiting();
        Failure failure = refused.failure();
        if (state == State.LEAVING) {
            if (failure.code().isRetriable() && requests.mayRetryLeave()) {
                requests.backOff(nowMs);
            } else {
                finishLeaving(nowMs, effects);
            }
        } else if (isExpelled(failure.code())) {
            boolean isRepeated = state == State.JOINING;
            loseAll(effects);
            if (isRepeated) {
                requests.backOff(nowMs);
            } else {
                joinFromOutside(nowMs);
            }
        } else if (failure.code().isRetriable()) {
            requests.backOff(nowMs);
        } else {
            loseAll(effects);
            state = State.OUT;
            effects.add(new GroupMemberEffect.Fail(failure));
        }
    }

    private static boolean isExpelled(ErrorCode code) {
        return code == ErrorCode.UNKNOWN_MEMBER || code == ErrorCode.ILLEGAL_GENERATION;
    }

    @Override
    void loseAll(List<GroupMemberEffect> effects) {
        if (!owned.isEmpty()) {
            effects.add(new GroupMemberEffect.Lose(owned));
        }
        owned.clear();
        revoking.clear();
    }

    @Override
    GroupMemberEffect nextRequest(long number, long nowMs) {
        sentMs = nowMs;
        long waitMs = state == State.STABLE ? intervalMs : 0;
        return new GroupMemberEffect.Send(number, epoch, subscription, owned, waitMs);
    }
}
