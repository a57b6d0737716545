package io.lograft.broker.group.classic;

import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupRecord.ClassicGeneration;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupReply.Synced;
import io.lograft.broker.group.GroupRequest.Assignment;
import io.lograft.broker.group.GroupRequest.Sync;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.model.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Handles SyncGroup for a classic group. The group leader's request carries all assignments, so the other members'
 * requests wait until the leader's has arrived.
 *
 * <p>Owned by: the event loop of the group's coordinator.
 */
final class SyncGroupHandler {
    private final ClassicMembers members;
    private final ClassicRebalanceCore rebalance;
    private final GenerationCheck generationCheck;

    SyncGroupHandler(ClassicMembers members, ClassicRebalanceCore rebalance, GenerationCheck generationCheck) {
        this.members = members;
        this.rebalance = rebalance;
        this.generationCheck = generationCheck;
    }

    void handle(long requestId, Sync request, GroupContext context) {
        Optional<Refused> refusal = generationCheck.refusal(request.member());
        if (refusal.isPresent()) {
            context.reply(requestId, refusal.get());
            return;
        }
        ClassicMember member = members.find(request.member().memberId()).orElseThrow();
        member.recordContact(context.nowMs());
        switch (rebalance.state()) {
            case EMPTY, PREPARING -> context.reply(requestId, generationCheck.preparingRebalanceError());
            case COMPLETING -> {
                if (members.leads(member)) {
                    assign(requestId, request, member, context);
                } else {
                    member.waitForSync(requestId, context);
                }
            }
            case STABLE -> {
                member.markSynced();
                context.reply(requestId, new Synced(member.assignment()));
            }
        }
    }

    private void assign(long requestId, Sync request, ClassicMember leader, GroupContext context) {
        Map<String, OpaqueBytes> assignments = new HashMap<>();
        for (Assignment assignment : request.assignments()) {
            String memberId = assignment.memberId();
            if (members.find(memberId).isEmpty() || assignments.put(memberId, assignment.assignment()) != null) {
                context.refuse(
                        requestId,
                        ErrorCode.INVALID_REQUEST,
                        "the leader's assignments name '" + memberId + "', which is not a member of generation "
                                + rebalance.generationId() + ", or name it twice");
                return;
            }
        }
        ClassicGeneration generation = rebalance.generation(assignments, context);
        long bytes = generation.sizeBytes();
        int bytesMax = context.settings().generationBytesMax();
        if (bytes > bytesMax) {
            context.refuse(
                    requestId,
                    ErrorCode.RECORD_TOO_LARGE,
                    "subscriptions and assignments of the " + members.size() + " members have " + bytes
                            + " bytes, at most " + bytesMax + " are allowed (message.max.bytes)");
            return;
        }
        leader.waitForSync(requestId, context);
        rebalance.assign(generation, context);
    }
}
