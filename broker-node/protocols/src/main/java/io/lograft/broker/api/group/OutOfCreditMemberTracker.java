package io.lograft.broker.api.group;

import io.lograft.proto.v1.ConsumerHeartbeatRequest;
import io.lograft.proto.v1.GroupDescription;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Tracks which consumer group members are out of flow-control credit, and so cannot receive more records, according to
 * their last heartbeat. Group descriptions show this as a flag.
 *
 * <p>The flag affects no decision and every heartbeat repeats it, so it is not part of the coordinator's state.
 * Thread-safe.
 */
final class OutOfCreditMemberTracker {
    /** The oldest entries are evicted beyond this count, because a member that dies sends no final heartbeat. */
    private static final int MEMBERS_MAX = 10_000;

    /** Member ids are random, so they need no group beside them. */
    private final SequencedSet<String> outOfCredit = new LinkedHashSet<>();

    synchronized void update(ConsumerHeartbeatRequest heartbeat) {
        outOfCredit.remove(heartbeat.getMemberId());
        if (heartbeat.getOutOfCredit()) {
            outOfCredit.add(heartbeat.getMemberId());
            if (outOfCredit.size() > MEMBERS_MAX) {
                outOfCredit.removeFirst();
            }
        }
    }

    synchronized GroupDescription addTo(GroupDescription group) {
        GroupDescription.Builder builder = group.toBuilder();
        builder.getMembersBuilderList()
                .forEach(member -> member.setOutOfCredit(outOfCredit.contains(member.getMemberId())));
        return builder.build();
    }
}
