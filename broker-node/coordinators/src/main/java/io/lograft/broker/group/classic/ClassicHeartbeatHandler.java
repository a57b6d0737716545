package io.lograft.broker.group.classic;

import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest.Heartbeat;
import java.util.Optional;

/**
 * Handles the classic protocol's Heartbeat request, whose response also signals that the member must rejoin.
 *
 * <p>Owned by: the shard's loop.
 */
final class ClassicHeartbeatHandler {
    private final ClassicMembers members;
    private final Rebalance rebalance;
    private final GenerationCheck generationCheck;

    ClassicHeartbeatHandler(ClassicMembers members, Rebalance rebalance, GenerationCheck generationCheck) {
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
        boolean isEnding = rebalance.state() == ClassicState.PREPARING;
        context.reply(requestId, isEnding ? generationCheck.isEnding() : GroupReply.Done.INSTANCE);
    }
}
