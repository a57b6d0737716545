package io.lograft.client.core.group;

import io.lograft.client.assign.Assignor;
import io.lograft.client.assign.MemberSubscription;
import io.lograft.client.core.ClusterView;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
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
 * The SDK consumer's state machine for the classic group protocol, in which a member assigns. In a rebalance it revokes
 * all partitions before it rejoins. If all its assignors are cooperative, it keeps reading, revokes only what the new
 * assignment removes, and rejoins so that others get those partitions.
 *
 * <pre>
 * OUT       not subscribed, or failed
 * JOINING   no answer yet to a join
 * SYNCING   joined, but not assigned
 * STABLE    assigned; sends heartbeats, also while the application gives partitions up
 * LEAVING   no answer yet to a leave
 * STALE     out of the group because the application did not poll; joins when it does
 * </pre>
 *
 * <p>Owned by: client loop.
 */
public final class ClassicMembership extends MemberLifecycle {

    private final List<Assignor> assignors;
    private final boolean isCooperative;
    private final long heartbeatMs;

    private ClusterView view = ClusterView.EMPTY;
    private String memberId = "";
    private int generation = NO_EPOCH;
    private long stay = 1;
    private final Map<TopicPartition, PartitionId> owned = new TreeMap<>();
    private final Set<PartitionId> givingUp = new TreeSet<>();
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
    private AssignmentQuery question = AssignmentQuery.NONE;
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
    public ClassicMembership(MembershipConfig config, List<Assignor> assignors, long heartbeatMs) {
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
    void onProtocolEvent(MemberEvent event, long nowMs, List<MemberEffect> effects) {
        if (event instanceof MemberEvent.Joined joined) {
            onJoined(joined, nowMs, effects);
        } else if (event instanceof MemberEvent.Synced synced) {
            onSynced(synced, nowMs, effects);
        } else if (event instanceof MemberEvent.Accepted accepted) {
            onAccepted(accepted, nowMs, effects);
        } else if (event instanceof MemberEvent.Described described) {
            onDescribed(described, nowMs, effects);
        } else if (event instanceof MemberEvent.Refused refused) {
            onRefused(refused, nowMs, effects);
        } else if (event instanceof MemberEvent.GaveUp gaveUp) {
            onGaveUp(gaveUp, nowMs);
        } else if (event instanceof MemberEvent.ViewChanged changed) {
            view = changed.view();
            assignKnown(effects);
            rejoinIfOutdated(nowMs, effects);
        }
    }

    @Override
    void onResubscribed(long nowMs, List<MemberEffect> effects) {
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
    void leave(long nowMs, List<MemberEffect> effects) {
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

    private void left(long nowMs, List<MemberEffect> effects) {
        memberId = "";
        finishLeaving(nowMs, effects);
    }

    // ---- joining

    private void onJoined(MemberEvent.Joined joined, long nowMs, List<MemberEffect> effects) {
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
            question = AssignmentQuery.NONE;
            assignments = Map.of();
            if (joined.leaderId().equals(memberId)) {
                assign(joined);
            }
        }
    }

    /** Computes the group's assignment as its leader. */
    private void assign(MemberEvent.Joined joined) {
        groupTopics = new TreeSet<>();
        joined.members().values().forEach(member -> groupTopics.addAll(member.topics()));
        if (joined.skipsAssignment()) {
            question = AssignmentQuery.DUE;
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

    private void onSynced(MemberEvent.Synced synced, long nowMs, List<MemberEffect> effects) {
        if (!requests.awaits(synced.number()) || state != State.SYNCING) {
            return;
        }
        state = State.STABLE;
        requests.stopWaiting();
        requests.resetBackoff();
        requests.sendAt(question == AssignmentQuery.DUE ? nowMs : nowMs + heartbeatMs);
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

    private void revoke(Set<PartitionId> partitions, List<MemberEffect> effects) {
        Set<PartitionId> fresh = new TreeSet<>(partitions);
        fresh.removeAll(givingUp);
        givingUp.addAll(fresh);
        if (!fresh.isEmpty()) {
            effects.add(new MemberEffect.Revoke(stay, fresh));
        }
    }

    private void assignKnown(List<MemberEffect> effects) {
        Set<PartitionId> added = new TreeSet<>();
        for (TopicPartition partition : List.copyOf(unknown)) {
            Optional<PartitionId> id = idOf(partition);
            boolean isGoing = owned.containsKey(partition) && givingUp.contains(owned.get(partition));
            if (id.isPresent() && !isGoing) {
                unknown.remove(partition);
                if (!id.get().equals(owned.put(partition, id.get()))) {
                    added.add(id.get());
                }
            }
        }
        if (!added.isEmpty()) {
            effects.add(new MemberEffect.Assign(stay, added));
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
                    .filter(name -> !name.startsWith("__") && name.matches(subscription.pattern()))
                    .forEach(topics::add);
        }
        return topics;
    }

    private void rejoinIfOutdated(long nowMs, List<MemberEffect> effects) {
        boolean isOutdated = state == State.STABLE
                && !isJoinDue
                && (!topics().equals(joinedTopics)
                        || (assignedTopics != null && !shapesOf(groupTopics).equals(assignedTopics)));
        if (isOutdated) {
            rejoin(nowMs, effects);
        }
    }

    /** Revokes the partitions that a rebalance requires, and then rejoins. */
    private void rejoin(long nowMs, List<MemberEffect> effects) {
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
        if (isJoinDue && givingUp.isEmpty() && state == State.STABLE) {
            join(nowMs);
        }
    }

    private void onGaveUp(MemberEvent.GaveUp gaveUp, long nowMs) {
        if (gaveUp.stay() != stay) {
            return;
        }
        owned.values().removeAll(gaveUp.partitions());
        givingUp.removeAll(gaveUp.partitions());
        joinIfReady(nowMs);
    }

    private void onAccepted(MemberEvent.Accepted accepted, long nowMs, List<MemberEffect> effects) {
        if (!requests.awaits(accepted.number())) {
            return;
        }
        requests.stopWaiting();
        requests.resetBackoff();
        requests.sendAt(nowMs + heartbeatMs);
        question = question == AssignmentQuery.FAILED ? AssignmentQuery.DUE : question;
        if (state == State.LEAVING) {
            left(nowMs, effects);
        }
    }

    /**
     * Rejoins if the existing assignment does not match the topics. They may have changed after the previous leader
     * died.
     */
    private void onDescribed(MemberEvent.Described described, long nowMs, List<MemberEffect> effects) {
        if (!requests.awaits(described.number())) {
            return;
        }
        question = AssignmentQuery.NONE;
        requests.resetBackoff();
        requests.sendNow(nowMs);
        Map<String, Integer> counts = new HashMap<>();
        new TreeSet<>(described.partitions()).forEach(partition -> counts.merge(partition.topic(), 1, Integer::sum));
        assignedTopics = shapesOf(groupTopics);
        assignedTopics.replaceAll((topic, seen) -> new TopicShape(seen.id(), counts.getOrDefault(topic, 0)));
        rejoinIfOutdated(nowMs, effects);
    }

    private void onRefused(MemberEvent.Refused refused, long nowMs, List<MemberEffect> effects) {
        if (!requests.awaits(refused.number())) {
            return;
        }
        requests.stopWaiting();
        if (question == AssignmentQuery.IN_FLIGHT) {
            question = AssignmentQuery.FAILED;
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

    private void expelled(ErrorCode code, long nowMs, List<MemberEffect> effects) {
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

    private void fail(Failure failure, List<MemberEffect> effects) {
        loseAll(effects);
        state = State.OUT;
        memberId = "";
        effects.add(new MemberEffect.Fail(failure));
    }

    @Override
    void loseAll(List<MemberEffect> effects) {
        if (!owned.isEmpty()) {
            effects.add(new MemberEffect.Lose(new TreeSet<>(owned.values())));
        }
        generation = NO_EPOCH;
        forgetAssignment();
    }

    private void forgetAssignment() {
        stay++;
        owned.clear();
        givingUp.clear();
        unknown.clear();
        isJoinDue = false;
        assignedTopics = null;
        question = AssignmentQuery.NONE;
    }

    // ---- sending

    @Override
    MemberEffect nextRequest(long number, long nowMs) {
        ClassicCall call = switch (state) {
            case JOINING -> joinCall();
            case SYNCING -> new ClassicCall.Sync(generation, memberId, assignments);
            case LEAVING -> new ClassicCall.Leave(memberId);
            default ->
                question == AssignmentQuery.DUE
                        ? new ClassicCall.Describe()
                        : new ClassicCall.Heartbeat(generation, memberId);
        };
        question = call instanceof ClassicCall.Describe ? AssignmentQuery.IN_FLIGHT : question;
        return new MemberEffect.Call(number, call);
    }

    private ClassicCall.Join joinCall() {
        joinedTopics = topics();
        List<TopicPartition> reading = isCooperative ? new ArrayList<>(owned.keySet()) : List.of();
        MemberSubscription told = new MemberSubscription(
                joinedTopics,
                reading,
                generation == NO_EPOCH ? Optional.empty() : Optional.of(generation),
                config.isStatic() ? Optional.of(config.instanceId()) : Optional.empty());
        return new ClassicCall.Join(
                memberId, told, assignors.stream().map(Assignor::name).toList());
    }
}
