package io.lograft.broker.group.classic;

import io.lograft.broker.group.ConsumerProtocolCodec;
import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupMemberSubscription;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.CommitOffsets;
import io.lograft.broker.group.GroupRequest.OffsetCommit;
import io.lograft.broker.group.JoinGroupValidator;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * A group of the classic protocol, in which the group leader assigns partitions. Subscriptions and assignments are
 * opaque bytes here. {@link ClassicRebalanceCore} has the state table.
 *
 * <p>A generation is persisted only once the group leader has sent its assignment. A new coordinator loads the last
 * persisted generation, and gives each member a full session timeout to make contact. A member of a later, unpersisted
 * generation gets an illegal-generation error and rejoins. So two coordinators may use the same generation id for
 * different rebalances, but only one of those rebalances ever gets an assignment.
 *
 * <p>Owned by: the event loop of its coordinator partition.
 */
public final class ClassicGroup implements Group {
    private final String groupId;
    private final ClassicMembers members;
    private final ClassicRebalanceCore rebalance;
    private final GenerationCheck generationCheck;
    private final JoinGroupHandler joinHandler;
    private final SyncGroupHandler syncHandler;
    private final ClassicHeartbeatHandler heartbeatHandler;
    private final LeaveGroupHandler leaveHandler;
    private final ReplacedTopicFence replacedTopics;

    /** The hash of the topics in the last persisted generation. */
    private long topicsHash;

    /** Creates an empty group. */
    public ClassicGroup(String groupId) {
        this.groupId = groupId;
        this.members = new ClassicMembers(groupId);
        this.rebalance = new ClassicRebalanceCore(groupId, members);
        this.generationCheck = new GenerationCheck(groupId, members, rebalance);
        this.joinHandler = new JoinGroupHandler(members, rebalance);
        this.syncHandler = new SyncGroupHandler(members, rebalance, generationCheck);
        this.heartbeatHandler = new ClassicHeartbeatHandler(members, rebalance, generationCheck);
        this.leaveHandler = new LeaveGroupHandler(members, rebalance);
        this.replacedTopics = new ReplacedTopicFence(members, rebalance);
    }

    @Override
    public GroupKind kind() {
        return GroupKind.CLASSIC;
    }

    @Override
    public boolean isEmpty() {
        return members.isEmpty();
    }

    @Override
    public long emptySinceMs() {
        return rebalance.emptySinceMs();
    }

    @Override
    public void handle(long requestId, GroupRequest request, GroupContext context) {
        replacedTopics.see(context);
        switch (request) {
            case GroupRequest.Join join -> joinHandler.handle(requestId, join, context);
            case GroupRequest.Sync sync -> syncHandler.handle(requestId, sync, context);
            case GroupRequest.Heartbeat heartbeat -> heartbeatHandler.handle(requestId, heartbeat, context);
            case GroupRequest.Leave leave -> leaveHandler.handle(requestId, leave, context);
            case GroupRequest.ConsumerHeartbeat other -> throw misdirected(other);
            case GroupRequest.ToShareGroup other -> throw misdirected(other);
            case GroupRequest.CommitOffsets other -> throw misdirected(other);
            case GroupRequest.CommitInTransaction other -> throw misdirected(other);
            case GroupRequest.EndTransaction other -> throw misdirected(other);
            case GroupRequest.FetchStableOffsets other -> throw misdirected(other);
            case GroupRequest.FetchOffsets other -> throw misdirected(other);
            case GroupRequest.DeleteOffsets other -> throw misdirected(other);
            case GroupRequest.Describe other -> throw misdirected(other);
            case GroupRequest.Delete other -> throw misdirected(other);
        }
    }

    private IllegalStateException misdirected(GroupRequest request) {
        return new IllegalStateException("classic group '" + groupId + "' was asked to decide about " + request);
    }

    /**
     * A member that waited on a connection that broke does not count as joined any more. A live client asks again at
     * once; but a new member's client never learnt its id, so that id will never be used.
     */
    @Override
    public void abandoned(long requestId, GroupContext context) {
        members.waitingWith(requestId).ifPresent(member -> {
            boolean isLost = !member.hasJoined() && !member.isStatic();
            member.loseConnection(context);
            if (isLost) {
                members.remove(member);
                rebalance.membersRemoved(context);
            }
        });
    }

    /** While members join their partitions are not reassigned yet, so they may still commit. */
    @Override
    public Optional<GroupReply.Refused> refusalToCommit(CommitOffsets request, GroupContext context) {
        Optional<GroupReply.Refused> refusal = generationCheck.refusal(request.member());
        if (refusal.isPresent()) {
            return refusal;
        }
        if (rebalance.state() == ClassicGroupState.COMPLETING) {
            return Optional.of(generationCheck.completingRebalanceError());
        }
        members.find(request.member().memberId()).orElseThrow().recordContact(context.nowMs());
        return Optional.empty();
    }

    /** The coordinator does not know which partitions a member has. */
    @Override
    public Optional<GroupReply.Refused> refusalToCommit(CommitOffsets request, OffsetCommit offset) {
        return Optional.empty();
    }

    @Override
    public String protocolName() {
        return rebalance.protocolName();
    }

    @Override
    public boolean mayRead(TopicId topic, GroupCoordinatorTopicView topics) {
        return !rebalance.protocolType().equals(ConsumerProtocolCodec.PROTOCOL_TYPE)
                || members.all().stream()
                        .flatMap(member -> member.protocols().stream())
                        .anyMatch(protocol -> ConsumerProtocolCodec.topics(protocol.metadata())
                                .filter(names -> names.stream()
                                        .flatMap(name -> topics.find(name).stream())
                                        .noneMatch(known -> known.id().equals(topic)))
                                .isEmpty());
    }

    @Override
    public List<GroupRecord> snapshot(GroupContext context) {
        return List.of(new GroupRecord.ClassicGroup(groupId, rebalance.generation(members.assignments(), context)));
    }

    @Override
    public Optional<GroupReply.Refused> refusalToJoin(GroupRequest request, GroupCoordinatorSettings settings) {
        return JoinGroupValidator.refusal((GroupRequest.Join) request, settings);
    }

    @Override
    public void replay(GroupRecord record) {
        if (!(record instanceof GroupRecord.ClassicGroup classic)) {
            throw new IllegalStateException("classic group '" + groupId + "' was to replay " + record);
        }
        rebalance.replay(classic.generation());
        topicsHash = classic.generation().topicsHash();
    }

    @Override
    public void loaded(GroupContext context) {
        members.all().forEach(member -> member.beginSession(context.nowMs()));
        rebalance.loaded(context);
        replacedTopics.loaded(topicsHash, context);
    }

    /** The group's leader notices added and deleted partitions itself, and joins again. */
    @Override
    public void topicsChanged(GroupContext context) {
        replacedTopics.topicsChanged(context);
    }

    @Override
    public long nextDeadlineMs() {
        long dueMs = rebalance.nextDeadlineMs();
        for (ClassicMember member : members.all()) {
            dueMs = Math.min(dueMs, member.sessionDueMs());
        }
        return dueMs;
    }

    @Override
    public void tick(GroupContext context) {
        List<ClassicMember> dead = members.all().stream()
                .filter(member -> member.sessionDueMs() <= context.nowMs())
                .toList();
        dead.forEach(members::remove);
        if (!dead.isEmpty()) {
            rebalance.membersRemoved(context);
        }
        rebalance.tick(context);
    }

    @Override
    public GroupOverview describe() {
        List<GroupOverview.Member> described =
                members.all().stream().map(this::describe).toList();
        return new GroupOverview(
                groupId,
                kind(),
                rebalance.state().toString(),
                rebalance.protocolType(),
                rebalance.generationId(),
                rebalance.protocolName(),
                described,
                List.of());
    }

    private GroupOverview.Member describe(ClassicMember member) {
        return new GroupOverview.Member(
                member.identity(),
                rebalance.generationId(),
                member.joinedAtMs(),
                member.metadata(rebalance.protocolName())
                        .orElseGet(() -> member.protocols().getFirst().metadata()),
                member.assignment(),
                List.of(),
                GroupMemberSubscription.NONE,
                List.of());
    }
}
