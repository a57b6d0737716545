package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupRecord.ConsumerGroup;
import io.lograft.broker.group.GroupRecord.ConsumerMember;
import io.lograft.broker.group.GroupRecord.ConsumerMemberState;
import io.lograft.broker.group.GroupRecord.Holdings;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.Timeouts;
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

/**
 * The members, their targets, and the steps by which they get there. Members are moved when they can be told: with
 * their heartbeat, or at once while one waits for its answer.
 */
final class MemberAssignments {
    private static final int HEARTBEAT_MS_MAX = 3_000;

    private final String groupId;
    private final Members members = new Members();
    private TargetAssignment target = TargetAssignment.NONE;
    private int epoch;
    private long writtenAtMs;

    MemberAssignments(String groupId) {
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
        target = TargetAssignment.of(states(), context.topics());
        for (Member member : members.view()) {
            member.holdsAllSince(0);
            member.session().restart(context.nowMs(), member.state().timeouts());
            expectToGiveUp(member, context);
        }
        if (members.view().stream().anyMatch(this::holdsOutsideTarget)) {
            Change change = new Change(context);
            change.raiseEpoch();
            change.append();
        }
        settle(context);
    }

    /** The target may be another than the last coordinator's, of whose epoch the member was told that it owns these. */
    private boolean holdsOutsideTarget(Member member) {
        return !target.of(member.id()).containsAll(member.assigned());
    }

    Members members() {
        return members;
    }

    int epoch() {
        return epoch;
    }

    /** The time of the last change of the group epoch. */
    long writtenAtMs() {
        return writtenAtMs;
    }

    String assignorName() {
        return members.isEmpty() ? "" : target.assignorName();
    }

    boolean subscribesTo(TopicId topic) {
        return target.covers(topic);
    }

    List<PartitionId> targetOf(Member member) {
        return List.copyOf(target.of(member.id()));
    }

    /** True if every member holds exactly its target. */
    boolean isSettled() {
        return members.view().stream()
                .allMatch(member ->
                        member.revoking().isEmpty() && member.assigned().equals(target.of(member.id())));
    }

    /**
     * A member joins, or rejoins. It keeps the partitions that stay in its target, for nothing proves that it reads
     * nothing: an earlier request to join may arrive after a later one was answered.
     */
    void enter(ConsumerMemberState declared, GroupContext context) {
        Change change = new Change(context);
        change.raiseEpoch();
        retarget(statesWith(declared, Set.of()), context);
        Holdings next = step(declared, context);
        change.put(withEpoch(declared, next, change.groupEpoch));
        change.append();
        members.find(declared.identity().memberId()).orElseThrow().holdsAllSince(epoch);
        settle(context);
    }

    /** Replaces a static member that is away by its successor. */
    void takeOver(Member away, ConsumerMemberState declared, GroupContext context) {
        Change change = new Change(context);
        change.remove(away.id());
        if (declared.subscription().equals(away.state().subscription())) {
            target = target.renamed(away.id(), declared.identity().memberId());
        } else {
            change.raiseEpoch();
            retarget(statesWith(declared, Set.of(away.id())), context);
        }
        advance(declared, Optional.of(away.state()), change);
        change.append();
        settle(context);
    }

    /**
     * A classic member joins, joins again, or replaces a static member. It gets a new epoch in any case, which fences
     * the commits that it sent before.
     *
     * @param owned the partitions that it goes on reading; those others that it is to give up are free at once
     */
    void enterClassic(
            ConsumerMemberState declared, Optional<Member> former, Set<PartitionId> owned, GroupContext context) {
        String id = declared.identity().memberId();
        Change change = new Change(context);
        Optional<String> formerId = former.map(Member::id);
        formerId.filter(other -> !other.equals(id)).ifPresent(change::remove);
        if (former.filter(member -> member.state().subscription().equals(declared.subscription()))
                .isPresent()) {
            target = target.renamed(formerId.orElseThrow(), id);
        } else {
            change.raiseEpoch();
            retarget(statesWith(declared, formerId.map(Set::of).orElse(Set.of())), context);
        }
        Holdings kept = Reconciliation.keptOfRevoking(step(declared, context), owned);
        Holdings next = step(withEpoch(declared, kept, declared.memberEpoch()), context);
        change.put(withEpoch(declared, next, change.epochAbove(declared.memberEpoch())));
        change.append();
        settle(context);
    }

    /** True if the member has partitions to give up, or can get further ones now. */
    boolean canMove(Member member) {
        Set<PartitionId> wanted = target.of(member.id());
        return !member.revoking().isEmpty()
                || holdsOutsideTarget(member)
                || wanted.stream()
                        .anyMatch(partition -> !member.holds(partition) && members.isFreeFor(member.id(), partition));
    }

    /** Applies the state that a member declares; where that changes nothing, nothing is written. */
    void update(Member member, ConsumerMemberState declared, GroupContext context) {
        Change change = new Change(context);
        if (!declared.subscription().equals(member.state().subscription())) {
            change.raiseEpoch();
            retarget(statesWith(declared, Set.of()), context);
        }
        advance(declared, Optional.of(member.state()), change);
        if (change.append()) {
            settle(context);
        }
    }

    /** Members are no more, for a reason each; requests of theirs that wait are refused. */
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
        retarget(states(), context);
        settle(context);
    }

    void topicsChanged(GroupContext context) {
        if (!members.isEmpty() && target.isOutdated(states(), context.topics())) {
            Change change = new Change(context);
            change.raiseEpoch();
            change.append();
            retarget(states(), context);
            settle(context);
        }
    }

    /**
     * Advances all members that can move: first those that are away, since that frees partitions, then those with a
     * waiting heartbeat.
     */
    void settle(GroupContext context) {
        advanceAll(member -> member.state().isAway(), context);
        advanceAll(member -> member.session().waiting().isPresent(), context);
        for (Member member : members.view()) {
            if (member.session().waiting().filter(wait -> wait.hasNews(member)).isPresent()) {
                endWait(member, context);
            }
        }
    }

    private void advanceAll(Predicate<Member> which, GroupContext context) {
        Change change = new Change(context);
        members.all().stream()
                .filter(which)
                .forEach(member -> advance(member.state(), Optional.of(member.state()), change));
        change.append();
    }

    /** Answers the member's waiting heartbeat, if any, with its current assignment. */
    void endWait(Member member, GroupContext context) {
        member.session().endWait().ifPresent(wait -> context.reply(wait.requestId(), answer(member)));
    }

    GroupReply.Assigned answer(Member member) {
        return new GroupReply.Assigned(member.state().memberEpoch(), member.assigned(), heartbeatIntervalMs(member));
    }

    static int heartbeatIntervalMs(Member member) {
        return Math.min(HEARTBEAT_MS_MAX, member.state().timeouts().sessionMs() / Timeouts.HEARTBEATS_PER_SESSION);
    }

    /** How long an answer may wait, so that the member's next heartbeat comes well within its session. */
    static long longestWaitMs(Member member) {
        return member.state().timeouts().sessionMs() / Timeouts.HEARTBEATS_PER_SESSION;
    }

    private void advance(ConsumerMemberState declared, Optional<ConsumerMemberState> before, Change change) {
        Holdings next = step(declared, change.context);
        int memberEpoch = declared.memberEpoch();
        if (Reconciliation.gainsPartitions(next, declared.holdings())) {
            memberEpoch = change.epochAbove(memberEpoch);
        } else if (next.revoking().isEmpty()
                && !before.orElse(declared).holdings().revoking().isEmpty()) {
            memberEpoch = change.groupEpoch;
        }
        ConsumerMemberState advanced = withEpoch(declared, next, memberEpoch);
        if (before.filter(advanced::equals).isEmpty()) {
            change.put(advanced);
        }
    }

    private Holdings step(ConsumerMemberState declared, GroupContext context) {
        String id = declared.identity().memberId();
        return declared.isAway()
                ? Reconciliation.stepWhileAway(declared.holdings(), target.of(id))
                : Reconciliation.step(
                        declared.holdings(),
                        target.of(id),
                        partition -> members.isFreeFor(id, partition),
                        context.wallMs());
    }

    private static ConsumerMemberState withEpoch(ConsumerMemberState declared, Holdings holdings, int memberEpoch) {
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

    private void retarget(Collection<ConsumerMemberState> states, GroupContext context) {
        target = TargetAssignment.of(states, context.topics());
    }

    private List<ConsumerMemberState> states() {
        return members.view().stream().map(Member::state).toList();
    }

    private Collection<ConsumerMemberState> statesWith(ConsumerMemberState declared, Set<String> without) {
        SortedMap<String, ConsumerMemberState> states = new TreeMap<>();
        members.view().forEach(member -> states.put(member.id(), member.state()));
        states.keySet().removeAll(without);
        states.put(declared.identity().memberId(), declared);
        return states.values();
    }

    private void expectToGiveUp(Member member, GroupContext context) {
        member.session()
                .expectToGiveUp(
                        member.revoking(),
                        context.nowMs() + member.state().timeouts().rebalanceMs());
    }

    /** Records of one batch, so that the next coordinator sees all of them or none. */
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

        /** An epoch that the member has not been told yet. */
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

        /** False where there is nothing to append. */
        boolean append() {
            if (groupEpoch != epoch) {
                records.addFirst(new ConsumerGroup(groupId, groupEpoch, context.wallMs()));
            }
            if (records.isEmpty()) {
                return false;
            }
            context.append(records);
            touched.forEach(id -> expectToGiveUp(members.find(id).orElseThrow(), context));
            return true;
        }
    }
}
