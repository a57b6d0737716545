package io.lograft.broker.group.classic;

import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupRecord.ClassicGeneration;
import io.lograft.broker.group.GroupReply.Joined;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.Join;
import io.lograft.broker.group.GroupRequest.Protocol;
import io.lograft.broker.group.JoinGroupValidator;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * Handles JoinGroup for a classic group: from a new member, a static member's replacement, or a member that rejoins.
 *
 * <p>Owned by: the event loop of the group's coordinator.
 */
final class JoinGroupHandler {
    private final ClassicMembers members;
    private final ClassicRebalanceCore rebalance;

    JoinGroupHandler(ClassicMembers members, ClassicRebalanceCore rebalance) {
        this.members = members;
        this.rebalance = rebalance;
    }

    void handle(long requestId, Join request, GroupContext context) {
        GroupMemberIdentity identity = request.identity();
        Optional<ClassicMember> known = identity.memberId().isEmpty()
                ? members.findStatic(identity.instanceId())
                : members.find(identity.memberId());
        Optional<Refused> refusal = JoinGroupValidator.refusal(request, context.settings())
                .or(() -> identity.memberId().isEmpty() ? Optional.empty() : refusal(identity))
                .or(() -> inconsistent(request, known))
                .or(() -> known.isPresent() ? Optional.empty() : full(request, context.settings()));
        if (refusal.isPresent()) {
            context.reply(requestId, refusal.get());
            return;
        }
        if (known.isEmpty()) {
            rebalance.setProtocolType(request.protocolType());
            ClassicMember member = newMember(request, context);
            members.add(member);
            await(requestId, member, context);
        } else if (identity.memberId().isEmpty()) {
            replace(requestId, request, known.get(), context);
        } else {
            joinAgain(requestId, request, known.get(), context);
        }
    }

    /**
     * Checks the ids. A join carries no generation, so it counts as newer than a member that is known only from the
     * log.
     */
    private Optional<Refused> refusal(GroupMemberIdentity identity) {
        return members.findStatic(identity.instanceId())
                        .filter(holder -> !holder.hasMadeContact())
                        .isPresent()
                ? members.refusalOfNewer(identity.memberId(), identity.instanceId())
                : members.refusal(identity.memberId(), identity.instanceId());
    }

    private ClassicMember newMember(Join request, GroupContext context) {
        GroupMemberIdentity given = request.identity();
        String id = request.promisedId().isEmpty() ? context.newMemberId(given.clientId()) : request.promisedId();
        GroupMemberIdentity identity =
                new GroupMemberIdentity(id, given.instanceId(), given.clientId(), given.clientHost());
        return new ClassicMember(
                identity,
                context.wallMs(),
                JoinGroupValidator.resolved(request.timeouts(), context.settings()),
                request.protocols());
    }

    private void await(long requestId, ClassicMember member, GroupContext context) {
        member.waitForJoin(requestId, context);
        rebalance.memberJoined(context);
    }

    private void joinAgain(long requestId, Join request, ClassicMember member, GroupContext context) {
        boolean keepsGeneration = mayKeepGeneration(member, request)
                // The leader joins again when it wants to reassign: it alone watches the topics.
                && (rebalance.state() == ClassicGroupState.COMPLETING || !members.leads(member));
        rebalance.setProtocolType(request.protocolType());
        member.updateProtocols(
                JoinGroupValidator.resolved(request.timeouts(), context.settings()), request.protocols());
        if (!keepsGeneration) {
            await(requestId, member, context);
            return;
        }
        member.giveUpWaiting(context);
        member.joinedGeneration();
        member.recordContact(context.nowMs());
        if (rebalance.state() == ClassicGroupState.COMPLETING) {
            member.expectSync();
        }
        context.reply(requestId, rebalance.joined(member));
    }

    private boolean mayKeepGeneration(ClassicMember member, Join request) {
        return rebalance.state() != ClassicGroupState.PREPARING
                && rebalance.fitsGeneration(member, request.protocolType(), request.protocols());
    }

    /**
     * A static member came back without its member id: another process under the same instance id. The former one is
     * fenced. If the new member offers the same, it takes over the assignment without a rebalance.
     */
    private void replace(long requestId, Join request, ClassicMember former, GroupContext context) {
        boolean takesOver = rebalance.state() == ClassicGroupState.STABLE
                && rebalance.canInheritAssignment(former, request.protocolType(), request.protocols());
        former.refuseWaiting(
                ErrorCode.FENCED_INSTANCE_ID,
                "instance id '" + former.identity().instanceId() + "' was taken over by a newer member",
                context);
        ClassicMember member = newMember(request, context);
        members.replace(former, member);
        rebalance.setProtocolType(request.protocolType());
        ClassicGeneration generation = rebalance.generation(members.assignments(), context);
        if (!takesOver || generation.sizeBytes() > context.settings().generationBytesMax()) {
            await(requestId, member, context);
            return;
        }
        member.recordContact(context.nowMs());
        // Written, so that another coordinator too knows the new member and not the former one.
        rebalance.assign(generation, context);
        Joined joined = rebalance.joined(member);
        context.reply(
                requestId,
                new Joined(
                        joined.generationId(),
                        joined.protocolName(),
                        joined.leaderId(),
                        joined.memberId(),
                        joined.members(),
                        members.leads(member)));
    }

    // ---- refusals

    private Optional<Refused> inconsistent(Join request, Optional<ClassicMember> joining) {
        List<ClassicMember> others = members.othersThan(joining);
        if (others.isEmpty()) {
            return Optional.empty();
        }
        if (!request.protocolType().equals(rebalance.protocolType())) {
            return Optional.of(new Refused(
                    ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                    "the members of group '" + request.groupId() + "' use the protocol type '"
                            + rebalance.protocolType() + "', not '" + request.protocolType() + "'"));
        }
        if (ClassicMembers.common(others, request.protocols()).isEmpty()) {
            return Optional.of(new Refused(
                    ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                    "none of the protocols "
                            + request.protocols().stream().map(Protocol::name).toList()
                            + " is known to all other members of group '" + request.groupId() + "'"));
        }
        return Optional.empty();
    }

    private Optional<Refused> full(Join request, GroupCoordinatorSettings settings) {
        return members.size() < settings.membersMax()
                ? Optional.empty()
                : Optional.of(Refused.groupFull(request.groupId(), settings.membersMax()));
    }
}
