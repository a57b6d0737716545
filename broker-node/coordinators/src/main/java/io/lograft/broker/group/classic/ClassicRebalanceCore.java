package io.lograft.broker.group.classic;

import io.lograft.broker.group.ConsumerProtocolCodec;
import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupRecord.ClassicGeneration;
import io.lograft.broker.group.GroupRecord.ClassicGroup;
import io.lograft.broker.group.GroupReply.Joined;
import io.lograft.broker.group.GroupReply.JoinedMember;
import io.lograft.broker.group.GroupReply.Synced;
import io.lograft.broker.group.GroupRequest.Protocol;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;

/**
 * The rebalance state machine of a consumer group that uses Kafka's classic protocol. It moves the group between the
 * states below, and starts new generations.
 *
 * <pre>
 * from        when                                     to          then
 * EMPTY       a member joins                           PREPARING   the group waits briefly for more members
 * PREPARING   all have joined, or the timeout expires  COMPLETING  the members get the new generation
 * COMPLETING  the leader sends the assignments         STABLE      the assignments are persisted, then sent
 * COMPLETING  a member joins, leaves or changes        PREPARING   all must rejoin before the timeout
 * STABLE      a member joins, leaves or changes        PREPARING   all must rejoin before the timeout
 * STABLE      the group was converted from KIP-848     PREPARING   the members elect a leader
 * any         the last member leaves                   EMPTY       an empty generation is persisted
 * </pre>
 *
 * <p>Owned by: the event loop of the group's coordinator.
 */
final class ClassicRebalanceCore {
    private final String groupId;
    private final ClassicMembers members;
    private ClassicGroupState state = ClassicGroupState.EMPTY;
    private int generationId;
    private String protocolType = "";
    private String protocolName = "";
    private long emptySinceMs;

    /** In PREPARING: when it ends, even if members are missing. */
    private long joinsDueMs;

    /** In the first PREPARING of an empty group: when it ends even if members still come. Else Long.MIN_VALUE. */
    private long latestJoinsDueMs = Long.MIN_VALUE;

    private boolean hasNewJoin;

    /** In COMPLETING and STABLE: when those that have not asked for their assignment are removed. */
    private long syncsDueMs = Long.MAX_VALUE;

    ClassicRebalanceCore(String groupId, ClassicMembers members) {
        this.groupId = groupId;
        this.members = members;
    }

    ClassicGroupState state() {
        return state;
    }

    int generationId() {
        return generationId;
    }

    String protocolType() {
        return protocolType;
    }

    String protocolName() {
        return protocolName;
    }

    long emptySinceMs() {
        return emptySinceMs;
    }

    /** All members share a protocol type; the first member sets it. */
    void setProtocolType(String type) {
        protocolType = type;
    }

    /** A group that comes from the consumer protocol has no leader yet that would watch its topics. */
    void loaded(GroupContext context) {
        if (members.all().stream().anyMatch(ClassicMember::hasConsumerEpoch)) {
            begin(context);
        }
    }

    // ---- joining

    /** Starts or advances a rebalance after a member has joined or rejoined. Its join is pending. */
    void memberJoined(GroupContext context) {
        hasNewJoin = true;
        if (state == ClassicGroupState.PREPARING) {
            completeIfAllJoined(context);
        } else {
            begin(context);
        }
    }

    private void begin(GroupContext context) {
        long now = context.nowMs();
        boolean isFirst = state == ClassicGroupState.EMPTY;
        state = ClassicGroupState.PREPARING;
        syncsDueMs = Long.MAX_VALUE;
        hasNewJoin = false;
        for (ClassicMember member : members.all()) {
            if (member.waitsForSync()) {
                member.refuseWaiting(
                        ErrorCode.REBALANCE_IN_PROGRESS,
                        "generation " + generationId + " of group '" + groupId + "' ended before it was assigned",
                        context);
            }
        }
        if (isFirst) {
            int delayMs = context.settings().initialDelayMs();
            joinsDueMs = now + delayMs;
            latestJoinsDueMs = now + Math.max(delayMs, members.rebalanceMsMax());
        } else {
            joinsDueMs = now + members.rebalanceMsMax();
            latestJoinsDueMs = Long.MIN_VALUE;
        }
        completeIfAllJoined(context);
    }

    private void completeIfAllJoined(GroupContext context) {
        // Without this wait the first member of an empty group would always form a generation alone.
        boolean mayMoreCome = latestJoinsDueMs > context.nowMs() && joinsDueMs > context.nowMs();
        if (!mayMoreCome && members.all().stream().allMatch(ClassicMember::waitsForJoin)) {
            complete(context);
        }
    }

    private void onJoinTimeout(GroupContext context) {
        long now = context.nowMs();
        if (hasNewJoin && latestJoinsDueMs > now) {
            hasNewJoin = false;
            joinsDueMs = Math.min(now + context.settings().initialDelayMs(), latestJoinsDueMs);
            if (joinsDueMs > now) {
                return;
            }
        }
        // A static member may be away for its session timeout without losing its place. All others had their chance.
        List<ClassicMember> missing = members.all().stream()
                .filter(member -> !member.waitsForJoin() && !member.isStatic())
                .toList();
        missing.forEach(members::remove);
        if (members.isEmpty()) {
            becomeEmpty(context);
        } else if (members.all().stream().anyMatch(ClassicMember::waitsForJoin)) {
            complete(context);
        } else {
            // No member has joined that could lead. One of them comes, or their sessions end.
            latestJoinsDueMs = Long.MIN_VALUE;
            joinsDueMs = now + Math.max(1, members.rebalanceMsMax());
        }
    }

    private void complete(GroupContext context) {
        members.electAmongJoined();
        generationId++;
        protocolName = ClassicMembers.vote(
                members.all().stream().map(ClassicMember::protocols).toList());
        state = ClassicGroupState.COMPLETING;
        latestJoinsDueMs = Long.MIN_VALUE;
        syncsDueMs = context.nowMs() + members.rebalanceMsMax();
        for (ClassicMember member : members.all()) {
            if (member.waitsForJoin()) {
                member.expectSync();
                member.joinedGeneration();
                member.respond(joined(member), context);
            } else {
                member.missedJoin(generationId);
            }
        }
    }

    /** Builds a member's join response for the current generation. */
    Joined joined(ClassicMember member) {
        List<JoinedMember> all = members.leads(member) ? members.joined(protocolName) : List.of();
        return new Joined(generationId, protocolName, members.leaderId(), member.id(), all, false);
    }

    /** Returns true if the member can stay in the current generation with these protocols. */
    boolean fitsGeneration(ClassicMember member, String type, List<Protocol> offer) {
        return keepsProtocol(member, type, offer)
                && ClassicMember.metadata(offer, protocolName).equals(member.metadata(protocolName));
    }

    /**
     * Returns true if a new process of a static member can take over the former process's assignment. For consumers
     * only the subscribed topics are compared, because the generation and partitions in their metadata change with a
     * restart.
     */
    boolean canInheritAssignment(ClassicMember former, String type, List<Protocol> offer) {
        if (!keepsProtocol(former, type, offer)) {
            return false;
        }
        OpaqueBytes now = ClassicMember.metadata(offer, protocolName).orElseThrow();
        return former.metadata(protocolName)
                .filter(before -> now.equals(before)
                        || (type.equals(ConsumerProtocolCodec.PROTOCOL_TYPE)
                                && ConsumerProtocolCodec.topics(now).equals(ConsumerProtocolCodec.topics(before))
                                && ConsumerProtocolCodec.keepsAllItOwned(before, former.assignment())))
                .isPresent();
    }

    private boolean keepsProtocol(ClassicMember member, String type, List<Protocol> offer) {
        List<List<Protocol>> offers = members.all().stream()
                .map(each -> each == member ? offer : each.protocols())
                .toList();
        return protocolType.equals(type)
                && ClassicMember.metadata(offer, protocolName).isPresent()
                && ClassicMembers.vote(offers).equals(protocolName);
    }

    // ---- assigning

    /** The generation as it would be written with these assignments. */
    ClassicGeneration generation(Map<String, OpaqueBytes> assignments, GroupContext context) {
        long topicsHash = ReplacedTopicFence.hash(members, this, assignments, context);
        return new ClassicGeneration(
                        protocolType,
                        generationId,
                        protocolName,
                        members.leaderId(),
                        members.states(assignments),
                        context.wallMs(),
                        topicsHash)
                .shrunkTo(context.settings().generationBytesMax());
    }

    /** Persists the generation, and completes the pending SyncGroup requests. */
    void assign(ClassicGeneration generation, GroupContext context) {
        context.append(List.of(new ClassicGroup(groupId, generation)));
        for (ClassicMember member : members.all()) {
            if (member.waitsForSync()) {
                member.respond(new Synced(member.assignment()), context);
            }
        }
    }

    // ---- leaving

    /** Starts or advances a rebalance after members were removed, or marks the group as empty. */
    void membersRemoved(GroupContext context) {
        if (members.isEmpty()) {
            becomeEmpty(context);
        } else if (state == ClassicGroupState.PREPARING) {
            completeIfAllJoined(context);
        } else {
            begin(context);
        }
    }

    private void becomeEmpty(GroupContext context) {
        generationId++;
        protocolName = "";
        assign(generation(Map.of(), context), context);
    }

    // ---- time

    long nextDeadlineMs() {
        return switch (state) {
            case EMPTY -> Long.MAX_VALUE;
            case PREPARING -> joinsDueMs;
            case COMPLETING, STABLE -> syncsDueMs;
        };
    }

    void tick(GroupContext context) {
        if (state == ClassicGroupState.PREPARING && joinsDueMs <= context.nowMs()) {
            onJoinTimeout(context);
        } else if (syncsDueMs <= context.nowMs()) {
            syncsDueMs = Long.MAX_VALUE;
            List<ClassicMember> silent =
                    members.all().stream().filter(ClassicMember::isSyncPending).toList();
            silent.forEach(members::remove);
            if (!silent.isEmpty()) {
                membersRemoved(context);
            }
        }
    }

    /** Installs a persisted generation as the current one. */
    void replay(ClassicGeneration generation) {
        members.replay(generation);
        generationId = generation.generationId();
        protocolType = generation.protocolType();
        protocolName = generation.protocolName();
        if (members.isEmpty()) {
            state = ClassicGroupState.EMPTY;
            emptySinceMs = generation.writtenAtMs();
            syncsDueMs = Long.MAX_VALUE;
        } else {
            state = ClassicGroupState.STABLE;
        }
    }
}
