package io.lograft.client.core.group;

import io.lograft.client.assign.Assignor;
import io.lograft.client.assign.MemberSubscription;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.ReplacedNames;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The SDK consumer's state machine for the classic group protocol, in which the group leader assigns the partitions. In
 * an eager rebalance, the consumer revokes all its partitions before it rejoins. If all its assignors are cooperative,
 * the consumer instead keeps reading, and revokes only the partitions that the new assignment removes. It then rejoins
 * so that other members get them.
 *
 * <pre>
 * state     the consumer
 * OUT       is not subscribed, or has failed
 * JOINING   waits for the response to its join request
 * SYNCING   has joined, and waits for its assignment
 * STABLE    has its assignment, and sends heartbeats, even while it revokes partitions
 * LEAVING   waits for the response to its leave request
 * STALE     has left because the application did not poll, and rejoins at the next poll
 * </pre>
 *
 * <p>Owned by: client loop.
 */
public final class ClassicMembership extends GroupMemberLifecycle {

    private final List<Assignor> assignors;
    private final boolean isCooperative;
    private final long heartbeatMs;

    private ClientMetadataSnapshot view = ClientMetadataSnapshot.EMPTY;
    private String memberId = "";
    private int generation = NO_EPOCH;
    private long incarnation = 1;
    private final Map<TopicPartition, PartitionId> owned = new TreeMap<>();
    private final Set<PartitionId> revoking = new TreeSet<>();
    /** Assigned, but not known to the metadata yet. */
    private final Set<TopicPartition> unknown = new TreeSet<>();
    /** Partitions that the last join claimed, and that its answer showed to be lost. */
    private Set<TopicPartition> lostByJoining = Set.of();
    /** True if the member must rejoin once its revocations are complete. */
    private boolean isJoinDue;
    /** The topics named in the last join. */
    private Set<String> joinedTopics = Set.of();
    /** As the leader: the shapes of all members' topics when it assigned; else null. */
    private Map<String, TopicShape> assignedTopics;

    private Set<String> groupTopics = Set.of();
    private AssignmentQuery assignmentQuery = AssignmentQuery.NONE;
    /** The assignments that the sync sends to the coordinator. */
    private Map<String, List<TopicPartition>> assignments = Map.of();

    /**
     * The state of the query for the group's assignment, which a leader needs if it did not compute that assignment
     * itself.
     */
    private enum AssignmentQuery {
        NONE,
        /** The query is the next request. */
        DUE,
        IN_FLIGHT,
        /** The query is retried after a heartbeat, which reveals the cause of the failure. */
        FAILED
    }

    /** The properties of a topic that its assignment depends on. */
    private record TopicShape(TopicId id, int partitionCount) {}

    /** Creates a member that has not joined. It offers the assignors in this order. */
    public ClassicMembership(GroupMembershipConfig config, List<Assignor> assignors, long heartbeatMs) {
        super(config);
        if (assignors.isEmpty()) {
            throw new IllegalArgumentException("a member of the classic protocol needs an assignor");
        }
        this.assignors = List.copyOf(assignors);
        this.isCooperative = assignors.stream().allMatch(Assignor::isCooperative);
        this.heartbeatMs = heartbeatMs;
    }

    @Override
    public String memberId() {
        return memberId;
    }

    @Override
    public int memberEpoch() {
        return isMember() ? generation : NO_EPOCH;
    }

    @Override
    void onProtocolEvent(GroupMemberEvent event, long nowMs, List<GroupMemberEffect> effects) {
        switch (event) {
            case GroupMemberEvent.Joined joined -> onJoined(joined, nowMs, effects);
            case GroupMemberEvent.Synced synced -> onSynced(synced, nowMs, effects);
            case GroupMemberEvent.Accepted accepted -> onAccepted(accepted, nowMs, effects);
            case GroupMemberEvent.Described described -> onDescribed(described, nowMs, effects);
            case GroupMemberEvent.Refused refused -> onRefused(refused, nowMs, effects);
            case GroupMemberEvent.RevocationCompleted completed -> onRevocationCompleted(completed, nowMs);
            case GroupMemberEvent.ViewChanged changed -> {
                view = changed.view();
                assignKnown(effects);
                rejoinIfOutdated(nowMs, effects);
            }
            default -> {}
        }
    }

    @Override
    void onResubscribed(long nowMs, List<GroupMemberEffect> effects) {
        // In the other states the subscription is compared once the member is stable.
        if (state == State.STABLE) {
            rejoin(nowMs, effects);
        }
    }

    @Override
    void join(long nowMs) {
        state = State.JOINING;
        isJoinDue = false;
        requests.sendNow(nowMs);
    }

    /** Leaves the group. A static member sends no request, and keeps its place until its session expires. */
    @Override
    void leave(long nowMs, List<GroupMemberEffect> effects) {
        boolean isJoining = state == State.JOINING && memberId.isEmpty();
        forgetAssignment();
        generation = NO_EPOCH;
        state = State.LEAVING;
        if (config.isStatic()) {
            left(nowMs, effects);
        } else if (!isJoining) {
            requests.sendNow(nowMs);
        } // Else: the coordinator is about to tell the id to leave with.
    }

    private void left(long nowMs, List<GroupMemberEffect> effects) {
        memberId = "";
        finishLeaving(nowMs, effects);
    }

    // ---- joining

    private void onJoined(GroupMemberEvent.Joined joined, long nowMs, List<GroupMemberEffect> effects) {
        if (!requests.awaits(joined.number())) {
            return;
        }
        memberId = joined.memberId();
        requests.resetBackoff();
        requests.sendNow(nowMs);
        if (state == State.JOINING) {
            boolean hasMissedOne = joined.generation() != generation && joined.generation() != generation + 1;
            // Its partitions may have had another reader in that generation.
            lostByJoining = hasMissedOne ? Set.copyOf(owned.keySet()) : Set.of();
            if (!lostByJoining.isEmpty()) {
                loseAll(effects);
            }
            generation = joined.generation();
            state = State.SYNCING;
            assignedTopics = null;
            assignmentQuery = AssignmentQuery.NONE;
            assignments = Map.of();
            if (joined.leaderId().equals(memberId)) {
                assign(joined);
            }
        }
    }

    /** Computes the group's assignment as its leader. */
    private void assign(GroupMemberEvent.Joined joined) {
        groupTopics = new TreeSet<>();
        joined.members().values().forEach(member -> groupTopics.addAll(member.topics()));
        if (joined.skipsAssignment()) {
            assignmentQuery = AssignmentQuery.DUE;
            return;
        }
        assignedTopics = shapesOf(groupTopics);
        Map<String, Integer> counts = new HashMap<>();
        assignedTopics.forEach((topic, seen) -> counts.put(topic, seen.partitionCount()));
        assignments = assignors.stream()
                .filter(assignor -> assignor.name().equals(joined.assignor()))
                .findFirst()
                .map(assignor -> assignor.assign(counts, joined.members()))
                .orElse(Map.of()); // Cannot be: only an assignor that all members offer is chosen.
    }

    private Map<String, TopicShape> shapesOf(Set<String> topics) {
        Map<String, TopicShape> seen = new TreeMap<>();
        for (String topic : topics) {
            view.topic(topic)
                    .ifPresent(found -> seen.put(
                            topic, new TopicShape(found.id(), found.partitions().size())));
        }
        return seen;
    }

    private void onSynced(GroupMemberEvent.Synced synced, long nowMs, List<GroupMemberEffect> effects) {
        if (!requests.awaits(synced.number()) || state != State.SYNCING) {
            return;
        }
        state = State.STABLE;
        requests.stopWaiting();
        requests.resetBackoff();
        requests.sendAt(assignmentQuery == AssignmentQuery.DUE ? nowMs : nowMs + heartbeatMs);
        unknown.clear();
        unknown.addAll(synced.partitions());
        Set<PartitionId> kept = new HashSet<>();
        for (TopicPartition partition : synced.partitions()) {
            idOf(partition).ifPresent(kept::add);
        }
        Set<PartitionId> revoked = new TreeSet<>(owned.values());
        revoked.removeAll(kept);
        revoke(revoked, effects);
        // Partitions that this member claimed but does not keep reach other members only after it rejoins without them.
        isJoinDue = !revoked.isEmpty() || !synced.partitions().containsAll(lostByJoining);
        lostByJoining = Set.of();
        assignKnown(effects);
        joinIfReady(nowMs);
        rejoinIfOutdated(nowMs, effects);
    }

    private void revoke(Set<PartitionId> partitions, List<GroupMemberEffect> effects) {
        Set<PartitionId> fresh = new TreeSet<>(partitions);
        fresh.removeAll(revoking);
        revoking.addAll(fresh);
        if (!fresh.isEmpty()) {
            effects.add(new GroupMemberEffect.Revoke(incarnation, fresh));
        }
    }

    private void assignKnown(List<GroupMemberEffect> effects) {
        Set<PartitionId> added = new TreeSet<>();
        for (TopicPartition partition : List.copyOf(unknown)) {
            Optional<PartitionId> id = idOf(partition);
            boolean isGoing = owned.containsKey(partition) && revoking.contains(owned.get(partition));
            if (id.isPresent() && !isGoing) {
                unknown.remove(partition);
                if (!id.get().equals(owned.put(partition, id.get()))) {
                    added.add(id.get());
                }
            }
        }
        if (!added.isEmpty()) {
            effects.add(new GroupMemberEffect.Assign(incarnation, added));
        }
    }

    private Optional<PartitionId> idOf(TopicPartition partition) {
        return view.topic(partition.topic())
                .filter(topic -> partition.partition() < topic.partitions().size())
                .map(topic -> new PartitionId(topic.id(), partition.partition()));
    }

    // ---- joining again

    private Set<String> topics() {
        Set<String> topics = new TreeSet<>(subscription.topics());
        if (!subscription.pattern().isEmpty()) {
            view.topics().keySet().stream()
                    .filter(name -> !name.startsWith("__") && !ReplacedNames.isReplaced(name))
                    .filter(name -> name.matches(subscription.pattern()))
                    .forEach(topics::add);
        }
        return topics;
    }

    private void rejoinIfOutdated(long nowMs, List<GroupMemberEffect> effects) {
        boolean isOutdated = state == State.STABLE
                && !isJoinDue
                && (!topics().equals(joinedTopics)
                        || (assignedTopics != null && !shapesOf(groupTopics).equals(assignedTopics)));
        if (isOutdated) {
            rejoin(nowMs, effects);
        }
    }

    /** Revokes the partitions that a rebalance requires, and then rejoins. */
    private void rejoin(long nowMs, List<GroupMemberEffect> effects) {
        isJoinDue = true;
        Set<String> topics = topics();
        Set<PartitionId> going = new TreeSet<>();
        owned.forEach((partition, id) -> {
            if (!isCooperative || !topics.contains(partition.topic())) {
                going.add(id);
            }
        });
        revoke(going, effects);
        joinIfReady(nowMs);
    }

    private void joinIfReady(long nowMs) {
        if (isJoinDue && revoking.isEmpty() && state == State.STABLE) {
            join(nowMs);
        }
    }

    private void onRevocationCompleted(GroupMemberEvent.RevocationCompleted completed, long nowMs) {
        if (completed.incarnation() != incarnation) {
            return;
        }
        owned.values().removeAll(completed.partitions());
        revoking.removeAll(completed.partitions());
        joinIfReady(nowMs);
    }

    private void onAccepted(GroupMemberEvent.Accepted accepted, long nowMs, List<GroupMemberEffect> effects) {
        if (!requests.awaits(accepted.number())) {
            return;
        }
        requests.stopWaiting();
        requests.resetBackoff();
        requests.sendAt(nowMs + heartbeatMs);
        assignmentQuery = assignmentQuery == AssignmentQuery.FAILED ? AssignmentQuery.DUE : assignmentQuery;
        if (state == State.LEAVING) {
            left(nowMs, effects);
        }
    }

    /**
     * Rejoins if the existing assignment does not match the topics. They may have changed after the previous leader
     * died.
     */
    private void onDescribed(GroupMemberEvent.Described described, long nowMs, List<GroupMemberEffect> effects) {
        if (!requests.awaits(described.number())) {
            return;
        }
        assignmentQuery = AssignmentQuery.NONE;
        requests.resetBackoff();
        requests.sendNow(nowMs);
        Map<String, Integer> counts = new HashMap<>();
        new TreeSet<>(described.partitions()).forEach(partition -> counts.merge(partition.topic(), 1, Integer::sum));
        assignedTopics = shapesOf(groupTopics);
        assignedTopics.replaceAll((topic, seen) -> new TopicShape(seen.id(), counts.getOrDefault(topic, 0)));
        rejoinIfOutdated(nowMs, effects);
    }

    private void onRefused(GroupMemberEvent.Refused refused, long nowMs, List<GroupMemberEffect> effects) {
        if (!requests.awaits(refused.number())) {
            return;
        }
        requests.stopWaiting();
        if (assignmentQuery == AssignmentQuery.IN_FLIGHT) {
            assignmentQuery = AssignmentQuery.FAILED;
            requests.sendAt(nowMs);
            return;
        }
        ErrorCode code = refused.failure().code();
        if (state == State.LEAVING) {
            if (code.isRetriable() && !memberId.isEmpty() && requests.mayRetryLeave()) {
                requests.backOff(nowMs);
            } else {
                left(nowMs, effects);
            }
        } else if (code == ErrorCode.REBALANCE_IN_PROGRESS && state == State.STABLE) {
            requests.sendAt(nowMs + heartbeatMs);
            rejoin(nowMs, effects);
        } else if (code == ErrorCode.REBALANCE_IN_PROGRESS && state == State.SYNCING) {
            join(nowMs);
        } else if (code == ErrorCode.UNKNOWN_MEMBER || code == ErrorCode.ILLEGAL_GENERATION) {
            expelled(code, nowMs, effects);
        } else if (code.isRetriable()) {
            requests.backOff(nowMs);
        } else {
            fail(refused.failure(), effects);
        }
    }

    private void expelled(ErrorCode code, long nowMs, List<GroupMemberEffect> effects) {
        boolean isRepeated = state == State.JOINING;
        if (code == ErrorCode.UNKNOWN_MEMBER) {
            memberId = "";
        }
        loseAll(effects);
        join(nowMs);
        if (isRepeated) {
            requests.backOff(nowMs);
        }
    }

    private void fail(Failure failure, List<GroupMemberEffect> effects) {
        loseAll(effects);
        state = State.OUT;
        memberId = "";
        effects.add(new GroupMemberEffect.Fail(failure));
    }

    @Override
    void loseAll(List<GroupMemberEffect> effects) {
        if (!owned.isEmpty()) {
            effects.add(new GroupMemberEffect.Lose(new TreeSet<>(owned.values())));
        }
        generation = NO_EPOCH;
        forgetAssignment();
    }

    private void forgetAssignment() {
        incarnation++;
        owned.clear();
        revoking.clear();
        unknown.clear();
        isJoinDue = false;
        assignedTopics = null;
        assignmentQuery = AssignmentQuery.NONE;
    }

    // ---- sending

    @Override
    GroupMemberEffect nextRequest(long number, long nowMs) {
        ClassicGroupRequest call = switch (state) {
            case JOINING -> joinCall();
            case SYNCING -> new ClassicGroupRequest.Sync(generation, memberId, assignments);
            case LEAVING -> new ClassicGroupRequest.Leave(memberId);
            default ->
                assignmentQuery == AssignmentQuery.DUE
                        ? new ClassicGroupRequest.Describe()
                        : new ClassicGroupRequest.Heartbeat(generation, memberId);
        };
        assignmentQuery = call instanceof ClassicGroupRequest.Describe ? AssignmentQuery.IN_FLIGHT : assignmentQuery;
        return new GroupMemberEffect.Call(number, call);
    }

    private ClassicGroupRequest.Join joinCall() {
        joinedTopics = topics();
        List<TopicPartition> reading = isCooperative ? new ArrayList<>(owned.keySet()) : List.of();
        MemberSubscription joinSubscription = new MemberSubscription(
                joinedTopics,
                reading,
                generation == NO_EPOCH ? Optional.empty() : Optional.of(generation),
                config.isStatic() ? Optional.of(config.instanceId()) : Optional.empty());
        return new ClassicGroupRequest.Join(
                memberId,
                joinSubscription,
                assignors.stream().map(Assignor::name).toList());
    }
}
