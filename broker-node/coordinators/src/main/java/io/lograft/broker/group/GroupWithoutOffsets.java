package io.lograft.broker.group;

import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;

/** What the coordinator relies on in every share group: it has no offsets, keeps its protocol, and never expires. */
public interface GroupWithoutOffsets extends Group {
    @Override
    default GroupKind kind() {
        return GroupKind.SHARE;
    }

    /** A queue never expires: its unfinished records would be skipped afterwards. */
    @Override
    default long emptySinceMs() {
        return Long.MAX_VALUE;
    }

    /** Every request is answered at once. */
    @Override
    default void abandoned(long requestId, GroupContext context) {}

    @Override
    default Optional<GroupReply.Refused> refusalToCommit(GroupRequest.CommitOffsets request, GroupContext context) {
        throw onlyOfConsumerGroups();
    }

    @Override
    default Optional<GroupReply.Refused> refusalToCommit(
            GroupRequest.CommitOffsets request, GroupRequest.OffsetCommit offset) {
        throw onlyOfConsumerGroups();
    }

    @Override
    default boolean mayRead(TopicId topic, GroupCoordinatorTopicView topics) {
        throw onlyOfConsumerGroups();
    }

    @Override
    default List<GroupRecord> snapshot(GroupContext context) {
        throw onlyOfConsumerGroups();
    }

    @Override
    default Optional<GroupReply.Refused> refusalToJoin(GroupRequest request, GroupCoordinatorSettings settings) {
        throw onlyOfConsumerGroups();
    }

    /** The shard refuses such requests before they reach a share group. */
    private IllegalStateException onlyOfConsumerGroups() {
        return new IllegalStateException(
                "share group '" + describe().groupId() + "' has no offsets, and never changes its protocol");
    }
}
