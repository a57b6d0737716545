package io.lograft.broker.group;

import io.lograft.broker.group.GroupRequest.CommitOffsets;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * A group of one kind: its members and their assignment, without its offsets, which are the shard's. Changes itself
 * only in {@code replay}; its decisions go through {@link GroupContext#append}, which replays.
 *
 * <p>Owned by: the shard's loop.
 */
public interface Group {
    GroupKind kind();

    /** Without members, so that the group may be deleted, be of the other kind, and lose its offsets in time. */
    boolean isEmpty();

    /** Since when it has no member, as its records say; only where {@link #isEmpty}. */
    long emptySinceMs();

    /** Decides about a request of a member, which for a classic group is one of the classic protocol; every request is answered once, perhaps later. */
    void handle(long requestId, GroupRequest request, GroupContext context);

    /**
     * The connection is gone by which this request came, if it is not answered yet. The member may have died, or may
     * continue by another connection; the request is answered all the same.
     */
    void abandoned(long requestId, GroupContext context);

    /** Why this member may not commit now; empty: it may. Never called for {@link GroupRequest.MemberRef#OUTSIDER}. */
    Optional<GroupReply.Refused> refusalToCommit(CommitOffsets request, GroupContext context);

    /** The same for one of its partitions; the member as a whole may. */
    Optional<GroupReply.Refused> refusalToCommit(CommitOffsets request, GroupRequest.OffsetCommit offset);

    /** False where no member has asked for this topic. */
    boolean mayRead(TopicId topic, TopicCatalog topics);

    /** The records that describe the group and its members as they are now; for a change of its protocol. */
    List<GroupRecord> snapshot(GroupContext context);

    /** Why every group of this kind would refuse this request to join, whatever its members. */
    Optional<GroupReply.Refused> refusalToJoin(GroupRequest request, GroupSettings settings);

    /** A durable change of this group. */
    void replay(GroupRecord record);

    /** All was replayed, and the coordinator begins to serve: members have a whole session to make contact. */
    void loaded(GroupContext context);

    /** Topics or partitions came or went. */
    void topicsChanged(GroupContext context);

    /** When {@link #tick} is due; Long.MAX_VALUE for never. */
    long nextDeadlineMs();

    /** Time has passed. */
    void tick(GroupContext context);

    GroupOverview describe();
}
