package io.lograft.broker.group.sim;

import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupReply.CommitResult;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.client.assign.ConsumerProtocol;
import io.lograft.client.assign.MemberSubscription;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.client.core.group.ClassicGroupRequest;
import io.lograft.client.core.group.FetchedGroupOffsets;
import io.lograft.client.core.group.GroupMemberCore;
import io.lograft.client.core.group.GroupMemberDriver;
import io.lograft.client.core.group.GroupMemberEffect;
import io.lograft.client.core.group.GroupMemberEvent;
import io.lograft.client.core.group.GroupMemberPort;
import io.lograft.client.core.group.GroupMemberSettings;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.OffsetGaps;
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

/** Connects the SDK's {@link GroupMemberDriver} to simulated time and to the coordinator. A subclass is its application. */
abstract class SimSdkPort implements GroupMemberPort {
    final SimProcess process;
    final GroupMemberCore membership;
    private final GroupMemberSettings settings;

    SimSdkPort(SimProcess process, GroupMemberSettings settings) {
        this.process = process;
        this.settings = settings;
        this.membership = settings.newMembership(process.name());
    }

    /** The coordinator has refused a commit of these partitions. */
    void commitRefused(Set<PartitionId> partitions, Failure failure) {}

    /** The coordinator has stored this offset. */
    void acknowledged(GroupRequest.OffsetCommit offset) {}

    static ClientMetadataSnapshot viewOf(int partitionCount) {
        List<ClientMetadataSnapshot.Partition> partitions = Collections.nCopies(
                partitionCount, new ClientMetadataSnapshot.Partition(1, 0, List.of(), OffsetGaps.NONE));
        ClientMetadataSnapshot.Topic topic = topic(SimTopic.NAME, SimTopic.ID, partitions);
        return new ClientMetadataSnapshot("simulated", partitionCount, 1, Map.of(), Map.of(SimTopic.NAME, topic));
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

    // ---- requests

    private GroupMemberIdentity identity(String memberId) {
        return new GroupMemberIdentity(memberId, settings.instanceId(), settings.clientId(), "10.0.0.1");
    }

    @Override
    public void heartbeat(
            String memberId, GroupMemberEffect.Send send, long timeoutMs, Consumer<GroupMemberEvent> done) {
        GroupRequest request = new GroupRequest.ConsumerHeartbeat(
                settings.groupId(),
                identity(memberId),
                send.memberEpoch(),
                new GroupMemberTimeouts(settings.sessionTimeoutMs(), settings.rebalanceTimeoutMs()),
                new io.lograft.broker.group.GroupMemberSubscription(
                        settings.assignor(),
                        send.subscription().topics(),
                        send.subscription().pattern(),
                        ""),
                send.owned(),
                send.maxWaitMs(),
                Set.of());
        caller(send.number(), timeoutMs, done).ask(request, reply -> {
            if (!(reply instanceof GroupReply.Assigned assigned)) {
                // It has left.
                return new GroupMemberEvent.HeartbeatAccepted(send.number(), GroupMemberCore.NO_EPOCH, Set.of(), 1);
            }
            tookAll(assigned.memberEpoch(), assigned.assignment());
            if (send.memberEpoch() == GroupMemberCore.NO_EPOCH) {
                process.mayLoseCoordinator();
            }
            return new GroupMemberEvent.HeartbeatAccepted(
                    send.number(), assigned.memberEpoch(), assigned.assignment(), assigned.heartbeatIntervalMs());
        });
    }

    private void tookAll(int epoch, Set<PartitionId> partitions) {
        String owner = settings.instanceId().isEmpty() ? membership.memberId() : settings.instanceId();
        partitions.forEach(
                partition -> process.checker().took(settings.groupId(), epoch, partition.partition(), owner));
    }

    /** Sends a request whose outcome is an event of the membership. */
    private interface Caller {
        void ask(GroupRequest request, Function<GroupReply, GroupMemberEvent> answered);
    }

    private Caller caller(long number, long timeoutMs, Consumer<GroupMemberEvent> done) {
        return (request, answered) -> process.send(
                request,
                timeoutMs,
                reply -> done.accept(
                        reply instanceof Refused refused
                                ? new GroupMemberEvent.Refused(number, failure(refused))
                                : answered.apply(reply)));
    }

    private static Failure failure(Refused refused) {
        return new Failure(refused.code(), refused.message());
    }

    @Override
    public void call(GroupMemberEffect.Call effect, long timeoutMs, Consumer<GroupMemberEvent> done) {
        long number = effect.number();
        ClassicGroupRequest call = effect.call();
        Caller caller = caller(number, timeoutMs, done);
        if (call instanceof ClassicGroupRequest.Join join) {
            OpaqueBytes metadata = OpaqueBytes.of(ConsumerProtocol.subscription(join.subscription()));
            List<GroupRequest.Protocol> protocols = join.assignors().stream()
                    .map(name -> new GroupRequest.Protocol(name, metadata))
                    .toList();
            GroupRequest request = new GroupRequest.Join(
                    settings.groupId(),
                    identity(join.memberId()),
                    new GroupMemberTimeouts(settings.classicSessionMs(), settings.rebalanceTimeoutMs()),
                    "consumer",
                    protocols,
                    "");
            caller.ask(request, reply -> joined(number, (GroupReply.Joined) reply));
        } else if (call instanceof ClassicGroupRequest.Sync sync) {
            List<GroupRequest.Assignment> assignments = new ArrayList<>();
            new TreeMap<>(sync.assignments())
                    .forEach((member, partitions) -> assignments.add(new GroupRequest.Assignment(
                            member, OpaqueBytes.of(ConsumerProtocol.assignment(partitions)))));
            MemberRef self = new MemberRef(sync.memberId(), settings.instanceId(), sync.generation());
            caller.ask(new GroupRequest.Sync(settings.groupId(), self, assignments), reply -> {
                List<TopicPartition> partitions = SimSdkKind.assignment(((GroupReply.Synced) reply).assignment());
                Set<PartitionId> ids = new TreeSet<>();
                partitions.forEach(partition -> ids.add(SimTopic.partition(partition.partition())));
                tookAll(sync.generation(), ids);
                return new GroupMemberEvent.Synced(number, partitions);
            });
        } else if (call instanceof ClassicGroupRequest.Heartbeat heartbeat) {
            MemberRef self = new MemberRef(heartbeat.memberId(), settings.instanceId(), heartbeat.generation());
            caller.ask(
                    new GroupRequest.Heartbeat(settings.groupId(), self),
                    reply -> new GroupMemberEvent.Accepted(number));
        } else if (call instanceof ClassicGroupRequest.Describe) {
            caller.ask(new GroupRequest.Describe(settings.groupId()), reply -> {
                List<TopicPartition> partitions = new ArrayList<>();
                ((GroupReply.Described) reply)
                        .description()
                        .members()
                        .forEach(member ->
                                SimSdkKind.assignment(member.assignment()).forEach(partitions::add));
                return new GroupMemberEvent.Described(number, partitions);
            });
        } else if (call instanceof ClassicGroupRequest.Leave leave) {
            MemberRef self = new MemberRef(leave.memberId(), settings.instanceId(), -1);
            caller.ask(
                    new GroupRequest.Leave(settings.groupId(), self), reply -> new GroupMemberEvent.Accepted(number));
        }
    }

    private GroupMemberEvent joined(long number, GroupReply.Joined joined) {
        process.mayLoseCoordinator();
        Map<String, MemberSubscription> members = new HashMap<>();
        joined.members().forEach(member -> {
            MemberSubscription told =
                    ConsumerProtocol.subscription(member.metadata().toArray());
            members.put(
                    member.memberId(), member.instanceId().isEmpty() ? told : told.withInstanceId(member.instanceId()));
        });
        return new GroupMemberEvent.Joined(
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
    public void fetchOffsets(List<TopicId> needed, long timeoutMs, BiConsumer<FetchedGroupOffsets, Failure> done) {
        process.send(new GroupRequest.FetchOffsets(settings.groupId(), MemberRef.OUTSIDER), timeoutMs, reply -> {
            if (reply instanceof Refused refused) {
                done.accept(null, failure(refused));
                return;
            }
            Map<PartitionId, OffsetCommitEntry> points = new HashMap<>();
            Map<PartitionId, Long> committedAtMs = new HashMap<>();
            ((GroupReply.Offsets) reply).offsets().forEach((partition, offset) -> {
                points.put(partition, new OffsetCommitEntry(offset.offset(), offset.leaderEpoch(), "", false));
                committedAtMs.put(partition, offset.committedAtMs());
            });
            boolean isIgnored = process.mutation() == GroupMutation.OFFSETS_NOT_FETCHED;
            done.accept(isIgnored ? FetchedGroupOffsets.NONE : FetchedGroupOffsets.of(points, committedAtMs), null);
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
        process.send(
                new GroupRequest.CommitOffsets(settings.groupId(), self, offsets, GroupRequest.CommitRules.NATIVE),
                timeoutMs,
                reply -> {
                    if (reply instanceof Refused refused) {
                        commitRefused(points.keySet(), failure(refused));
                        done.accept(null, failure(refused));
                        return;
                    }
                    Map<PartitionId, Failure> refusals = new HashMap<>();
                    for (int i = 0; i < offsets.size(); i++) {
                        CommitResult result =
                                ((GroupReply.Committed) reply).results().get(i);
                        if (result.code() == ErrorCode.NONE) {
                            process.checker()
                                    .acknowledged(
                                            settings.groupId(),
                                            result.partition().partition(),
                                            offsets.get(i).offset());
                            acknowledged(offsets.get(i));
                        } else {
                            Failure failure = new Failure(result.code(), result.message());
                            commitRefused(points.keySet(), failure);
                            refusals.put(result.partition(), failure);
                        }
                    }
                    done.accept(refusals, null);
                });
    }

    /** Creates a topic to which no partitions were added. */
    private static ClientMetadataSnapshot.Topic topic(
            String name, TopicId id, List<ClientMetadataSnapshot.Partition> partitions) {
        return new ClientMetadataSnapshot.Topic(name, new ClientTopicIncarnation(id, 0, 0), partitions, Map.of());
    }
}
