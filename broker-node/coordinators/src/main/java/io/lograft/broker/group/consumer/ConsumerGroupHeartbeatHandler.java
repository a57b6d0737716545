package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupErrorReason;
import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupRecord.ConsumerMemberState;
import io.lograft.broker.group.GroupRecord.CurrentAssignment;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Handles ConsumerGroupHeartbeat (KIP-848) in the group coordinator: a member joins, stays, leaves, or leaves
 * temporarily.
 */
final class ConsumerGroupHeartbeatHandler {
    /**
     * The delay before an identical heartbeat gets an identical response, which throttles a member that polls in a
     * loop.
     */
    static final long REPEATED_WAIT_MS = 100;

    private final String groupId;
    private final ConsumerGroupReconciler membership;

    ConsumerGroupHeartbeatHandler(String groupId, ConsumerGroupReconciler membership) {
        this.groupId = groupId;
        this.membership = membership;
    }

    void handle(long requestId, ConsumerHeartbeat sent, GroupContext context) {
        ConsumerHeartbeat request = membership
                .members()
                .find(sent.identity().memberId())
                .map(member -> ConsumerHeartbeatFieldFiller.complete(sent, member))
                .orElse(sent);
        Optional<Refused> refusal =
                ConsumerHeartbeatValidator.refusal(request, context.settings()).or(() -> memberRefusal(request));
        if (refusal.isPresent()) {
            context.reply(requestId, refusal.get());
            return;
        }
        switch (request.memberEpoch()) {
            case ConsumerHeartbeat.JOINING -> join(requestId, request, context);
            case ConsumerHeartbeat.LEAVING -> leave(requestId, member(request), context);
            case ConsumerHeartbeat.LEAVING_TEMPORARILY -> leaveTemporarily(requestId, member(request), context);
            default -> handleKnownMember(requestId, request, context);
        }
    }

    private ConsumerGroupMember member(ConsumerHeartbeat request) {
        return membership.members().find(request.identity().memberId()).orElseThrow();
    }

    private Optional<Refused> memberRefusal(ConsumerHeartbeat request) {
        GroupMemberIdentity identity = request.identity();
        Optional<ConsumerGroupMember> known = membership.members().find(identity.memberId());
        if (request.memberEpoch() != ConsumerHeartbeat.JOINING) {
            Optional<Refused> refusal = refusal(identity.memberId(), identity.instanceId());
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        if (known.filter(member -> member.state().isClassic()).isPresent()) {
            return Optional.of(new Refused(
                    ErrorCode.INVALID_REQUEST, "member '" + identity.memberId() + "' uses the classic protocol"));
        }
        return known.filter(member -> !member.state().identity().instanceId().equals(identity.instanceId()))
                .map(member -> new Refused(
                        ErrorCode.INVALID_REQUEST,
                        "member '" + identity.memberId() + "' has the instance id '"
                                + member.state().identity().instanceId() + "', not '" + identity.instanceId() + "'"));
    }

    /** Returns an error unless these ids identify a current member. */
    Optional<Refused> refusal(String memberId, String instanceId) {
        Optional<ConsumerGroupMember> instanceOwner =
                instanceId.isEmpty() ? Optional.empty() : membership.members().withInstance(instanceId);
        if (instanceOwner.isPresent() && !instanceOwner.get().id().equals(memberId)) {
            return Optional.of(fenced(memberId, instanceId, instanceOwner.get()));
        }
        return membership.members().find(memberId).isPresent()
                ? Optional.empty()
                : Optional.of(new Refused(
                        ErrorCode.UNKNOWN_MEMBER, "group '" + groupId + "' has no member '" + memberId + "'"));
    }

    static Refused fenced(String memberId, String instanceId, ConsumerGroupMember instanceOwner) {
        return new Refused(
                ErrorCode.FENCED_INSTANCE_ID,
                "instance id '" + instanceId + "' belongs to member '" + instanceOwner.id() + "', not to '" + memberId
                        + "'");
    }

    private void join(long requestId, ConsumerHeartbeat request, GroupContext context) {
        String id = request.identity().memberId();
        Optional<ConsumerGroupMember> known = membership.members().find(id);
        Optional<ConsumerGroupMember> sameInstance =
                membership.members().withInstance(request.identity().instanceId());
        Optional<ConsumerGroupMember> other =
                sameInstance.filter(member -> !member.id().equals(id));
        if (other.isPresent()) {
            Optional<Refused> refusal = known.isPresent()
                    ? Optional.of(fenced(id, request.identity().instanceId(), other.get())
                            .because(GroupErrorReason.INSTANCE_ID_IN_USE))
                    : refusalToReplace(other.get(), request, context);
            if (refusal.isPresent()) {
                context.reply(requestId, refusal.get());
                return;
            }
        }
        int membersMax = context.settings().membersMax();
        if (known.isEmpty() && other.isEmpty() && membership.members().count() >= membersMax) {
            context.reply(requestId, Refused.groupFull(groupId, membersMax));
            return;
        }
        if (other.isPresent()) {
            replace(other.get(), request, context);
        } else if (known.isPresent()) {
            Optional<LongPollGroupHeartbeat> earlier = known.get().session().endWait();
            membership.join(declaredState(request, known.get().state(), context), context);
            earlier.ifPresent(wait -> context.reply(wait.requestId(), membership.heartbeatReply(known.get())));
        } else {
            membership.join(declaredState(request, context), context);
        }
        member(request).recordHeartbeat(request);
        renewSession(member(request), context);
        context.reply(requestId, membership.heartbeatReply(member(request)));
    }

    private void replace(ConsumerGroupMember former, ConsumerHeartbeat request, GroupContext context) {
        Optional<LongPollGroupHeartbeat> waiting = former.session().endWait();
        membership.replaceStaticMember(former, declaredState(request, former.state(), context), context);
        waiting.ifPresent(wait -> context.reply(
                wait.requestId(), fenced(former.id(), request.identity().instanceId(), member(request))));
    }

    /**
     * Returns why a static member may not be replaced now. It is replaced at once if it left temporarily, lost its
     * connection, or uses the classic protocol. Otherwise it is probed by completing its pending heartbeat, if any. The
     * successor retries until the member has sent a heartbeat, or has been silent for longer than a live member would
     * be.
     */
    private Optional<Refused> refusalToReplace(
            ConsumerGroupMember member, ConsumerHeartbeat successor, GroupContext context) {
        CoordinatorMemberSession session = member.session();
        if (member.state().isAway()
                || member.state().isClassic()
                || session.isConnectionLost()
                || session.isSilent(context.nowMs())) {
            return Optional.empty();
        }
        boolean isAsked = session.waiting().isPresent();
        long answerMs = isAsked ? 0 : ConsumerGroupReconciler.longestWaitMs(member);
        String id = successor.identity().memberId();
        if (session.isChallenged(id, context.nowMs() + answerMs + ConsumerGroup.CONNECTION_GRACE_MS)) {
            return Optional.of(
                    fenced(id, successor.identity().instanceId(), member).because(GroupErrorReason.INSTANCE_ID_IN_USE));
        }
        membership.completeHeartbeat(member, context);
        Refused undecided = new Refused(
                ErrorCode.BUSY,
                "instance id '" + successor.identity().instanceId() + "' belongs to member '" + member.id()
                        + "', which may still be alive: try again");
        // Kafka's clients expect a final answer at once if the member has not missed a heartbeat.
        boolean isPunctual = session.hasHeartbeatSince(context.nowMs()
                - ConsumerGroupReconciler.heartbeatIntervalMs(member)
                - ConsumerGroup.CONNECTION_GRACE_MS);
        return Optional.of(isPunctual ? undecided.because(GroupErrorReason.INSTANCE_ID_IN_USE) : undecided);
    }

    private static ConsumerMemberState declaredState(ConsumerHeartbeat request, GroupContext context) {
        return new ConsumerMemberState(
                request.identity(),
                timeouts(request.timeouts(), context.settings()),
                request.subscription(),
                ConsumerHeartbeat.JOINING,
                context.wallMs(),
                CurrentAssignment.NONE,
                false,
                List.of());
    }

    /** Builds the member's state from the request, keeping its earlier assignment and epoch. */
    private static ConsumerMemberState declaredState(
            ConsumerHeartbeat request, ConsumerMemberState before, GroupContext context) {
        return new ConsumerMemberState(
                request.identity(),
                timeouts(request.timeouts(), context.settings()),
                request.subscription(),
                before.memberEpoch(),
                context.wallMs(),
                before.holdings(),
                false,
                List.of());
    }

    private static GroupMemberTimeouts timeouts(GroupMemberTimeouts requested, GroupCoordinatorSettings settings) {
        return new GroupMemberTimeouts(
                requested.sessionMs() == 0 ? settings.sessionMsDefault() : requested.sessionMs(),
                requested.rebalanceMs() == 0 ? settings.rebalanceMsDefault() : requested.rebalanceMs());
    }

    private static void renewSession(ConsumerGroupMember member, GroupContext context) {
        member.session().restart(context.nowMs(), member.state().timeouts());
    }

    private void leave(long requestId, ConsumerGroupMember member, GroupContext context) {
        SortedMap<String, String> gone = new TreeMap<>();
        gone.put(member.id(), "member '" + member.id() + "' left group '" + groupId + "'");
        membership.remove(gone, context);
        context.reply(requestId, GroupReply.Done.INSTANCE);
    }

    /** The member reads nothing any more, so the partitions that it was to give up are free. */
    private void leaveTemporarily(long requestId, ConsumerGroupMember member, GroupContext context) {
        Optional<LongPollGroupHeartbeat> earlier = member.session().endWait();
        ConsumerMemberState state = member.state();
        membership.update(
                member,
                new ConsumerMemberState(
                        state.identity(),
                        state.timeouts(),
                        state.subscription(),
                        state.memberEpoch(),
                        state.joinedAtMs(),
                        state.holdings(),
                        true,
                        List.of()),
                context);
        renewSession(member, context);
        earlier.ifPresent(wait -> context.reply(wait.requestId(), membership.heartbeatReply(member)));
        context.reply(requestId, GroupReply.Done.INSTANCE);
    }

    private void handleKnownMember(long requestId, ConsumerHeartbeat request, GroupContext context) {
        ConsumerGroupMember member = member(request);
        Optional<Refused> refusal = epochRefusal(request, member);
        if (refusal.isPresent()) {
            context.reply(requestId, refusal.get());
            return;
        }
        Optional<LongPollGroupHeartbeat> earlier = member.session().endWait();
        member.recordHeartbeat(request);
        // A stale epoch means a lost response or a delayed request, so the response is only repeated.
        if (request.memberEpoch() == member.state().memberEpoch()) {
            membership.update(member, declaredState(request, member, context.settings()), context);
        }
        renewSession(member, context);
        earlier.ifPresent(wait -> context.reply(wait.requestId(), membership.heartbeatReply(member)));
        respond(requestId, request, member, context);
    }

    private static Optional<Refused> epochRefusal(ConsumerHeartbeat request, ConsumerGroupMember member) {
        int current = member.state().memberEpoch();
        if (member.state().isAway()) {
            return Optional.of(new Refused(
                    ErrorCode.ILLEGAL_GENERATION, "member '" + member.id() + "' left temporarily, and has to rejoin"));
        }
        if (request.memberEpoch() > current) {
            return Optional.of(new Refused(
                    ErrorCode.ILLEGAL_GENERATION,
                    "member '" + member.id() + "' has epoch " + current + ", not " + request.memberEpoch()));
        }
        if (request.memberEpoch() < current && !member.holdsAll(request.owned())) {
            return Optional.of(new Refused(
                    ErrorCode.ILLEGAL_GENERATION,
                    "member '" + member.id() + "' has epoch " + current + ", not " + request.memberEpoch()
                            + ", and reads partitions that it does not hold"));
        }
        return Optional.empty();
    }

    private static ConsumerMemberState declaredState(
            ConsumerHeartbeat request, ConsumerGroupMember member, GroupCoordinatorSettings settings) {
        ConsumerMemberState state = member.state();
        return new ConsumerMemberState(
                state.identity(),
                timeouts(request.timeouts(), settings),
                request.subscription(),
                state.memberEpoch(),
                state.joinedAtMs(),
                MemberReconciliationRules.releaseRevoked(state.holdings(), request.owned()),
                false,
                List.of());
    }

    private void respond(long requestId, ConsumerHeartbeat request, ConsumerGroupMember member, GroupContext context) {
        CoordinatorMemberSession session = member.session();
        LongPollGroupHeartbeat.Response response = LongPollGroupHeartbeat.Response.of(member);
        CoordinatorMemberSession.HeartbeatExchange exchange =
                new CoordinatorMemberSession.HeartbeatExchange(request.memberEpoch(), request.owned(), response);
        boolean hasChanged =
                !response.equals(new LongPollGroupHeartbeat.Response(request.memberEpoch(), request.owned()));
        long waitMs = Math.min(request.maxWaitMs(), ConsumerGroupReconciler.longestWaitMs(member));
        if (hasChanged) {
            waitMs = session.isRepeated(exchange) ? Math.min(waitMs, REPEATED_WAIT_MS) : 0;
        }
        session.recordExchange(exchange);
        if (waitMs <= 0) {
            context.reply(requestId, membership.heartbeatReply(member));
        } else {
            session.beginWait(new LongPollGroupHeartbeat(requestId, context.nowMs() + waitMs, response));
        }
    }
}
