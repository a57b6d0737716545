package io.lograft.broker.group.classic;

import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest.Leave;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.model.ErrorCode;
import java.util.Optional;

/**
 * Handles LeaveGroup for a classic group, including the removal of a static member by its instance id alone.
 *
 * <p>Owned by: the event loop of the group's coordinator partition.
 */
final class LeaveGroupHandler {
    private final ClassicMembers members;
    private final ClassicRebalanceCore rebalance;

    LeaveGroupHandler(ClassicMembers members, ClassicRebalanceCore rebalance) {
        this.members = members;
        this.rebalance = rebalance;
    }

    void handle(long requestId, Leave request, GroupContext context) {
        MemberRef named = request.member();
        Optional<ClassicMember> byInstance =
                named.memberId().isEmpty() ? members.findStatic(named.instanceId()) : Optional.empty();
        String memberId = byInstance.map(ClassicMember::id).orElse(named.memberId());
        Optional<GroupReply.Refused> refusal = members.refusal(memberId, named.instanceId());
        if (refusal.isPresent()) {
            context.reply(requestId, refusal.get());
            return;
        }
        ClassicMember member = members.find(memberId).orElseThrow();
        members.remove(member);
        member.refuseWaiting(ErrorCode.UNKNOWN_MEMBER, "member '" + memberId + "' has left the group", context);
        rebalance.membersRemoved(context);
        context.reply(requestId, GroupReply.Done.INSTANCE);
    }
}
