package io.lograft.broker.api.group;

import io.lograft.proto.v1.ConsumerHeartbeatRequest;
import io.lograft.proto.v1.GroupDescription;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * The members whose last heartbeat said that they are out of credit.
 *
 * <p>This decides nothing and each heartbeat repeats it, so it stays out of the coordinator's state. Safe for use by
 * several threads.
 */
final class CreditReports {
    /** A member that dies sends no last heartbeat, so the oldest reports make room. */
    private static final int MEMBERS_MAX = 10_000;

    /** Member ids are random, so they need no group beside them. */
    private final SequencedSet<String> outOfCredit = new LinkedHashSet<>();

    synchronized void note(ConsumerHeartbeatRequest heartbeat) {
        outOfCredit.remove(heartbeat.getMemberId());
        if (heartbeat.getOutOfCredit()) {
            outOfCredit.add(heartbeat.getMemberId());
            if (outOfCredit.size() > MEMBERS_MAX) {
                outOfCredit.removeFirst();
            }
        }
    }

    synchronized GroupDescription addTo(GroupDescription group) {
        GroupDescription.Builder told = group.toBuilder();
        told.getMembersBuilderList()
                .forEach(member -> member.setOutOfCredit(outOfCredit.contains(member.getMemberId())));
        return told.build();
    }
}
