package io.lograft.broker.group.sim;

import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupRecord.ClassicGeneration;
import io.lograft.broker.group.GroupRecord.ClassicMemberState;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupReply.Joined;
import io.lograft.broker.group.GroupReply.JoinedMember;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupReply.Synced;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.Assignment;
import io.lograft.broker.group.GroupRequest.CommitOffsets;
import io.lograft.broker.group.GroupRequest.Heartbeat;
import io.lograft.broker.group.GroupRequest.Join;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.GroupRequest.OffsetCommit;
import io.lograft.broker.group.GroupRequest.Sync;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;

/** A real group with a mistake before or behind it. */
final class MistakenGroup implements Group {
    private static final int ENDLESS_MS = 1_800_000;

    private final Group group;
    private final GroupMutation mutation;

    MistakenGroup(Group group, GroupMutation mutation) {
        this.group = group;
        this.mutation = mutation;
    }

    @Override
    public void handle(long requestId, GroupRequest request, GroupContext context) {
        if (mutation == GroupMutation.EVERYBODY_LEADS
                && request instanceof Sync sync
                && !sync.assignments().isEmpty()
                && group.describe().generation() == sync.member().generation()) {
            OpaqueBytes own = sync.assignments().stream()
                    .filter(each -> each.memberId().equals(sync.member().memberId()))
                    .findFirst()
                    .map(Assignment::assignment)
                    .orElse(OpaqueBytes.EMPTY);
            context.reply(requestId, new Synced(own));
            return;
        }
        GroupRequest changed = switch (request) {
            case Join join
            when mutation == GroupMutation.SESSIONS_ENDLESS ->
                new Join(
                        join.groupId(),
                        join.identity(),
                        new GroupMemberTimeouts(ENDLESS_MS, join.timeouts().rebalanceMs()),
                        join.protocolType(),
                        join.protocols(),
                        "");
            case Sync sync -> new Sync(sync.groupId(), changed(sync.member()), sync.assignments());
            case Heartbeat heartbeat -> new Heartbeat(heartbeat.groupId(), changed(heartbeat.member()));
            default -> request;
        };
        group.handle(requestId, changed, new MistakenContext(context));
    }

    private MemberRef changed(MemberRef member) {
        return switch (mutation) {
            case GENERATION_NOT_CHECKED ->
                new MemberRef(
                        member.memberId(), member.instanceId(), group.describe().generation());
            case FORMER_NOT_FENCED ->
                group.describe().members().stream()
                        .map(GroupOverview.Member::identity)
                        .filter(each -> each.isStatic() && each.instanceId().equals(member.instanceId()))
                        .findFirst()
                        .map(each -> new MemberRef(each.memberId(), each.instanceId(), member.generation()))
                        .orElse(member);
            default -> member;
        };
    }

    @Override
    public void abandoned(long requestId, GroupContext context) {
        group.abandoned(requestId, context);
    }

    @Override
    public Optional<Refused> refusalToCommit(CommitOffsets request, GroupContext context) {
        return mutation == GroupMutation.COMMITS_NOT_CHECKED
                ? Optional.empty()
                : group.refusalToCommit(
                        new CommitOffsets(
                                request.groupId(),
                                changed(request.member()),
                                request.offsets(),
                                GroupRequest.CommitRules.NATIVE),
                        context);
    }

    @Override
    public Optional<Refused> refusalToCommit(CommitOffsets request, OffsetCommit offset) {
        return group.refusalToCommit(request, offset);
    }

    @Override
    public GroupKind kind() {
        return group.kind();
    }

    @Override
    public boolean isEmpty() {
        return group.isEmpty();
    }

    @Override
    public long emptySinceMs() {
        return group.emptySinceMs();
    }

    @Override
    public boolean mayRead(TopicId topic, GroupCoordinatorTopicView topics) {
        return group.mayRead(topic, topics);
    }

    @Override
    public List<GroupRecord> snapshot(GroupContext context) {
        List<GroupRecord> records = group.snapshot(context);
        return mutation == GroupMutation.ASSIGNMENTS_NOT_MIGRATED
                        && records.getFirst() instanceof GroupRecord.ClassicGroup classic
                ? List.of(new GroupRecord.ClassicGroup(classic.groupId(), withoutAssignments(classic.generation())))
                : records;
    }

    private static ClassicGeneration withoutAssignments(ClassicGeneration generation) {
        List<ClassicMemberState> members = generation.members().stream()
                .map(member -> new ClassicMemberState(
                        member.identity(),
                        member.timeouts(),
                        member.protocols(),
                        OpaqueBytes.EMPTY,
                        member.joinedAtMs(),
                        0))
                .toList();
        return new ClassicGeneration(
                generation.protocolType(),
                generation.generationId(),
                generation.protocolName(),
                generation.leaderId(),
                members,
                generation.writtenAtMs(),
                0);
    }

    @Override
    public Optional<Refused> refusalToJoin(GroupRequest request, GroupCoordinatorSettings settings) {
        return group.refusalToJoin(request, settings);
    }

    @Override
    public void replay(GroupRecord record) {
        group.replay(record);
    }

    @Override
    public void loaded(GroupContext context) {
        group.loaded(context);
    }

    @Override
    public void topicsChanged(GroupContext context) {
        group.topicsChanged(context);
    }

    @Override
    public long nextDeadlineMs() {
        return group.nextDeadlineMs();
    }

    @Override
    public void tick(GroupContext context) {
        group.tick(new MistakenContext(context));
    }

    @Override
    public GroupOverview describe() {
        return group.describe();
    }

    /** Makes its mistakes with answers. */
    private final class MistakenContext implements GroupContext {
        private final GroupContext context;

        MistakenContext(GroupContext context) {
            this.context = context;
        }

        @Override
        public void reply(long requestId, GroupReply reply) {
            if (mutation == GroupMutation.OLDER_REQUEST_FORGOTTEN
                    && reply instanceof Refused refused
                    && refused.message().contains("a newer request")) {
                return;
            }
            if (reply instanceof Refused refused && isMistakenForFenced(refused)) {
                context.reply(requestId, new Refused(ErrorCode.FENCED_INSTANCE_ID, refused.message()));
                return;
            }
            if (mutation == GroupMutation.EVERYBODY_LEADS && reply instanceof Joined joined) {
                List<JoinedMember> all = group.describe().members().stream()
                        .map(member -> new JoinedMember(
                                member.identity().memberId(), member.identity().instanceId(), member.metadata()))
                        .toList();
                context.reply(
                        requestId,
                        new Joined(
                                joined.generationId(),
                                joined.protocolName(),
                                joined.memberId(),
                                joined.memberId(),
                                all,
                                false));
                return;
            }
            context.reply(requestId, reply);
            if (mutation == GroupMutation.ANSWERED_TWICE && reply instanceof Synced) {
                context.reply(requestId, reply);
            }
        }

        private boolean isMistakenForFenced(Refused refused) {
            return switch (mutation) {
                case NEWER_STATIC_MEMBER_FENCED -> refused.message().contains("at its new coordinator");
                case SUCCESSOR_FENCED -> refused.message().contains("which may still be alive");
                default -> false;
            };
        }

        @Override
        public void append(List<GroupRecord> records) {
            context.append(records);
        }

        @Override
        public long nowMs() {
            return context.nowMs();
        }

        @Override
        public long wallMs() {
            return context.wallMs();
        }

        @Override
        public GroupCoordinatorSettings settings() {
            return context.settings();
        }

        @Override
        public GroupCoordinatorTopicView topics() {
            return context.topics();
        }

        @Override
        public String newMemberId(String clientId) {
            return context.newMemberId(clientId);
        }
    }
}
