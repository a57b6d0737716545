package io.lograft.client.core.group;

import java.util.List;

/**
 * The client-side state machine of a consumer group protocol. There is one implementation for the classic protocol, and
 * one for the consumer protocol (KIP-848).
 */
public interface GroupMemberCore {
    /** The epoch of a consumer that is not a member. */
    int NO_EPOCH = 0;

    /** Returns the member id. In the classic protocol it is empty until the coordinator has assigned one. */
    String memberId();

    /** The epoch or generation to commit with; {@link #NO_EPOCH} while it is no member. */
    int memberEpoch();

    /**
     * Returns whether the member has left its group because the application did not poll. The next poll must then be
     * reported with {@link GroupMemberEvent.PollsAgain}.
     */
    boolean isStale();

    /** When {@link GroupMemberEvent.Tick} is due; Long.MAX_VALUE for never. */
    long dueMs(long nowMs);

    /** Handles an event, and adds the resulting actions to {@code effects}. */
    void on(GroupMemberEvent event, long nowMs, List<GroupMemberEffect> effects);
}
