package io.lograft.broker.group.share;

import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupErrorReason;
import io.lograft.broker.group.GroupHeartbeatSizeValidator;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupMemberSubscription;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupRecord.ShareMember;
import io.lograft.broker.group.GroupRecord.ShareMemberState;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.ChangeShareGroup;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat;
import io.lograft.broker.group.GroupRequest.ShareHeartbeat;
import io.lograft.broker.group.GroupRequest.ShareLimits;
import io.lograft.broker.group.GroupWithoutOffsets;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A share group (KIP-932), which Lograft calls a queue, in the group coordinator. The group epoch rises with each
 * change of members, subscriptions or subscribed topics, and a member gets the new epoch with its next heartbeat. The
 * group exists until it is deleted.
 *
 * <p>Owned by: the event loop of its coordinator partition.
 */
public final class ShareGroup implements GroupWithoutOffsets {
    /** A change of the queue's state ends well within this time, or has failed. */
    static final long LOCK_MS = 60_000;

    private final String groupId;
    private final Map<String, ShareMemberState> members = new HashMap<>();

    /** When each member is removed unless it sends a heartbeat. */
    private final SortedMap<String, Long> sessionEndsMs = new TreeMap<>();

    private Map<String, Set<PartitionId>> assignment = Map.of();

    /** 0 until the group has a record. */
    private int epoch;

    private long lockedUntilMs = Long.MIN_VALUE;

    public ShareGroup(String groupId) {
        this.groupId = groupId;
    }

    @Override
    public void handle(long requestId, GroupRequest request, GroupContext context) {
        context.reply(
                requestId,
                switch ((GroupRequest.ToShareGroup) request) {
                    case ShareHeartbeat heartbeat ->
                        malformed(heartbeat).map(GroupReply.class::cast).orElseGet(() -> heartbeat(heartbeat, context));
                    case ChangeShareGroup change -> change(change.step(), context);
                });
    }

    private static Optional<Refused> malformed(ShareHeartbeat request) {
        if (request.memberEpoch() < ConsumerHeartbeat.LEAVING) {
            return Optional.of(new Refused(
                    ErrorCode.INVALID_REQUEST,
                    "member epoch " + request.memberEpoch() + " is below " + ConsumerHeartbeat.LEAVING));
        }
        List<String> topics = request.topics().orElse(List.of());
        if (request.memberEpoch() == ConsumerHeartbeat.JOINING && topics.isEmpty()) {
            return Optional.of(new Refused(ErrorCode.INVALID_REQUEST, "a member needs at least one topic to join"));
        }
        return GroupHeartbeatSizeValidator.ofIdentity(request.identity())
                .or(() -> GroupHeartbeatSizeValidator.ofTopics(topics));
    }

    private GroupReply heartbeat(ShareHeartbeat request, GroupContext context) {
        String id = request.identity().memberId();
        ShareMemberState known = members.get(id);
        if (request.memberEpoch() == ConsumerHeartbeat.LEAVING) {
            remove(known == null ? List.of() : List.of(id), context);
            return GroupReply.Done.INSTANCE;
        }
        Optional<Refused> refusal = known == null ? refusalOfNewMember(request, context) : Optional.empty();
        if (refusal.isPresent()) {
            return refusal.get();
        }
        // An older epoch does no harm, as the answer has the whole assignment.
        if (request.memberEpoch() > epoch) {
            return new Refused(
                    ErrorCode.ILLEGAL_GENERATION,
                    "share group '" + groupId + "' has epoch " + epoch + ", not " + request.memberEpoch());
        }

        ShareLimits limits = request.limits();
        ShareMemberState state = new ShareMemberState(
                request.identity(),
                request.topics().orElseGet(() -> known.topics()),
                request.readsAllPartitions(),
                limits.sessionMs(),
                known == null ? context.wallMs() : known.joinedAtMs());
        if (!state.equals(known)) {
            append(List.of(new ShareMember(groupId, id, Optional.of(state))), context);
        }
        sessionEndsMs.put(id, context.nowMs() + limits.sessionMs());
        int intervalMs =
                Math.min(limits.heartbeatMs(), limits.sessionMs() / GroupMemberTimeouts.HEARTBEATS_PER_SESSION);
        return new GroupReply.Assigned(epoch, assignment.get(id), Math.max(1, intervalMs));
    }

    private Optional<Refused> refusalOfNewMember(ShareHeartbeat request, GroupContext context) {
        if (request.memberEpoch() != ConsumerHeartbeat.JOINING) {
            return Optional.of(new Refused(
                    ErrorCode.UNKNOWN_MEMBER,
                    "share group '" + groupId + "' has no member '"
                            + request.identity().memberId() + "'"));
        }
        int membersMax = request.limits().membersMax();
        if (members.size() >= membersMax) {
            return Optional.of(new Refused(
                            ErrorCode.BUSY,
                            "share group '" + groupId + "' is full: group.share.max.size is " + membersMax)
                    .because(GroupErrorReason.GROUP_FULL));
        }
        return isLocked(context) ? Optional.of(locked()) : Optional.empty();
    }

    private GroupReply change(ChangeShareGroup.Step step, GroupContext context) {
        if (epoch == 0 && step != ChangeShareGroup.Step.CREATE) {
            return new Refused(ErrorCode.UNKNOWN_GROUP, "no queue '" + groupId + "'");
        }
        if (!isEmpty() && (step == ChangeShareGroup.Step.LOCK || step == ChangeShareGroup.Step.DELETE)) {
            return new Refused(
                    ErrorCode.GROUP_NOT_EMPTY,
                    "queue '" + groupId + "' has " + Amount.of(members.size(), "member") + ": stop its workers first");
        }
        switch (step) {
            case CREATE -> {
                if (epoch == 0) {
                    append(List.of(), context);
                }
            }
            case LOCK -> {
                if (isLocked(context)) {
                    return locked();
                }
                lockedUntilMs = context.nowMs() + LOCK_MS;
            }
            case UNLOCK -> lockedUntilMs = Long.MIN_VALUE;
            case DELETE -> {
                context.append(List.of(new GroupRecord.GroupRemoved(groupId, GroupKind.SHARE)));
                return GroupReply.Done.INSTANCE;
            }
        }
        return new GroupReply.Described(describe());
    }

    private boolean isLocked(GroupContext context) {
        return context.nowMs() < lockedUntilMs;
    }

    private Refused locked() {
        return new Refused(ErrorCode.BUSY, "queue '" + groupId + "' is being reset or deleted: try again");
    }

    private void remove(List<String> memberIds, GroupContext context) {
        if (!memberIds.isEmpty()) {
            append(
                    memberIds.stream()
                            .map(id -> new ShareMember(groupId, id, Optional.empty()))
                            .toList(),
                    context);
        }
    }

    /** Starts the next epoch with these changes. */
    private void append(List<ShareMember> changes, GroupContext context) {
        List<GroupRecord> records = new ArrayList<>(changes);
        records.add(new GroupRecord.ShareEpoch(groupId, epoch + 1));
        context.append(records);
        assignment = ShareAssignor.assign(oldestFirst(), context.topics());
    }

    private List<ShareMemberState> oldestFirst() {
        return members.values().stream()
                .sorted(Comparator.comparingLong(ShareMemberState::joinedAtMs)
                        .thenComparing(member -> member.identity().memberId()))
                .toList();
    }

    @Override
    public void replay(GroupRecord record) {
        switch ((GroupRecord.OfShareGroup) record) {
            case GroupRecord.ShareEpoch group -> epoch = group.epoch();
            case ShareMember member ->
                member.state().ifPresentOrElse(state -> members.put(member.memberId(), state), () -> {
                    members.remove(member.memberId());
                    sessionEndsMs.remove(member.memberId());
                });
        }
    }

    @Override
    public void loaded(GroupContext context) {
        members.forEach((id, member) -> sessionEndsMs.put(id, context.nowMs() + member.sessionMs()));
        assignment = ShareAssignor.assign(oldestFirst(), context.topics());
    }

    @Override
    public void topicsChanged(GroupContext context) {
        if (!ShareAssignor.assign(oldestFirst(), context.topics()).equals(assignment)) {
            append(List.of(), context);
        }
    }

    @Override
    public long nextDeadlineMs() {
        return sessionEndsMs.isEmpty() ? Long.MAX_VALUE : Collections.min(sessionEndsMs.values());
    }

    @Override
    public void tick(GroupContext context) {
        remove(
                sessionEndsMs.entrySet().stream()
                        .filter(session -> session.getValue() <= context.nowMs())
                        .map(Map.Entry::getKey)
                        .toList(),
                context);
    }

    @Override
    public GroupOverview describe() {
        return new GroupOverview(
                groupId,
                kind(),
                isEmpty() ? "Empty" : "Stable",
                "share",
                epoch,
                "simple",
                oldestFirst().stream().map(this::describe).toList(),
                List.of());
    }

    private GroupOverview.Member describe(ShareMemberState member) {
        List<PartitionId> partitions =
                assignment.get(member.identity().memberId()).stream().sorted().toList();
        return new GroupOverview.Member(
                member.identity(),
                epoch,
                member.joinedAtMs(),
                OpaqueBytes.EMPTY,
                OpaqueBytes.EMPTY,
                partitions.stream()
                        .map(partition -> new GroupRecord.HeldPartition(partition, member.joinedAtMs()))
                        .toList(),
                new GroupMemberSubscription("", member.topics(), "", ""),
                partitions);
    }

    @Override
    public boolean isEmpty() {
        return members.isEmpty();
    }
}
