package io.lograft.broker.group.sim;

import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupReply.CommitResult;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.client.assign.ConsumerProtocol;
import io.lograft.client.assign.MemberSubscription;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.group.ClassicGroupRequest;
import io.lograft.client.core.group.ClientFetchedGroupOffsets;
import io.lograft.client.core.group.ClientGroupMemberCore;
import io.lograft.client.core.group.ClientGroupMemberEffect;
import io.lograft.client.core.group.ClientGroupMemberEvent;
import io.lograft.client.core.group.ClientGroupMemberPort;
import io.lograft.client.core.group.ClientGroupMemberSettings;
import io.lograft.client.core.group.ClientGroupMemberStateMachine;
import io.lograft.client.core.group.ConsumerAssignmentChange;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.client.core.group.TopicSubscription;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A process that runs the SDK's {@link ClientGroupMemberCore}, and is its port to simulated time, metadata and
 * connections.
 */
final class SimSdkMember implements SimMember, ClientGroupMemberPort {
    private final SimProcess process;
    private final SimPlace place;
    private final ClientGroupMemberSettings settings;
    private final HandoverChecker handovers;
    private final ClientGroupMemberStateMachine membership;
    private final ClientGroupMemberCore member;
    private final SimApplication application;

    private ClientMetadataSnapshot view = ClientMetadataSnapshot.EMPTY;
    /** How many partitions this member knew when it began to read the topic. */
    private int firstCount;

    private boolean isReading;

    private int extraTopics;

    SimSdkMember(SimProcess process, SimPlace place, ClientGroupMemberSettings settings) {
        this.process = process;
        this.place = place;
        this.settings = settings;
        this.membership = settings.newMembership(process.name());
        this.handovers = new HandoverChecker(membership, process, place.groupId());
        this.member = new ClientGroupMemberCore(settings, handovers, this);
        this.application = new SimApplication(process, place.groupId(), member, this::isAdded);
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
        TopicSubscription subscription = TopicSubscription.toTopics(topics);
        if (!isReading) {
            isReading = true;
            firstCount = (int) view.index();
        }
        member.subscribe(subscription);
    }

    // ---- metadata

    private static ClientMetadataSnapshot viewOf(int partitionCount) {
        List<ClientMetadataSnapshot.Partition> partitions =
                Collections.nCopies(partitionCount, new ClientMetadataSnapshot.Partition(1, 0));
        ClientMetadataSnapshot.Topic topic = new ClientMetadataSnapshot.Topic(SimTopic.NAME, SimTopic.ID, partitions);
        return new ClientMetadataSnapshot("simulated", partitionCount, 1, Map.of(), Map.of(SimTopic.NAME, topic));
    }

    private void see() {
        firstCount = view.isEmpty() ? process.partitionCount() : firstCount;
        view = viewOf(process.partitionCount());
        member.viewChanged(view);
    }

    @Override
    public ClientMetadataSnapshot view() {
        return view;
    }

    /** True for a partition that was added since this member reads the topic. */
    private boolean isAdded(PartitionId partition) {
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

    // ---- time

    @Override
    public long nowMs() {
        return process.world().nowMs();
    }

    @Override
    public void execute(Runnable task) {
        process.after(0, task);
    }

    @Override
    public void schedule(Runnable task, long delayMs) {
        process.after(delayMs, task);
    }

    // ---- the application

    @Override
    public void addStep(ConsumerAssignmentChange step) {
        switch (step) {
            case ConsumerAssignmentChange.Assigned assigned -> application.assign(new TreeMap<>(assigned.partitions()));
            case ConsumerAssignmentChange.Revoked revoked ->
                application.revoke(revoked.partitions(), givenUp -> {
                    handovers.expect(
                            new ClientGroupMemberEvent.RevocationCompleted(revoked.incarnation(), revoked.partitions()),
                            givenUp);
                    if (process.mutation() == GroupMutation.HANDOVER_NOT_HELD) {
                        givenUp.forEach(
                                partition -> member.awaitStart(partition).accept(-1));
                    }
                    member.acknowledgeRevocation(revoked);
                });
            case ConsumerAssignmentChange.Lost lost
            when process.mutation() == GroupMutation.LOSS_NOT_TOLD -> member.acknowledgeLoss(lost);
            case ConsumerAssignmentChange.Lost lost -> {
                handovers.lost(lost.partitions());
                application.lose(lost.partitions(), () -> {
                    handovers.lossAcknowledged(lost.partitions());
                    member.acknowledgeLoss(lost);
                });
            }
            case ConsumerAssignmentChange.Failed failed -> {
                GroupChecker.that(
                        failed.failure().code() == ErrorCode.FENCED_INSTANCE_ID,
                        process.name() + " is out: " + failed.failure());
                process.fenced();
            }
        }
    }

    @Override
    public boolean hasSteps() {
        return application.hasSteps();
    }

    @Override
    public long idleSinceMs() {
        return ClientGroupMemberEvent.Tick.POLLING;
    }

    @Override
    public void publishStale(boolean isStale) {
        GroupChecker.that(!isStale, () -> process.name() + " leaves as idle, though its application polls");
    }

    @Override
    public void leave(Runnable then) {
        application.revokeAll(givenUp -> {
            isReading = false;
            handovers.expect(ClientGroupMemberEvent.Unsubscribed.INSTANCE, givenUp);
            member.unsubscribe(then);
        });
    }

    @Override
    public void changeSubscription() {
        extraTopics++;
        subscribe();
    }

    // ---- requests

    private GroupMemberIdentity identity(String memberId) {
        return new GroupMemberIdentity(memberId, place.instanceId(), place.name(), "10.0.0.1");
    }

    @Override
    public void heartbeat(
            String memberId, ClientGroupMemberEffect.Send send, long timeoutMs, Consumer<ClientGroupMemberEvent> done) {
        GroupRequest request = new GroupRequest.ConsumerHeartbeat(
                place.groupId(),
                identity(memberId),
                send.memberEpoch(),
                place.timeouts(),
                new io.lograft.broker.group.GroupMemberSubscription(
                        settings.assignor(),
                        send.subscription().topics(),
                        send.subscription().pattern()),
                send.owned(),
                send.maxWaitMs());
        caller(send.number(), timeoutMs, done).ask(request, reply -> {
            if (!(reply instanceof GroupReply.Assigned assigned)) {
                // It has left.
                return new ClientGroupMemberEvent.HeartbeatAccepted(
                        send.number(), ClientGroupMemberStateMachine.NO_EPOCH, Set.of(), 1);
            }
            tookAll(assigned.memberEpoch(), assigned.assignment());
            if (send.memberEpoch() == ClientGroupMemberStateMachine.NO_EPOCH) {
                process.mayLoseCoordinator();
            }
            return new ClientGroupMemberEvent.HeartbeatAccepted(
                    send.number(), assigned.memberEpoch(), assigned.assignment(), assigned.heartbeatIntervalMs());
        });
    }

    private void tookAll(int epoch, Set<PartitionId> partitions) {
        String owner = place.isStatic() ? place.instanceId() : membership.memberId();
        partitions.forEach(partition -> process.checker().took(place.groupId(), epoch, partition.partition(), owner));
    }

    /** Sends a request whose outcome is an event of the membership. */
    private interface Caller {
        void ask(GroupRequest request, Function<GroupReply, ClientGroupMemberEvent> answered);
    }

    private Caller caller(long number, long timeoutMs, Consumer<ClientGroupMemberEvent> done) {
        return (request, answered) -> process.send(
                request,
                timeoutMs,
                reply -> done.accept(
                        reply instanceof Refused refused
                                ? new ClientGroupMemberEvent.Refused(number, failure(refused))
                                : answered.apply(reply)));
    }

    private static Failure failure(Refused refused) {
        return new Failure(refused.code(), refused.message());
    }

    @Override
    public void call(ClientGroupMemberEffect.Call effect, long timeoutMs, Consumer<ClientGroupMemberEvent> done) {
        long number = effect.number();
        ClassicGroupRequest call = effect.call();
        Caller caller = caller(number, timeoutMs, done);
        if (call instanceof ClassicGroupRequest.Join join) {
            OpaqueBytes metadata = OpaqueBytes.of(ConsumerProtocol.subscription(join.subscription()));
            List<GroupRequest.Protocol> protocols = join.assignors().stream()
                    .map(name -> new GroupRequest.Protocol(name, metadata))
                    .toList();
            GroupRequest request = new GroupRequest.Join(
                    place.groupId(), identity(join.memberId()), place.timeouts(), "consumer", protocols);
            caller.ask(request, reply -> joined(number, (GroupReply.Joined) reply));
        } else if (call instanceof ClassicGroupRequest.Sync sync) {
            List<GroupRequest.Assignment> assignments = new ArrayList<>();
            new TreeMap<>(sync.assignments())
                    .forEach((member, partitions) -> assignments.add(new GroupRequest.Assignment(
                            member, OpaqueBytes.of(ConsumerProtocol.assignment(partitions)))));
            MemberRef self = new MemberRef(sync.memberId(), place.instanceId(), sync.generation());
            caller.ask(new GroupRequest.Sync(place.groupId(), self, assignments), reply -> {
                List<TopicPartition> partitions = SimSdkKind.assignment(((GroupReply.Synced) reply).assignment());
                Set<PartitionId> ids = new TreeSet<>();
                partitions.forEach(partition -> ids.add(SimTopic.partition(partition.partition())));
                tookAll(sync.generation(), ids);
                return new ClientGroupMemberEvent.Synced(number, partitions);
            });
        } else if (call instanceof ClassicGroupRequest.Heartbeat heartbeat) {
            MemberRef self = new MemberRef(heartbeat.memberId(), place.instanceId(), heartbeat.generation());
            caller.ask(
                    new GroupRequest.Heartbeat(place.groupId(), self),
                    reply -> new ClientGroupMemberEvent.Accepted(number));
        } else if (call instanceof ClassicGroupRequest.Describe) {
            caller.ask(new GroupRequest.Describe(place.groupId()), reply -> {
                List<TopicPartition> partitions = new ArrayList<>();
                ((GroupReply.Described) reply)
                        .description()
                        .members()
                        .forEach(member ->
                                SimSdkKind.assignment(member.assignment()).forEach(partitions::add));
                return new ClientGroupMemberEvent.Described(number, partitions);
            });
        } else if (call instanceof ClassicGroupRequest.Leave leave) {
            MemberRef self = new MemberRef(leave.memberId(), place.instanceId(), -1);
            caller.ask(
                    new GroupRequest.Leave(place.groupId(), self),
                    reply -> new ClientGroupMemberEvent.Accepted(number));
        }
    }

    private ClientGroupMemberEvent joined(long number, GroupReply.Joined joined) {
        process.mayLoseCoordinator();
        Map<String, MemberSubscription> members = new HashMap<>();
        joined.members().forEach(member -> {
            MemberSubscription told =
                    ConsumerProtocol.subscription(member.metadata().toArray());
            members.put(
                    member.memberId(), member.instanceId().isEmpty() ? told : told.withInstanceId(member.instanceId()));
        });
        return new ClientGroupMemberEvent.Joined(
                number,
                joined.generationId(),
                joined.protocolName(),
                joined.memberId(),
                joined.leaderId(),
                members,
                joined.skipsAssignment());
    }

    // ---- offsets

    @Override
    public void fetchOffsets(
            List<TopicId> needed, long timeoutMs, BiConsumer<ClientFetchedGroupOffsets, Failure> done) {
        process.send(new GroupRequest.FetchOffsets(place.groupId()), timeoutMs, reply -> {
            if (reply instanceof Refused refused) {
                done.accept(null, failure(refused));
                return;
            }
            Map<PartitionId, OffsetCommitEntry> points = new HashMap<>();
            Map<PartitionId, Long> committedAtMs = new HashMap<>();
            ((GroupReply.Offsets) reply).offsets().forEach((partition, offset) -> {
                points.put(partition, new OffsetCommitEntry(offset.offset(), offset.leaderEpoch(), ""));
                committedAtMs.put(partition, offset.committedAtMs());
            });
            boolean isIgnored = process.mutation() == GroupMutation.OFFSETS_NOT_FETCHED;
            done.accept(
                    isIgnored ? ClientFetchedGroupOffsets.NONE : ClientFetchedGroupOffsets.of(points, committedAtMs),
                    null);
        });
    }

    @Override
    public void commit(
            Committer committer,
            Map<PartitionId, OffsetCommitEntry> points,
            long timeoutMs,
            BiConsumer<Map<PartitionId, Failure>, Failure> done) {
        List<GroupRequest.OffsetCommit> offsets = new ArrayList<>();
        new TreeMap<>(points).forEach((partition, point) -> {
            if (process.mutation().isSent(point)) {
                offsets.add(new GroupRequest.OffsetCommit(partition, point.offset(), point.leaderEpoch(), ""));
            }
        });
        MemberRef self = new MemberRef(committer.memberId(), committer.instanceId(), committer.epoch());
        process.send(new GroupRequest.CommitOffsets(place.groupId(), self, offsets), timeoutMs, reply -> {
            if (reply instanceof Refused refused) {
                handovers.commitRefused(points.keySet(), failure(refused));
                done.accept(null, failure(refused));
                return;
            }
            Map<PartitionId, Failure> refusals = new HashMap<>();
            for (int i = 0; i < offsets.size(); i++) {
                CommitResult result = ((GroupReply.Committed) reply).results().get(i);
                if (result.code() == ErrorCode.NONE) {
                    acknowledged(offsets.get(i));
                } else {
                    Failure failure = new Failure(result.code(), result.message());
                    handovers.commitRefused(points.keySet(), failure);
                    refusals.put(result.partition(), failure);
                }
            }
            done.accept(refusals, null);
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
        return membership.memberEpoch() != ClientGroupMemberStateMachine.NO_EPOCH && application.isReady();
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
