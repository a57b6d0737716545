package io.lograft.client.core.group;

import java.util.List;

/**
 * The part of a consumer's membership state machine that both group protocols share: when to join and when to leave.
 * The subclasses build the requests, handle the responses, and document the states. Owned by: client loop.
 */
abstract class GroupMemberLifecycle implements GroupMemberCore {
    enum State {
        OUT,
        JOINING,
        SYNCING,
        STABLE,
        REVOKING,
        LEAVING,
        STALE
    }

    final GroupMembershipConfig config;
    final GroupRequestScheduler requests = new GroupRequestScheduler();
    State state = State.OUT;
    TopicSubscription subscription;

    private final PollDeadline pollDeadline;
    private State afterLeaving = State.OUT;

    GroupMemberLifecycle(GroupMembershipConfig config) {
        this.config = config;
        this.pollDeadline = new PollDeadline(config.maxPollIntervalMs());
    }

    /** Handles the events whose meaning depends on the protocol. */
    abstract void onProtocolEvent(GroupMemberEvent event, long nowMs, List<GroupMemberEffect> effects);

    /** The subscription has changed while the member is in the group. */
    abstract void onResubscribed(long nowMs, List<GroupMemberEffect> effects);

    /** Goes to {@code JOINING}. */
    abstract void join(long nowMs);

    /** Goes to {@code LEAVING}; {@link #finishLeaving} has to follow, at once or with the coordinator's answer. */
    abstract void leave(long nowMs, List<GroupMemberEffect> effects);

    /** Drops all partitions without a commit. */
    abstract void loseAll(List<GroupMemberEffect> effects);

    /** The request that the present state calls for. */
    abstract GroupMemberEffect nextRequest(long number, long nowMs);

    @Override
    public boolean isStale() {
        return state == State.STALE || (state == State.LEAVING && afterLeaving == State.STALE);
    }

    @Override
    public long dueMs(long nowMs) {
        return isMember() ? Math.min(sendDueMs(), pollDeadline.endMs(nowMs)) : sendDueMs();
    }

    @Override
    public void on(GroupMemberEvent event, long nowMs, List<GroupMemberEffect> effects) {
        switch (event) {
            case GroupMemberEvent.Subscribed subscribed -> onSubscribed(subscribed.subscription(), nowMs, effects);
            case GroupMemberEvent.Unsubscribed _ -> onUnsubscribed(nowMs, effects);
            case GroupMemberEvent.PollsAgain _ -> onPollsAgain(nowMs);
            case GroupMemberEvent.Tick tick -> onTick(tick, nowMs, effects);
            default -> onProtocolEvent(event, nowMs, effects);
        }
        if (nowMs >= sendDueMs()) {
            effects.add(nextRequest(requests.begin(), nowMs));
        }
    }

    final boolean isMember() {
        return state != State.OUT && state != State.LEAVING && state != State.STALE;
    }

    private long sendDueMs() {
        return state == State.OUT || state == State.STALE ? Long.MAX_VALUE : requests.dueMs();
    }

    private void onSubscribed(TopicSubscription wanted, long nowMs, List<GroupMemberEffect> effects) {
        subscription = wanted;
        if (state == State.LEAVING) {
            afterLeaving = State.JOINING;
        } else if (isMember()) {
            onResubscribed(nowMs, effects);
        } else {
            joinFromOutside(nowMs);
        }
    }

    private void onUnsubscribed(long nowMs, List<GroupMemberEffect> effects) {
        if (isMember()) {
            beginLeaving(State.OUT, nowMs, effects);
        } else if (state == State.LEAVING) {
            afterLeaving = State.OUT;
        } else {
            state = State.OUT;
            effects.add(GroupMemberEffect.Left.INSTANCE);
        }
    }

    private void onPollsAgain(long nowMs) {
        if (state == State.STALE) {
            joinFromOutside(nowMs);
        } else if (isStale()) {
            afterLeaving = State.JOINING;
        }
    }

    private void onTick(GroupMemberEvent.Tick tick, long nowMs, List<GroupMemberEffect> effects) {
        pollDeadline.note(tick);
        if (pollDeadline.isOver(nowMs) && isMember()) {
            loseAll(effects);
            beginLeaving(State.STALE, nowMs, effects);
        }
    }

    final void joinFromOutside(long nowMs) {
        pollDeadline.reset();
        requests.resetBackoff();
        join(nowMs);
    }

    private void beginLeaving(State after, long nowMs, List<GroupMemberEffect> effects) {
        afterLeaving = after;
        requests.resetBackoff();
        leave(nowMs, effects);
    }

    final void finishLeaving(long nowMs, List<GroupMemberEffect> effects) {
        requests.stopWaiting();
        if (afterLeaving == State.JOINING) {
            joinFromOutside(nowMs);
            return;
        }
        state = afterLeaving;
        if (state == State.OUT) {
            effects.add(GroupMemberEffect.Left.INSTANCE);
        }
    }
}
