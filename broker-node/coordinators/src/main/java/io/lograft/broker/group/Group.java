package io.lograft.broker.group;

import io.lograft.broker.group.GroupRequest.CommitOffsets;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * A classic, consumer or share group in the group coordinator: its members and their assignment. Its committed offsets
 * are held separately, by its coordinator partition. Durable state changes only in {@code replay}, which
 * {@link GroupContext#append} calls.
 *
 * <p>Owned by: the loop of that coordinator partition.
 */
public interface Group {
    GroupKind kind();

    /**
     * Returns true if the group has no members. It may then be deleted or change its kind, and its offsets expire in
     * time.
     */
    boolean isEmpty();

    /** Returns the stored time at which the last member left. Valid only if {@link #isEmpty}. */
    long emptySinceMs();

    /**
     * Handles a member's request; a classic group gets only those of the classic protocol. Every request gets one
     * reply, perhaps later.
     */
    void handle(long requestId, GroupRequest request, GroupContext context);

    /**
     * Called when the connection of a pending request closes. The member may have died or may reconnect; the request
     * still gets its reply.
     */
    void abandoned(long requestId, GroupContext context);

    /**
     * Returns why this member may not commit now, or empty if it may. Never called for
     * {@link GroupRequest.MemberRef#OUTSIDER}.
     */
    Optional<GroupReply.Refused> refusalToCommit(CommitOffsets request, GroupContext context);

    /** Returns why a member that may otherwise commit may not do so for this partition, or empty if it may. */
    Optional<GroupReply.Refused> refusalToCommit(CommitOffsets request, GroupRequest.OffsetCommit offset);

    /** Returns why this member may not fetch the group's offsets. Only members of the consumer protocol name themselves. */
    default Optional<GroupReply.Refused> refusalToFetchOffsets(GroupRequest.MemberRef member) {
        return Optional.empty();
    }

    /** Returns the name of the protocol that the members of a classic group have chosen. Empty for other groups. */
    default String protocolName() {
        return "";
    }

    /** Returns false if no member subscribes to this topic. */
    boolean mayRead(TopicId topic, GroupCoordinatorTopicView topics);

    /** The records that describe the group and its members as they are now; for a change of its protocol. */
    List<GroupRecord> snapshot(GroupContext context);

    /** Why every group of this kind would refuse this request to join, whatever its members. */
    Optional<GroupReply.Refused> refusalToJoin(GroupRequest request, GroupCoordinatorSettings settings);

    /** Applies a durable change. */
    void replay(GroupRecord record);

    /** Called after replay, when the coordinator starts serving. Members get a full session timeout to make contact. */
    void loaded(GroupContext context);

    /** Called when topics or partitions were added or removed. */
    void topicsChanged(GroupContext context);

    /** When {@link #tick} is due; Long.MAX_VALUE for never. */
    long nextDeadlineMs();

    /** Handles the deadlines that are due. */
    void tick(GroupContext context);

    GroupOverview describe();
}
