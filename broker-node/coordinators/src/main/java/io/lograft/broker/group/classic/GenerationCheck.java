package io.lograft.broker.group.classic;

import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.model.ErrorCode;
import java.util.Optional;

/**
 * Checks that a request comes from a member of a classic group's current generation.
 *
 * <p>Owned by: the event loop of the group coordinator's partition.
 */
final class GenerationCheck {
    private final String groupId;
    private final ClassicMembers members;
    private final ClassicRebalanceCore rebalance;

    GenerationCheck(String groupId, ClassicMembers members, ClassicRebalanceCore rebalance) {
        this.groupId = groupId;
        this.members = members;
        this.rebalance = rebalance;
    }

    /** Returns an error unless the member belongs to the current generation. */
    Optional<Refused> refusal(MemberRef member) {
        Optional<Refused> refusal = mayBeNewer(member)
                ? members.refusalOfNewer(member.memberId(), member.instanceId())
                : members.refusal(member.memberId(), member.instanceId());
        return refusal.or(() -> otherGeneration(member)).or(() -> otherAttempt(member));
    }

    /** Only a member that joined later knows a generation which the holder of its instance id has not joined. */
    private boolean mayBeNewer(MemberRef member) {
        return member.generation() > rebalance.generationId()
                || members.findStatic(member.instanceId())
                        .filter(holder -> holder.hasMissed(member.generation()))
                        .isPresent();
    }

    private Optional<Refused> otherGeneration(MemberRef member) {
        int expected = members.find(member.memberId()).orElseThrow().generationIn(rebalance.generationId());
        return member.generation() == expected
                ? Optional.empty()
                : Optional.of(new Refused(
                        ErrorCode.ILLEGAL_GENERATION,
                        "group '" + groupId + "' is in generation " + rebalance.generationId() + ", member '"
                                + member.memberId() + "' sent generation " + member.generation()));
    }

    /** A member that has not joined this generation knows its number from an attempt of an earlier coordinator. */
    private Optional<Refused> otherAttempt(MemberRef member) {
        return members.find(member.memberId())
                .filter(ClassicMember::hasMissedJoin)
                .map(absent -> new Refused(
                        ErrorCode.ILLEGAL_GENERATION,
                        "generation " + rebalance.generationId() + " of group '" + groupId
                                + "' was formed without member '" + absent.id() + "'"));
    }

    /** Returns the error that makes a member rejoin. */
    Refused preparingRebalanceError() {
        return new Refused(
                ErrorCode.REBALANCE_IN_PROGRESS,
                "group '" + groupId + "' is rebalancing, and its generation " + rebalance.generationId()
                        + " is ending");
    }

    /** Returns the error for a generation whose leader has not assigned yet. */
    Refused completingRebalanceError() {
        return new Refused(
                ErrorCode.REBALANCE_IN_PROGRESS,
                "generation " + rebalance.generationId() + " of group '" + groupId + "' has no assignment yet");
    }
}
