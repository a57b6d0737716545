package io.lograft.broker.group.consumer;

import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupErrorReason;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupRecord.HeldPartition;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.CommitOffsets;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat;
import io.lograft.broker.group.GroupRequest.OffsetCommit;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A consumer group with server-side assignment (KIP-848). It delegates requests, records and timeouts to its handlers.
 * The package comment describes the protocol.
 *
 * <pre>
 * Empty ──a member joins──▶ Reconciling ──all reach their targets───▶ Stable
 *   ▲                          ▲                                        │
 *   │                          └── members, subscriptions or topics ────┘
 *   └──── the last member leaves or expires, in either state
 * </pre>
 *
 * <p>Owned by: the event loop of the group's coordinator.
 */
public final class ConsumerGroup implements Group {
    /** How long a member whose connection broke has to make contact. */
    static final long CONNECTION_GRACE_MS = 1_000;

    private final String groupId;
    private final ConsumerGroupReconciler membership;
    private final ConsumerGroupHeartbeatHandler heartbeats;
    private final ClassicMemberHandler classicMembers;

    /** Creates a group without members. */
    public ConsumerGroup(String groupId) {
        this.groupId = groupId;
        membership = new ConsumerGroupReconciler(groupId);
        heartbeats = new ConsumerGroupHeartbeatHandler(groupId, membership);
        classicMembers = new ClassicMemberHandler(groupId, membership);
    }

    @Override
    public GroupKind kind() {
        return GroupKind.CONSUMER;
    }

    @Override
    public boolean isEmpty() {
        return membership.members().isEmpty();
    }

    @Override
    public long emptySinceMs() {
        return membership.writtenAtMs();
    }

    @Override
    public void handle(long requestId, GroupRequest request, GroupContext context) {
        switch (request) {
            case ConsumerHeartbeat heartbeat -> heartbeats.handle(requestId, heartbeat, context);
            case GroupRequest.Join join -> classicMembers.join(requestId, join, context);
            case GroupRequest.Sync sync -> context.reply(requestId, classicMembers.sync(sync, context));
            case GroupRequest.Heartbeat heartbeat ->
                context.reply(requestId, classicMembers.heartbeat(heartbeat, context));
            case GroupRequest.Leave leave -> context.reply(requestId, classicMembers.leave(leave, context));
            default ->
                throw new IllegalArgumentException(
                        "not a request of a member: " + request.getClass().getSimpleName());
        }
    }

    /**
     * Shortens the session of a member whose long poll was disconnected: it has probably died, and a live one retries
     * at once. A static member keeps its session, but a member that joins with its instance id meanwhile replaces it.
     */
    @Override
    public void abandoned(long requestId, GroupContext context) {
        for (ConsumerGroupMember member : membership.members().view()) {
            CoordinatorMemberSession session = member.session();
            if (session.waiting().filter(wait -> wait.requestId() == requestId).isPresent()) {
                session.connectionLost();
                if (!member.state().identity().isStatic()) {
                    session.endBy(context.nowMs() + CONNECTION_GRACE_MS);
                }
            }
        }
    }

    @Override
    public Optional<Refused> refusalToCommit(CommitOffsets request, GroupContext context) {
        return refusalOfMember(request.member()).or(() -> refusalOfFormerTopic(request));
    }

    /**
     * Kafka's clients commit by a topic's name, also while they give up a former topic of that name. They would retry
     * after a stale epoch until their rebalance times out, so they get a code that ends the commit.
     */
    private Optional<Refused> refusalOfFormerTopic(CommitOffsets request) {
        if (!request.rules().isKafkaCompatible()) {
            return Optional.empty();
        }
        List<PartitionId> named =
                request.offsets().stream().map(OffsetCommit::partition).toList();
        return membership
                .members()
                .find(request.member().memberId())
                .filter(member -> membership.mayMeanFormerTopic(member, named))
                .map(member -> new Refused(
                        member.state().isClassic() ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.UNKNOWN_MEMBER,
                        "member '" + member.id() + "' has not given up a deleted or replaced topic yet"));
    }

    /** A member whose heartbeat has just raised its epoch may fetch with the one before, as it may commit with it. */
    @Override
    public Optional<Refused> refusalToFetchOffsets(GroupRequest.MemberRef member) {
        return refusalOfMember(member);
    }

    private Optional<Refused> refusalOfMember(GroupRequest.MemberRef ref) {
        Optional<ConsumerGroupMember> meant = membership
                .members()
                .find(ref.memberId())
                .or(() -> membership.members().withInstance(ref.instanceId()));
        if (meant.filter(member -> member.state().isClassic()).isPresent()) {
            return classicMembers.refusal(ref);
        }
        return heartbeats
                .refusal(ref.memberId(), ref.instanceId())
                .or(() -> membership
                        .members()
                        .find(ref.memberId())
                        .filter(member -> ref.generation() > member.state().memberEpoch())
                        .map(member -> stale("member '" + ref.memberId() + "' has epoch "
                                + member.state().memberEpoch() + ", not " + ref.generation())));
    }

    @Override
    public Optional<Refused> refusalToCommit(CommitOffsets request, OffsetCommit offset) {
        PartitionId partition = offset.partition();
        ConsumerGroupMember member =
                membership.members().find(request.member().memberId()).orElseThrow();
        if (request.rules().isKafkaCompatible()
                && request.member().generation() == member.state().memberEpoch()) {
            return Optional.empty();
        }
        if (!member.holds(partition)) {
            return Optional.of(stale("member '" + member.id() + "' does not hold " + partition));
        }
        int since = member.heldSinceEpoch(partition);
        return request.member().generation() >= since
                ? Optional.empty()
                : Optional.of(stale("member '" + member.id() + "' holds " + partition + " since epoch " + since
                        + ", and commits with " + request.member().generation()));
    }

    private static Refused stale(String message) {
        return new Refused(ErrorCode.ILLEGAL_GENERATION, message).because(GroupErrorReason.STALE_MEMBER_EPOCH);
    }

    @Override
    public boolean mayRead(TopicId topic, GroupCoordinatorTopicView topics) {
        return membership.subscribesTo(topic);
    }

    @Override
    public List<GroupRecord> snapshot(GroupContext context) {
        List<GroupRecord> records = new ArrayList<>();
        records.add(new GroupRecord.ConsumerGroup(groupId, membership.epoch(), membership.writtenAtMs()));
        membership
                .members()
                .view()
                .forEach(member ->
                        records.add(new GroupRecord.ConsumerMember(groupId, member.id(), Optional.of(member.state()))));
        return records;
    }

    @Override
    public Optional<Refused> refusalToJoin(GroupRequest request, GroupCoordinatorSettings settings) {
        return ConsumerHeartbeatValidator.refusal((ConsumerHeartbeat) request, settings);
    }

    @Override
    public void replay(GroupRecord record) {
        switch (record) {
            case GroupRecord.ConsumerGroup group -> membership.replay(group);
            case GroupRecord.ConsumerMember member -> membership.replay(member);
            case GroupRecord.ClassicGroup other -> throw wrongKind(other);
            case GroupRecord.OfShareGroup other -> throw wrongKind(other);
            case GroupRecord.Offset other -> throw wrongKind(other);
            case GroupRecord.PendingOffset other -> throw wrongKind(other);
            case GroupRecord.Outputs other -> throw wrongKind(other);
            case GroupRecord.TransactionEnded other -> throw wrongKind(other);
            case GroupRecord.GroupRemoved other -> throw wrongKind(other);
        }
    }

    private static IllegalArgumentException wrongKind(GroupRecord record) {
        return new IllegalArgumentException(
                "not a record of this kind of group: " + record.getClass().getSimpleName());
    }

    @Override
    public void loaded(GroupContext context) {
        membership.loaded(context);
    }

    @Override
    public void topicsChanged(GroupContext context) {
        membership.topicsChanged(context);
    }

    @Override
    public long nextDeadlineMs() {
        long dueMs = Long.MAX_VALUE;
        for (ConsumerGroupMember member : membership.members().view()) {
            dueMs = Math.min(dueMs, member.session().nextDeadlineMs());
        }
        return dueMs;
    }

    @Override
    public void tick(GroupContext context) {
        SortedMap<String, String> gone = new TreeMap<>();
        for (ConsumerGroupMember member : membership.members().view()) {
            reasonToRemove(member, context.nowMs()).ifPresent(reason -> gone.put(member.id(), reason));
        }
        if (!gone.isEmpty()) {
            membership.remove(gone, context);
        }
        for (ConsumerGroupMember member : membership.members().view()) {
            if (member.session()
                    .waiting()
                    .filter(wait -> wait.endsAtMs() <= context.nowMs())
                    .isPresent()) {
                membership.completeHeartbeat(member, context);
            }
        }
    }

    private static Optional<String> reasonToRemove(ConsumerGroupMember member, long nowMs) {
        if (member.session().isExpired(nowMs)) {
            return Optional.of("member '" + member.id() + "' sent no heartbeat for "
                    + member.state().timeouts().sessionMs() + " ms");
        }
        if (member.session().classic().dueMs() <= nowMs) {
            return Optional.of("member '" + member.id() + "' did not join or sync within "
                    + member.state().timeouts().rebalanceMs() + " ms");
        }
        return member.session()
                .overdue(nowMs)
                .map(partition -> "member '" + member.id() + "' did not give up " + partition + " within "
                        + member.state().timeouts().rebalanceMs() + " ms");
    }

    @Override
    public GroupOverview describe() {
        return new GroupOverview(
                groupId,
                kind(),
                state(),
                "consumer",
                membership.epoch(),
                membership.assignorName(),
                membership.members().view().stream().map(this::describe).toList(),
                List.of());
    }

    private String state() {
        if (isEmpty()) {
            return "Empty";
        }
        return membership.isStable() ? "Stable" : "Reconciling";
    }

    private GroupOverview.Member describe(ConsumerGroupMember member) {
        GroupRecord.ConsumerMemberState state = member.state();
        List<HeldPartition> owned = Stream.concat(
                        state.holdings().assigned().stream(), state.holdings().revoking().stream())
                .sorted(Comparator.comparing(HeldPartition::partition))
                .toList();
        return new GroupOverview.Member(
                state.identity(),
                state.memberEpoch(),
                state.joinedAtMs(),
                state.isClassic() ? state.classicProtocols().getFirst().metadata() : OpaqueBytes.EMPTY,
                OpaqueBytes.EMPTY,
                owned,
                state.subscription(),
                membership.targetOf(member));
    }
}
