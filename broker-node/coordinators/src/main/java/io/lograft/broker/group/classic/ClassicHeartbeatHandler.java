package io.lograft.broker.group.classic;

import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest.Heartbeat;
import java.util.Optional;

/**
 * Handles the classic protocol's Heartbeat request, whose response also signals that the member must rejoin.
 *
 * <p>Owned by: the event loop of the group's coordinator.
 */
final class ClassicHeartbeatHandler {
    private final ClassicMembers members;
    private final ClassicRebalanceCore rebalance;
    private final GenerationCheck generationCheck;

    ClassicHeartbeatHandler(ClassicMembers members, ClassicRebalanceCore rebalance, GenerationCheck generationCheck) {
        this.members = members;
        this.rebalance = rebalance;
        this.generationCheck = generationCheck;
    }

    void handle(long requestId, Heartbeat request, GroupContext context) {
        Optional<GroupReply.Refused> refusal = generationCheck.refusal(request.member());
        if (refusal.isPresent()) {
            context.reply(requestId, refusal.get());
            return;
        }
        members.find(request.member().memberId()).orElseThrow().recordContact(context.nowMs());
        boolean isEnding = rebalance.state() == ClassicGroupState.PREPARING;
        context.reply(requestId, isEnding ? generationCheck.preparingRebalanceError() : GroupReply.Done.INSTANCE);
    }
}
