package io.lograft.broker.group.sim;

import io.lograft.broker.group.Bytes;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupReply.CommitResult;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.MemberIdentity;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.client.assign.ConsumerProtocol;
import io.lograft.client.assign.MemberSubscription;
import io.lograft.client.core.ClusterView;
import io.lograft.client.core.Failure;
import io.lograft.client.core.RetryPolicy;
import io.lograft.client.core.group.ClassicCall;
import io.lograft.client.core.group.CommitPoint;
import io.lograft.client.core.group.CommitQueue;
import io.lograft.client.core.group.MemberEffect;
import io.lograft.client.core.group.MemberEvent;
import io.lograft.client.core.group.Membership;
import io.lograft.client.core.group.PendingAssignments;
import io.lograft.client.core.group.StartCommits;
import io.lograft.client.core.group.StartPositions;
import io.lograft.client.core.group.TopicSelection;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/** The SDK's member with the cores that decide in it: what {@code GroupRuntime} is to them, over simulated connections. */
final class SimSdkMember implements SimMember {
    private static final long CALL_MS = 3_000;
    private static final long COMMIT_MS = 15_000;

    private final SimProcess process;
    private final SimPlace place;
    private final GroupMutation mutation;
    private final Membership membership;
    private final boolean isClassic;
    private final PendingAssignments arrivals = new PendingAssignments();
    private final StartPositions beginnings = new StartPositions();
    private final StartCommits starts = new StartCommits();
    private final CommitQueue commits;
    private final SimApplication application;

    private final Map<Long, Consumer<Failure>> openCommits = new HashMap<>();
    private final Map<Long, Runnable> waitingForStarts = new HashMap<>();
    /** The group took no commit for these, or not in time. */
    private final Set<PartitionId> lostStarts = new TreeSet<>();

    private long lastNumber;
    private int fetchFailures;
    private ClusterView view = ClusterView.EMPTY;
    /** How many partitions this member knew when it began to read the topic. */
    private int firstCount;

    private boolean isReading;

    private int extraTopics;
    private Runnable onLeft = () -> {};

    SimSdkMember(SimProcess process, SimPlace place, Membership membership, boolean isClassic) {
        this.process = process;
        this.place = place;
        this.mutation = process.mutation();
        this.membership = membership;
        this.isClassic = isClassic;
        this.commits = new CommitQueue(!isClassic);
        this.application = new SimApplication(process, place.groupId(), this);
    }

    @Override
    public void start() {
        if (process.world().chance(0.5)) {
            see();
        }
        subscribe();
        watchTopic();
        application.start();
    }

    private void subscribe() {
        List<String> topics = new ArrayList<>(List.of(SimTopic.NAME));
        for (int i = 0; i < extraTopics; i++) {
            topics.add("extra-" + i);
        }
        TopicSelection subscription = TopicSelection.toTopics(topics);
        if (!isReading) {
            isReading = true;
            firstCount = (int) view.index();
        }
        beginnings.subscribed(subscription, view);
        step(new MemberEvent.Subscribed(subscription));
    }

    // ---- metadata

    private static ClusterView viewOf(int partitionCount) {
        List<ClusterView.Partition> partitions = Collections.nCopies(partitionCount, new ClusterView.Partition(1, 0));
        ClusterView.Topic topic = new ClusterView.Topic(SimTopic.NAME, SimTopic.ID, partitions);
        return new ClusterView("simulated", partitionCount, 1, Map.of(), Map.of(SimTopic.NAME, topic));
    }

    private void see() {
        firstCount = view.isEmpty() ? process.partitionCount() : firstCount;
        view = viewOf(process.partitionCount());
        beginnings.see(view);
        if (isClassic) {
            step(new MemberEvent.ViewChanged(view));
        }
        deliver();
    }

    /** True for a partition that was added since this member reads the topic. */
    boolean isAdded(PartitionId partition) {
        return partition.partition() >= firstCount;
    }

    /** The news of other partitions takes its time to each client. */
    private void watchTopic() {
        process.after(process.world().between(1, 500), () -> {
            if (view.isEmpty() || view.index() != process.partitionCount()) {
                see();
            }
            watchTopic();
        });
    }

    // ---- membership

    private void step(MemberEvent event) {
        List<MemberEffect> effects = new ArrayList<>();
        int epochBefore = membership.memberEpoch();
        membership.on(event, process.world().nowMs(), effects);
        if (isClassic && epochBefore != membership.memberEpoch()) {
            queue(queued -> commits.failAll(new Failure(ErrorCode.ILLEGAL_GENERATION, "it ended"), queued));
        }
        effects.forEach(this::execute);
        long dueMs = membership.dueMs(process.world().nowMs());
        if (dueMs != Long.MAX_VALUE) {
            process.after(Math.max(1, dueMs - process.world().nowMs()), this::tickIfDue);
        }
    }

    private void tickIfDue() {
        if (membership.dueMs(process.world().nowMs()) <= process.world().nowMs()) {
            step(new MemberEvent.Tick(MemberEvent.Tick.POLLING));
        }
    }

    private void execute(MemberEffect effect) {
        if (effect instanceof MemberEffect.Send send) {
            heartbeat(send);
        } else if (effect instanceof MemberEffect.Call call) {
            call(call.number(), call.call());
        } else if (effect instanceof MemberEffect.Assign assign) {
            arrivals.add(assign.partitions());
            fetchStarts();
        } else if (effect instanceof MemberEffect.Revoke revoke) {
            revoke(revoke);
        } else if (effect instanceof MemberEffect.Lose lose) {
            Set<PartitionId> known = arrivals.lose(lose.partitions());
            starts(queued -> starts.forget(starts.open(), queued));
            queue(queued -> commits.failAll(new Failure(ErrorCode.UNKNOWN_MEMBER, "no member now"), queued));
            application.lose(known);
        } else if (effect instanceof MemberEffect.Fail fail) {
            if (fail.failure().code() != ErrorCode.FENCED_INSTANCE_ID) {
                throw new SimulationFailure("broken: " + process.name() + " is out: " + fail.failure());
            }
            process.fenced();
        } else if (effect instanceof MemberEffect.Left) {
            onLeft.run();
        }
    }

    private void revoke(MemberEffect.Revoke revoke) {
        Set<PartitionId> unseen = arrivals.takeBack(revoke.partitions());
        if (!unseen.isEmpty()) {
            process.after(0, () -> step(new MemberEvent.GaveUp(revoke.stay(), unseen)));
        }
        Set<PartitionId> known = new TreeSet<>(revoke.partitions());
        known.removeAll(unseen);
        if (!known.isEmpty()) {
            application.revoke(
                    known,
                    isCommitted -> whenStartsAreCommitted(
                            known, isCommitted, () -> step(new MemberEvent.GaveUp(revoke.stay(), known))));
        }
    }

    @Override
    public void leave(Runnable then) {
        onLeft = then;
        application.revokeAll(isCommitted -> {
            arrivals.clear();
            beginnings.unsubscribed();
            isReading = false;
            whenStartsAreCommitted(starts.open(), isCommitted, () -> step(MemberEvent.Unsubscribed.INSTANCE));
        });
    }

    @Override
    public void changeSubscription() {
        extraTopics++;
        subscribe();
    }

    // ---- requests

    private MemberIdentity identity(String memberId) {
        return new MemberIdentity(memberId, place.instanceId(), place.name(), "10.0.0.1");
    }

    private MemberRef self() {
        int epoch = membership.memberEpoch();
        return epoch == Membership.NO_EPOCH
                ? MemberRef.OUTSIDER
                : new MemberRef(membership.memberId(), place.instanceId(), epoch);
    }

    private void heartbeat(MemberEffect.Send send) {
        GroupRequest request = new GroupRequest.ConsumerHeartbeat(
                place.groupId(),
                identity(membership.memberId()),
                send.memberEpoch(),
                place.timeouts(),
                new io.lograft.broker.group.Subscription(
                        place.preference() % 2 == 0 ? "uniform" : "range",
                        send.subscription().topics(),
                        send.subscription().pattern()),
                send.owned(),
                send.maxWaitMs());
        ask(send.number(), request, send.maxWaitMs() + CALL_MS, reply -> {
            if (!(reply instanceof GroupReply.Assigned assigned)) {
                // It has left.
                return new MemberEvent.Answered(send.number(), Membership.NO_EPOCH, Set.of(), 1);
            }
            tookAll(assigned.memberEpoch(), assigned.assignment());
            if (send.memberEpoch() == Membership.NO_EPOCH) {
                process.mayLoseCoordinator();
            }
            return new MemberEvent.Answered(
                    send.number(), assigned.memberEpoch(), assigned.assignment(), assigned.heartbeatIntervalMs());
        });
    }

    private void tookAll(int epoch, Set<PartitionId> partitions) {
        String owner = place.isStatic() ? place.instanceId() : membership.memberId();
        partitions.forEach(partition -> process.checker().took(place.groupId(), epoch, partition.partition(), owner));
    }

    private void ask(long number, GroupRequest request, long timeoutMs, Function<GroupReply, MemberEvent> answered) {
        process.send(
                request,
                timeoutMs,
                reply -> step(
                        reply instanceof Refused refused
                                ? new MemberEvent.Refused(number, failure(refused))
                                : answered.apply(reply)));
    }

    private static Failure failure(Refused refused) {
        return new Failure(refused.code(), refused.message());
    }

    private void call(long number, ClassicCall call) {
        long patientMs = place.timeouts().rebalanceMs() + CALL_MS;
        if (call instanceof ClassicCall.Join join) {
            Bytes metadata = Bytes.of(ConsumerProtocol.subscription(join.subscription()));
            List<GroupRequest.Protocol> protocols = join.assignors().stream()
                    .map(name -> new GroupRequest.Protocol(name, metadata))
                    .toList();
            GroupRequest request = new GroupRequest.Join(
                    place.groupId(), identity(join.memberId()), place.timeouts(), "consumer", protocols);
            ask(number, request, patientMs, reply -> joined(number, (GroupReply.Joined) reply));
        } else if (call instanceof ClassicCall.Sync sync) {
            List<GroupRequest.Assignment> assignments = new ArrayList<>();
            new TreeMap<>(sync.assignments())
                    .forEach((member, partitions) -> assignments.add(
                            new GroupRequest.Assignment(member, Bytes.of(ConsumerProtocol.assignment(partitions)))));
            MemberRef self = new MemberRef(sync.memberId(), place.instanceId(), sync.generation());
            ask(number, new GroupRequest.Sync(place.groupId(), self, assignments), patientMs, reply -> {
                List<TopicPartition> partitions = SimSdkKind.assignment(((GroupReply.Synced) reply).assignment());
                Set<PartitionId> ids = new TreeSet<>();
                partitions.forEach(partition -> ids.add(SimTopic.partition(partition.partition())));
                tookAll(sync.generation(), ids);
                return new MemberEvent.Synced(number, partitions);
            });
        } else if (call instanceof ClassicCall.Heartbeat heartbeat) {
            MemberRef self = new MemberRef(heartbeat.memberId(), place.instanceId(), heartbeat.generation());
            ask(
                    number,
                    new GroupRequest.Heartbeat(place.groupId(), self),
                    CALL_MS,
                    reply -> new MemberEvent.Accepted(number));
        } else if (call instanceof ClassicCall.Describe) {
            ask(number, new GroupRequest.Describe(place.groupId()), CALL_MS, reply -> {
                List<TopicPartition> partitions = new ArrayList<>();
                ((GroupReply.Described) reply)
                        .description()
                        .members()
                        .forEach(member ->
                                SimSdkKind.assignment(member.assignment()).forEach(partitions::add));
                return new MemberEvent.Described(number, partitions);
            });
        } else if (call instanceof ClassicCall.Leave leave) {
            MemberRef self = new MemberRef(leave.memberId(), place.instanceId(), -1);
            ask(
                    number,
                    new GroupRequest.Leave(place.groupId(), self),
                    CALL_MS,
                    reply -> new MemberEvent.Accepted(number));
        }
    }

    private MemberEvent joined(long number, GroupReply.Joined joined) {
        process.mayLoseCoordinator();
        Map<String, MemberSubscription> members = new HashMap<>();
        joined.members().forEach(member -> {
            MemberSubscription told =
                    ConsumerProtocol.subscription(member.metadata().toArray());
            members.put(
                    member.memberId(), member.instanceId().isEmpty() ? told : told.withInstanceId(member.instanceId()));
        });
        return new MemberEvent.Joined(
                number,
                joined.generationId(),
                joined.protocolName(),
                joined.memberId(),
                joined.leaderId(),
                members,
                joined.skipsAssignment());
    }

    // ---- where to begin

    private void fetchStarts() {
        if (!arrivals.beginFetch()) {
            return;
        }
        process.send(new GroupRequest.FetchOffsets(place.groupId()), CALL_MS, reply -> {
            if (!(reply instanceof GroupReply.Offsets offsets)) {
                arrivals.notFetched();
                process.after(RetryPolicy.REQUESTS.delayMs(++fetchFailures), this::fetchStarts);
                return;
            }
            fetchFailures = 0;
            Map<PartitionId, CommitPoint> committed = new HashMap<>();
            Map<TopicId, Long> oldestMs = new HashMap<>();
            for (Map.Entry<PartitionId, CommittedOffset> entry :
                    offsets.offsets().entrySet()) {
                CommittedOffset offset = entry.getValue();
                committed.put(entry.getKey(), new CommitPoint(offset.offset(), offset.leaderEpoch(), ""));
                oldestMs.merge(entry.getKey().topic(), offset.committedAtMs(), Math::min);
            }
            arrivals.fetched(committed, oldestMs);
            deliver();
            fetchStarts();
        });
    }

    private void deliver() {
        Map<TopicPartition, PendingAssignments.Start> ready = arrivals.deliver(view, beginnings);
        if (!ready.isEmpty()) {
            application.assign(new TreeMap<>(ready));
        }
    }

    /** The application has begun to look for the place where the group begins. */
    void awaitStart(PartitionId partition) {
        if (!arrivals.isAnyLost(Set.of(partition))) {
            starts.await(partition);
        }
    }

    void acknowledgeLoss(Set<PartitionId> partitions) {
        arrivals.acknowledgeLoss(partitions);
    }

    void foundStart(PartitionId partition, long offset) {
        starts(effects -> starts.found(partition, offset, effects));
    }

    private void whenStartsAreCommitted(Set<PartitionId> partitions, boolean isCommitted, Runnable then) {
        long number = ++lastNumber;
        long sinceMs = process.world().nowMs();
        waitingForStarts.put(number, () -> {
            boolean isInTime = process.world().nowMs() - sinceMs < StartCommits.WAIT_MS_MAX;
            if (!isInTime) {
                lostStarts.addAll(partitions);
            }
            if (isCommitted && membership.memberEpoch() != Membership.NO_EPOCH) {
                partitions.stream()
                        .filter(partition -> !lostStarts.contains(partition) && !arrivals.isAnyLost(Set.of(partition)))
                        .forEach(partition ->
                                process.reading().givenUp(process.name(), place.groupId(), partition.partition()));
            }
            then.run();
        });
        starts(effects -> starts.hold(number, partitions, process.world().nowMs(), effects));
    }

    private void starts(Consumer<List<StartCommits.Effect>> event) {
        List<StartCommits.Effect> effects = new ArrayList<>();
        event.accept(effects);
        for (StartCommits.Effect effect : effects) {
            if (effect instanceof StartCommits.Effect.Commit commit) {
                Consumer<Failure> done = failure -> {
                    if (failure != null) {
                        lostStarts.addAll(commit.points().keySet());
                    }
                    starts(later -> starts.committed(
                            commit.points(), failure, process.world().nowMs(), later));
                };
                if (mutation == GroupMutation.STARTS_NOT_COMMITTED) {
                    process.after(1, () -> done.accept(null));
                } else {
                    enqueue(commit.points(), COMMIT_MS, done);
                }
            } else if (effect instanceof StartCommits.Effect.Proceed proceed) {
                waitingForStarts.remove(proceed.number()).run();
            }
        }
        if (starts.dueMs() != Long.MAX_VALUE) {
            process.after(Math.max(1, starts.dueMs() - process.world().nowMs()), () -> {
                if (starts.dueMs() <= process.world().nowMs()) {
                    starts(later -> starts.tick(process.world().nowMs(), later));
                }
            });
        }
    }

    // ---- commits

    /** Commits as the member that it is; {@code done} gets null once the points are durable. */
    void commit(Map<PartitionId, CommitPoint> points, long timeoutMs, Consumer<Failure> done) {
        if (membership.memberEpoch() == Membership.NO_EPOCH || arrivals.isAnyLost(points.keySet())) {
            done.accept(new Failure(ErrorCode.UNKNOWN_MEMBER, "no member now"));
            return;
        }
        starts.applicationCommits(points);
        enqueue(points, timeoutMs, failure -> {
            starts(effects -> starts.applicationCommitted(points.keySet(), failure == null, effects));
            done.accept(failure);
        });
    }

    private void enqueue(Map<PartitionId, CommitPoint> points, long timeoutMs, Consumer<Failure> done) {
        long id = ++lastNumber;
        openCommits.put(id, done);
        long nowMs = process.world().nowMs();
        queue(effects -> commits.add(id, points, nowMs, nowMs + timeoutMs, effects));
    }

    private void queue(Consumer<List<CommitQueue.Effect>> event) {
        List<CommitQueue.Effect> effects = new ArrayList<>();
        event.accept(effects);
        for (CommitQueue.Effect effect : effects) {
            if (effect instanceof CommitQueue.Effect.Done done) {
                openCommits.remove(done.id()).accept(done.failure());
            } else if (effect instanceof CommitQueue.Effect.Send send) {
                send(send.points());
            }
        }
        if (commits.dueMs() != Long.MAX_VALUE) {
            process.after(Math.max(1, commits.dueMs() - process.world().nowMs()), () -> {
                if (commits.dueMs() <= process.world().nowMs()) {
                    queue(later -> commits.tick(process.world().nowMs(), later));
                }
            });
        }
    }

    private void send(Map<PartitionId, CommitPoint> points) {
        List<GroupRequest.OffsetCommit> offsets = new ArrayList<>();
        new TreeMap<>(points)
                .forEach((partition, point) ->
                        offsets.add(new GroupRequest.OffsetCommit(partition, point.offset(), point.leaderEpoch(), "")));
        process.send(new GroupRequest.CommitOffsets(place.groupId(), self(), offsets), 5_000, reply -> {
            long nowMs = process.world().nowMs();
            if (reply instanceof GroupReply.Committed committed) {
                Map<PartitionId, Failure> refusals = new HashMap<>();
                for (int i = 0; i < offsets.size(); i++) {
                    CommitResult result = committed.results().get(i);
                    if (result.code() == ErrorCode.NONE) {
                        acknowledged(offsets.get(i));
                    } else {
                        refusals.put(result.partition(), new Failure(result.code(), result.message()));
                    }
                }
                queue(effects -> commits.answered(refusals, nowMs, effects));
            } else {
                queue(effects -> commits.refused(failure((Refused) reply), nowMs, effects));
            }
        });
    }

    private void acknowledged(GroupRequest.OffsetCommit offset) {
        int partition = offset.partition().partition();
        process.checker().acknowledged(place.groupId(), partition, offset.offset());
        process.reading()
                .committed(
                        place.groupId(),
                        partition,
                        application.startOf(offset.partition(), offset.offset()),
                        offset.offset());
    }

    // ---- looking at it

    @Override
    public boolean isSettled() {
        return membership.memberEpoch() != Membership.NO_EPOCH && application.isReady();
    }

    @Override
    public String memberId() {
        return membership.memberId();
    }

    @Override
    public int generation() {
        return membership.memberEpoch();
    }

    @Override
    public Set<Integer> partitions() {
        return application.partitions();
    }
}
