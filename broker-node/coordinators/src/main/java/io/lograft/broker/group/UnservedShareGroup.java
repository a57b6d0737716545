package io.lograft.broker.group;

import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A share group in a broker without queues. It keeps the name taken, and refuses every request of a worker or an
 * operator. It writes no record and never expires, so a coordinator with queues finds the group as it was stored.
 *
 * <p>Owned by: the loop of its coordinator partition.
 */
public final class UnservedShareGroup implements GroupWithoutOffsets {
    private final String groupId;
    private final SortedMap<String, GroupRecord.ShareMemberState> members = new TreeMap<>();
    private int epoch;

    public UnservedShareGroup(String groupId) {
        this.groupId = groupId;
    }

    public static GroupReply.Refused refusal(String groupId) {
        return new GroupReply.Refused(
                ErrorCode.INVALID_REQUEST,
                "this broker has no queues, so it cannot serve share group '" + groupId + "'");
    }

    @Override
    public void handle(long requestId, GroupRequest request, GroupContext context) {
        context.reply(requestId, refusal(groupId));
    }

    @Override
    public void replay(GroupRecord record) {
        switch ((GroupRecord.OfShareGroup) record) {
            case GroupRecord.ShareEpoch group -> epoch = group.epoch();
            case GroupRecord.ShareMember member ->
                members.compute(
                        member.memberId(), (id, former) -> member.state().orElse(null));
        }
    }

    /** Shows the stored members, who have no partitions here. */
    @Override
    public GroupOverview describe() {
        List<GroupOverview.Member> stored = members.values().stream()
                .map(member -> new GroupOverview.Member(
                        member.identity(),
                        epoch,
                        member.joinedAtMs(),
                        OpaqueBytes.EMPTY,
                        OpaqueBytes.EMPTY,
                        List.of(),
                        new GroupMemberSubscription("", member.topics(), "", ""),
                        List.of()))
                .toList();
        return new GroupOverview(groupId, kind(), "Unknown", "share", epoch, "", stored, List.of());
    }

    @Override
    public boolean isEmpty() {
        return members.isEmpty();
    }

    @Override
    public void loaded(GroupContext context) {}

    @Override
    public void topicsChanged(GroupContext context) {}

    @Override
    public long nextDeadlineMs() {
        return Long.MAX_VALUE;
    }

    @Override
    public void tick(GroupContext context) {}
}
