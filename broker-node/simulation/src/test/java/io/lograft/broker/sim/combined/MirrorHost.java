package io.lograft.broker.sim.combined;

import io.lograft.broker.access.AclEvaluator;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.mirror.MirrorOffsetCommitPolicy.LocalOffset;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.Edge;
import io.lograft.broker.mirror.runtime.GrpcMirrorTargetClusterClient;
import io.lograft.broker.mirror.runtime.MirrorContext;
import io.lograft.broker.mirror.runtime.MirrorLoop;
import io.lograft.broker.mirror.runtime.MirrorRuntime;
import io.lograft.broker.mirror.runtime.MirrorTargetAccessControl;
import io.lograft.broker.mirror.runtime.MirrorTargetClusterClient;
import io.lograft.broker.mirror.runtime.MirrorTargetLogs;
import io.lograft.broker.mirror.runtime.MirrorTargetMetadataClient;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorHold;
import io.lograft.metadata.command.MirrorProgress.Attempt;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ReportCopiesResponse;
import io.lograft.proto.v1.VerifyMirrorRequest;
import io.lograft.proto.v1.VerifyMirrorResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The product's {@link MirrorRuntime} in one process. Its calls to other brokers go through memory, but for those about queues. */
final class MirrorHost implements MirrorTargetClusterClient {
    private static final long TURN_MS = 40;
    private static final long ANSWER_MS = 2_000;

    private final Mirroring part;
    private final CombinedRun run;
    private final SimWorld world;
    private final CombinedBroker broker;
    private final BrokerSession session;
    private final EventLoop thread;
    private final MirrorRuntime runtime;

    MirrorHost(Mirroring part, CombinedRun run, CombinedBroker broker) {
        this.part = part;
        this.run = run;
        this.world = run.world();
        this.broker = broker;
        SimProcess process = broker.process();
        this.session = process.member().session();
        this.thread = process.threads().loop("mirror", process.member().clocks());
        this.runtime = MirrorRuntime.withoutThreads(
                new MirrorContext(
                        address -> part.connect(process),
                        new MirrorTargetMetadataClient(new State(process.brokerId(), session), this::submit),
                        new MirrorTargetLogs(process.member().registry(), () -> FetchBatchSource.LOCAL),
                        this,
                        new Access(session),
                        settings(),
                        process.member().clocks(),
                        world::nextLong),
                this::turnLater);
        session.addListener((before, now, records) -> runtime.follow(now));
    }

    /** A tiered log deletes only when the bucket answers, which may be after a failover has counted the deleted records. */
    private MirrorContext.Settings settings() {
        boolean isTiered = part.removal() != MirroredInput.PURGED_WITH_SHORT_DELAY;
        return new MirrorContext.Settings(
                ConfiguredTopicDefaults.STANDARD,
                Map.of("remote.storage.enable", Boolean.toString(isTiered), "remote.upload.interval.ms", "3000"),
                Duration.ofSeconds(2),
                Duration.ofSeconds(1),
                run.mistake() == CombinedMistake.DELETIONS_FOLLOWED_AT_ONCE
                        ? Duration.ofMillis(1)
                        : part.removal().deletionDelay(),
                Duration.ofDays(7),
                16 << 20,
                BrokerSettings.DEFAULTS);
    }

    MirrorRuntime runtime() {
        return runtime;
    }

    private void turnLater(MirrorLoop loop) {
        thread.schedule(TURN_MS, () -> {
            if (loop.turn()) {
                turnLater(loop);
            }
        });
    }

    private CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        if (run.mistake() == CombinedMistake.FREEZE_NOT_STORED
                && command instanceof MetadataCommand.AlterMirror(MirrorChange.TakeStep step)) {
            Attempt real = step.attempt();
            Attempt forgetful = new Attempt(real.id(), real.broker(), real.step(), real.topics(), new TreeSet<>());
            return session.submit(new MetadataCommand.AlterMirror(
                    new MirrorChange.TakeStep(step.mirror(), step.replacedAttempt(), forgetful)));
        }
        if (run.mistake() == CombinedMistake.GAPS_NOT_COUNTED
                && command instanceof MetadataCommand.AlterMirror(MirrorChange.Skip skip)) {
            return session.submit(
                    new MetadataCommand.AlterMirror(new MirrorChange.Skip(skip.partition(), new TopicLink.Gap(0, 0))));
        }
        boolean ignoresOffsets = run.mistake() == CombinedMistake.RETENTION_IGNORES_COPIED_OFFSETS
                || run.mistake() == CombinedMistake.COMPACTION_IGNORES_COPIED_OFFSETS;
        if (ignoresOffsets && command instanceof MetadataCommand.AlterMirror(MirrorChange.MoveHolds move)) {
            return session.submit(new MetadataCommand.AlterMirror(
                    new MirrorChange.MoveHolds(move.topic(), new TreeMap<>(Map.of(0, MirrorHold.RELEASED)))));
        }
        return session.submit(command);
    }

    @Override
    public CompletableFuture<ReportCopiesResponse> report(BrokerId id, String mirror) {
        return call(id, other -> CompletableFuture.completedFuture(other.runtime.report(mirror)));
    }

    @Override
    public CompletableFuture<VerifyMirrorResponse> verify(BrokerId leader, VerifyMirrorRequest request) {
        throw new UnsupportedOperationException("a verification blocks, so the simulation starts none");
    }

    @Override
    public CompletableFuture<ListedGroups> groups(BrokerId id) {
        return overGrpc().groups(id);
    }

    @Override
    public CompletableFuture<Map<PartitionId, Long>> offsets(BrokerId leader, List<PartitionId> partitions, Edge edge) {
        return Futures.all(partitions.stream()
                        .map(id -> call(
                                        leader,
                                        other -> edge == Edge.LOG_START
                                                ? other.broker.start(id)
                                                : other.broker.end(id, -1))
                                .thenApply(result -> switch (result) {
                                    case OffsetLookupResult.Found found -> Map.entry(id, found.offset());
                                    case OffsetLookupResult.Refused refused ->
                                        throw new RequestFailedException(refused.failure());
                                }))
                        .toList())
                .thenApply(all -> all.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    @Override
    public CompletableFuture<Map<PartitionId, LocalOffset>> committed(String group) {
        return atCoordinator(
                        group,
                        other -> other.broker
                                .groups()
                                .fetchOffsets(
                                        new GroupRequest.FetchOffsets(group, GroupRequest.MemberRef.OUTSIDER),
                                        new CompletableFuture<>()))
                .thenApply(reply -> {
                    Map<PartitionId, LocalOffset> offsets = new TreeMap<>();
                    ((GroupReply.Offsets) reply)
                            .offsets()
                            .forEach((id, offset) -> offsets.put(
                                    id,
                                    new LocalOffset(
                                            offset.offset(),
                                            offset.leaderEpoch() == CommittedOffset.MIRRORED || replacesOwnOffsets())));
                    return offsets;
                });
    }

    @Override
    public CompletableFuture<Void> commit(
            String group, Map<PartitionId, SourceClusterClient.Position> offsets, int leaderEpoch) {
        GroupRequest.CommitOffsets request = new GroupRequest.CommitOffsets(
                group,
                GroupRequest.MemberRef.OUTSIDER,
                offsets.entrySet().stream()
                        .map(one -> new GroupRequest.OffsetCommit(
                                one.getKey(),
                                one.getValue().offset(),
                                replacesOwnOffsets() ? CommittedOffset.MIRRORED : leaderEpoch,
                                ""))
                        .toList(),
                GroupRequest.CommitRules.NATIVE);
        return atCoordinator(group, other -> other.broker.groups().handle(request, new CompletableFuture<>()))
                .thenAccept(reply -> ((GroupReply.Committed) reply).results().forEach(result -> {
                    if (result.code() != ErrorCode.NONE) {
                        throw new RequestFailedException(result.code(), result.message());
                    }
                }));
    }

    @Override
    public CompletableFuture<List<String>> prepareQueue(String queue) {
        return overGrpc().prepareQueue(queue);
    }

    @Override
    public CompletableFuture<QueueAdminResult> queueStart(String queue, PartitionId partition) {
        return overGrpc().queueStart(queue, partition);
    }

    @Override
    public CompletableFuture<List<String>> queueTopics(String queue) {
        return overGrpc().queueTopics(queue);
    }

    @Override
    public CompletableFuture<QueueAdminResult> queueStatus(String queue, PartitionId partition) {
        return overGrpc().queueStatus(queue, partition);
    }

    @Override
    public CompletableFuture<Void> resetQueue(String queue, Map<PartitionId, UnfinishedQueueRecords> starts) {
        return overGrpc().resetQueue(queue, starts);
    }

    @Override
    public CompletableFuture<Void> dropRedrives(String queue, PartitionId partition, UnfinishedQueueRecords start) {
        return overGrpc().dropRedrives(queue, partition, start);
    }

    @Override
    public CompletableFuture<Void> removeRedrivePositions(String queue) {
        return overGrpc().removeRedrivePositions(queue);
    }

    private boolean replacesOwnOffsets() {
        return run.mistake() == CombinedMistake.OWN_OFFSETS_REPLACED;
    }

    private MirrorTargetClusterClient overGrpc() {
        return new GrpcMirrorTargetClusterClient(
                broker.groups(), broker.queues(), broker.process().member().peers());
    }

    private CompletableFuture<GroupReply> atCoordinator(
            String group, Function<MirrorHost, CompletableFuture<GroupReply>> request) {
        return broker.groups()
                .find(group)
                .thenCompose(location -> switch (location) {
                    case LeaderLookupResult.Found(BrokerId id) -> call(id, request);
                    case LeaderLookupResult.Missing(Failure failure) -> throw new RequestFailedException(failure);
                })
                .thenApply(reply -> {
                    if (reply instanceof GroupReply.Refused refused) {
                        throw new RequestFailedException(refused.code(), refused.message());
                    }
                    return reply;
                });
    }

    private <R> CompletableFuture<R> call(BrokerId id, Function<MirrorHost, CompletableFuture<R>> request) {
        CompletableFuture<R> answer = new CompletableFuture<>();
        part.host(id.value())
                .ifPresent(other -> other.broker.process().serve(() -> {
                    request.apply(other).thenAcceptAsync(answer::complete, thread);
                }));
        thread.schedule(
                ANSWER_MS,
                () -> answer.completeExceptionally(
                        new RequestFailedException(ErrorCode.UNAVAILABLE, "broker " + id + " does not answer")));
        return answer;
    }

    private record Access(BrokerSession session) implements MirrorTargetAccessControl {
        @Override
        public boolean isSuperUser(String user) {
            return false;
        }

        @Override
        public Optional<AclEvaluator> enforced() {
            return Optional.of(new AclEvaluator(session.image().access().values(), Set.of()));
        }

        @Override
        public CompletableFuture<MetadataCommandReply> submit(MirrorChange.CopyAccess copy) {
            return session.submit(new MetadataCommand.AlterMirror(copy));
        }
    }

    /** A mirror does not ask who votes. */
    private record State(BrokerId self, BrokerSession session) implements ClusterState {
        @Override
        public ClusterImage image() {
            return session.image();
        }

        @Override
        public Optional<BrokerId> controller() {
            return session.controller();
        }

        @Override
        public List<BrokerId> voters() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<BrokerId> configuredVoters() {
            throw new UnsupportedOperationException();
        }
    }
}
