package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupRecord.ConsumerGroup;
import io.lograft.broker.group.GroupRecord.ConsumerMember;
import io.lograft.broker.group.GroupRecord.ConsumerMemberState;
import io.lograft.broker.group.GroupRecord.CurrentAssignment;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.invariant.Check;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Moves the members of a consumer group towards their target assignments (KIP-848), and appends the changes to the
 * group coordinator's log. {@link MemberAssignmentState} lists the states and epochs of a member, and
 * {@link MemberReconciliationRules} computes each step.
 *
 * <p>A member's assignment changes only when the member can be notified: when its heartbeat arrives, or while the
 * coordinator is holding back a heartbeat response. A static member that has left temporarily consumes nothing, so its
 * assignment changes at once.
 */
final class ConsumerGroupReconciler {
    private static final int HEARTBEAT_MS_MAX = 3_000;

    private final String groupId;
    private final ConsumerGroupMembers members = new ConsumerGroupMembers();
    private TargetAssignment target = TargetAssignment.NONE;

    /** The group epoch. Only a replayed record changes it, so it equals the epoch in the log. */
    private int epoch;

    private long writtenAtMs;

    ConsumerGroupReconciler(String groupId) {
        this.groupId = groupId;
    }

    void replay(ConsumerGroup record) {
        epoch = record.epoch();
        writtenAtMs = record.writtenAtMs();
    }

    void replay(ConsumerMember record) {
        members.replay(record);
    }

    void loaded(GroupContext context) {
        members.loaded();
        removeSecondOwners(context);
        target = TargetAssignment.of(states(), context.topics());
        for (ConsumerGroupMember member : members.view()) {
            member.holdsAllSince(0);
            member.session().restart(context.nowMs(), member.state().timeouts());
            startRevocationTimeout(member, context);
        }
        if (members.view().stream().anyMatch(this::holdsOutsideTarget)) {
            Change change = new Change(context);
            change.raiseEpoch();
            change.append();
        }
        reconcileWaiting(context);
    }

    /**
     * Removes the members that hold another member's partition, so that they join again. The log can lack a revocation after a
     * damaged range was given up.
     */
    private void removeSecondOwners(GroupContext context) {
        Change change = new Change(context);
        for (ConsumerGroupMember member : members.view()) {
            if (Stream.concat(member.assigned().stream(), member.revoking().stream())
                    .anyMatch(partition -> !members.isFreeFor(member.id(), partition))) {
                change.raiseEpoch();
                change.remove(member.id());
            }
        }
        change.append();
    }

    /**
     * Returns whether the member owns a partition outside its target. After loading, that needs a new group epoch,
     * because the previous coordinator assigned the partition in the current one.
     */
    private boolean holdsOutsideTarget(ConsumerGroupMember member) {
        return !target.of(member.id()).containsAll(member.assigned());
    }

    ConsumerGroupMembers members() {
        return members;
    }

    int epoch() {
        return epoch;
    }

    /** Returns when the group epoch last changed. */
    long writtenAtMs() {
        return writtenAtMs;
    }

    String assignorName() {
        return members.isEmpty() ? "" : target.assignorName();
    }

    boolean subscribesTo(TopicId topic) {
        return target.covers(topic);
    }

    /**
     * Returns true if partitions that a member has named may be those of a former topic of that name. The member then
     * still holds a topic that no subscription covers any more, and names a partition that it does not hold.
     */
    boolean mayMeanFormerTopic(ConsumerGroupMember member, Collection<PartitionId> named) {
        return !member.holdsAll(named)
                && Stream.concat(member.assigned().stream(), member.revoking().stream())
                        .anyMatch(held -> !subscribesTo(held.topic()));
    }

    List<PartitionId> targetOf(ConsumerGroupMember member) {
        return List.copyOf(target.of(member.id()));
    }

    /** Returns whether every member owns exactly its target. */
    boolean isStable() {
        return members.view().stream().allMatch(member -> stateOf(member) == MemberAssignmentState.STABLE);
    }

    private MemberAssignmentState stateOf(ConsumerGroupMember member) {
        return MemberAssignmentState.of(member.assigned(), member.revoking(), target.of(member.id()));
    }

    /**
     * Adds a member that joins or rejoins. It keeps the partitions that stay in its target, because it may still read
     * them: an earlier join request can arrive after a later one has got its response.
     */
    void join(ConsumerMemberState declared, GroupContext context) {
        Change change = new Change(context);
        change.raiseEpoch();
        computeTarget(statesWith(declared, Set.of()), context);
        CurrentAssignment next = nextAssignment(declared, context);
        change.put(withEpoch(declared, next, change.groupEpoch));
        change.append();
        members.find(declared.identity().memberId()).orElseThrow().holdsAllSince(epoch);
        reconcileWaiting(context);
    }

    /** Replaces a static member by a new member with the same instance id, which inherits its partitions. */
    void replaceStaticMember(ConsumerGroupMember away, ConsumerMemberState declared, GroupContext context) {
        Change change = new Change(context);
        change.remove(away.id());
        if (declared.subscription().equals(away.state().subscription())) {
            target = target.renamed(away.id(), declared.identity().memberId());
        } else {
            change.raiseEpoch();
            computeTarget(statesWith(declared, Set.of(away.id())), context);
        }
        reconcile(declared, Optional.of(away.state()), change);
        change.append();
        reconcileWaiting(context);
    }

    /**
     * Adds a member of the classic protocol that joins, rejoins, or replaces a static member. It always gets a new
     * epoch, which fences its earlier commits.
     *
     * @param owned the partitions that it still reads; any other partition that it must revoke is released at once
     */
    void joinClassic(
            ConsumerMemberState declared,
            Optional<ConsumerGroupMember> former,
            Set<PartitionId> owned,
            GroupContext context) {
        String id = declared.identity().memberId();
        Change change = new Change(context);
        Optional<String> formerId = former.map(ConsumerGroupMember::id);
        formerId.filter(other -> !other.equals(id)).ifPresent(change::remove);
        if (former.filter(member -> member.state().subscription().equals(declared.subscription()))
                .isPresent()) {
            target = target.renamed(formerId.orElseThrow(), id);
        } else {
            change.raiseEpoch();
            computeTarget(statesWith(declared, formerId.map(Set::of).orElse(Set.of())), context);
        }
        CurrentAssignment kept = MemberReconciliationRules.releaseRevoked(nextAssignment(declared, context), owned);
        CurrentAssignment next = nextAssignment(withEpoch(declared, kept, declared.memberEpoch()), context);
        change.put(withEpoch(declared, next, change.epochAbove(declared.memberEpoch())));
        change.append();
        reconcileWaiting(context);
    }

    /** Returns whether the member must revoke partitions, or can get new ones now. */
    boolean canReconcile(ConsumerGroupMember member) {
        return switch (stateOf(member)) {
            case STABLE -> false;
            case UNREVOKED_PARTITIONS -> true;
            case UNRELEASED_PARTITIONS ->
                target.of(member.id()).stream()
                        .anyMatch(partition -> !member.holds(partition) && members.isFreeFor(member.id(), partition));
        };
    }

    /** Applies the state from a member's request. Writes no record if nothing changes. */
    void update(ConsumerGroupMember member, ConsumerMemberState declared, GroupContext context) {
        Change change = new Change(context);
        if (!declared.subscription().equals(member.state().subscription())) {
            change.raiseEpoch();
            computeTarget(statesWith(declared, Set.of()), context);
        }
        reconcile(declared, Optional.of(member.state()), change);
        if (change.append()) {
            reconcileWaiting(context);
        }
    }

    /** Removes these members, and fails their pending heartbeats with {@code UNKNOWN_MEMBER} and the given reason. */
    void remove(SortedMap<String, String> reasonsById, GroupContext context) {
        Change change = new Change(context);
        change.raiseEpoch();
        SortedMap<Long, String> refused = new TreeMap<>();
        reasonsById.forEach((id, reason) -> {
            change.remove(id);
            members.find(id).orElseThrow().session().endWait().ifPresent(wait -> refused.put(wait.requestId(), reason));
        });
        change.append();
        refused.forEach((requestId, reason) -> context.refuse(requestId, ErrorCode.UNKNOWN_MEMBER, reason));
        computeTarget(states(), context);
        reconcileWaiting(context);
    }

    void topicsChanged(GroupContext context) {
        if (!members.isEmpty() && target.isOutdated(states(), context.topics())) {
            Change change = new Change(context);
            change.raiseEpoch();
            change.append();
            computeTarget(states(), context);
            reconcileWaiting(context);
        }
    }

    /**
     * Reconciles the members that have left temporarily, which releases partitions, and then those with a pending
     * heartbeat. Completes the heartbeats whose response has changed.
     */
    void reconcileWaiting(GroupContext context) {
        reconcileAll(member -> member.state().isAway(), context);
        reconcileAll(member -> member.session().waiting().isPresent(), context);
        for (ConsumerGroupMember member : members.view()) {
            if (member.session()
                    .waiting()
                    .filter(wait -> wait.hasResponseChanged(member))
                    .isPresent()) {
                completeHeartbeat(member, context);
            }
        }
    }

    private void reconcileAll(Predicate<ConsumerGroupMember> which, GroupContext context) {
        Change change = new Change(context);
        members.all().stream()
                .filter(which)
                .forEach(member -> reconcile(member.state(), Optional.of(member.state()), change));
        change.append();
    }

    /** Completes the member's pending heartbeat, if any, with its current assignment. */
    void completeHeartbeat(ConsumerGroupMember member, GroupContext context) {
        member.session().endWait().ifPresent(wait -> context.reply(wait.requestId(), heartbeatReply(member)));
    }

    GroupReply.Assigned heartbeatReply(ConsumerGroupMember member) {
        return new GroupReply.Assigned(member.state().memberEpoch(), member.assigned(), heartbeatIntervalMs(member));
    }

    static int heartbeatIntervalMs(ConsumerGroupMember member) {
        return Math.min(
                HEARTBEAT_MS_MAX, member.state().timeouts().sessionMs() / GroupMemberTimeouts.HEARTBEATS_PER_SESSION);
    }

    /** Returns how long a heartbeat may be pending, so that the next one arrives well within the session timeout. */
    static long longestWaitMs(ConsumerGroupMember member) {
        return member.state().timeouts().sessionMs() / GroupMemberTimeouts.HEARTBEATS_PER_SESSION;
    }

    private void reconcile(ConsumerMemberState declared, Optional<ConsumerMemberState> before, Change change) {
        CurrentAssignment next = nextAssignment(declared, change.context);
        CurrentAssignment stored = before.orElse(declared).holdings();
        int memberEpoch = switch (MemberReconciliationRules.epochChange(stored, declared.holdings(), next)) {
            case KEEP -> declared.memberEpoch();
            case CATCH_UP -> change.groupEpoch;
            case RAISE -> {
                Check.that(!declared.isAway(), "a member that has left temporarily gets partitions");
                yield change.epochAbove(declared.memberEpoch());
            }
        };
        ConsumerMemberState advanced = withEpoch(declared, next, memberEpoch);
        if (before.filter(advanced::equals).isEmpty()) {
            change.put(advanced);
        }
    }

    private CurrentAssignment nextAssignment(ConsumerMemberState declared, GroupContext context) {
        String id = declared.identity().memberId();
        return declared.isAway()
                ? MemberReconciliationRules.stepWhileAway(declared.holdings(), target.of(id))
                : MemberReconciliationRules.step(
                        declared.holdings(),
                        target.of(id),
                        partition -> members.isFreeFor(id, partition),
                        context.wallMs());
    }

    private static ConsumerMemberState withEpoch(
            ConsumerMemberState declared, CurrentAssignment holdings, int memberEpoch) {
        return new ConsumerMemberState(
                declared.identity(),
                declared.timeouts(),
                declared.subscription(),
                memberEpoch,
                declared.joinedAtMs(),
                holdings,
                declared.isAway(),
                declared.classicProtocols());
    }

    private void computeTarget(Collection<ConsumerMemberState> states, GroupContext context) {
        target = TargetAssignment.of(states, context.topics());
    }

    private List<ConsumerMemberState> states() {
        return members.view().stream().map(ConsumerGroupMember::state).toList();
    }

    private Collection<ConsumerMemberState> statesWith(ConsumerMemberState declared, Set<String> without) {
        SortedMap<String, ConsumerMemberState> states = new TreeMap<>();
        members.view().forEach(member -> states.put(member.id(), member.state()));
        states.keySet().removeAll(without);
        states.put(declared.identity().memberId(), declared);
        return states.values();
    }

    private void startRevocationTimeout(ConsumerGroupMember member, GroupContext context) {
        member.session()
                .expectRevocation(
                        member.revoking(),
                        context.nowMs() + member.state().timeouts().rebalanceMs());
    }

    /** Collects records for one batch, so that the next coordinator sees all of them or none. */
    private final class Change {
        private final GroupContext context;
        private final List<GroupRecord> records = new ArrayList<>();
        private final List<String> touched = new ArrayList<>();
        private int groupEpoch = epoch;

        Change(GroupContext context) {
            this.context = context;
        }

        void raiseEpoch() {
            groupEpoch = epoch + 1;
        }

        /** Returns the group epoch, after raising it if the member already has it. */
        int epochAbove(int memberEpoch) {
            if (memberEpoch >= groupEpoch) {
                raiseEpoch();
            }
            return groupEpoch;
        }

        void put(ConsumerMemberState state) {
            String id = state.identity().memberId();
            records.add(new ConsumerMember(groupId, id, Optional.of(state)));
            touched.add(id);
        }

        void remove(String memberId) {
            records.add(new ConsumerMember(groupId, memberId, Optional.empty()));
        }

        /** Appends and applies the records. Returns false if there are none. */
        boolean append() {
            if (groupEpoch != epoch) {
                records.addFirst(new ConsumerGroup(groupId, groupEpoch, context.wallMs()));
            }
            if (records.isEmpty()) {
                return false;
            }
            context.append(records);
            Check.equal(epoch, groupEpoch, "the group epoch after its records were appended");
            touched.forEach(id -> startRevocationTimeout(members.find(id).orElseThrow(), context));
            return true;
        }
    }
}
