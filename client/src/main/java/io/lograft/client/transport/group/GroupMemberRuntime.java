package io.lograft.client.transport.group;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.TopicReplaced;
import io.lograft.client.core.group.ConsumerAssignmentChange;
import io.lograft.client.core.group.FetchedGroupOffsets;
import io.lograft.client.core.group.GroupMemberDriver;
import io.lograft.client.core.group.GroupMemberEffect;
import io.lograft.client.core.group.GroupMemberEvent;
import io.lograft.client.core.group.GroupMemberPort;
import io.lograft.client.core.group.GroupMemberSettings;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.client.core.group.TopicSubscription;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.ConsumerHeartbeatRequest;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WirePartitions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an SDK consumer in its group, even while the application is busy. It runs the membership logic,
 * {@link GroupMemberDriver}, on the SDK's event loop, and sends the resulting requests to the coordinator over
 * gRPC. Assignment changes wait for the application in {@link #steps}. Public methods are thread-safe; see the methods
 * of the same name in {@link GroupMemberDriver}.
 */
public final class GroupMemberRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMemberRuntime.class);

    private final Session session;
    private final ClientLoop loop;
    private final GroupMemberSettings settings;
    private final Runnable onStep;
    private final CoordinatorClient coordinator;
    private final GroupMemberDriver member;
    private final Consumer<ClientMetadataSnapshot> onView;
    private final Consumer<TopicReplaced> onReplaced;
    private final Queue<ConsumerAssignmentChange> steps = new ConcurrentLinkedQueue<>();
    /** When the application's last poll ended. */
    private volatile long idleSinceMs = GroupMemberEvent.Tick.POLLING;

    private volatile boolean isStale;
    private volatile Failure coordinatorFailure;
    private volatile BooleanSupplier isOutOfCredit = () -> false;

    /**
     * Creates a runtime that has not joined. {@code onStep} is called on the client loop for each assignment change.
     */
    public GroupMemberRuntime(Session session, GroupMemberSettings settings, Runnable onStep) {
        this.session = session;
        this.loop = session.loop();
        this.settings = settings;
        this.onStep = onStep;
        this.coordinator = CoordinatorClient.ofGroup(session, settings.groupId());
        this.member = new GroupMemberDriver(
                settings, settings.newMembership(UUID.randomUUID().toString()), new GrpcPort());
        this.onView = member::viewChanged;
        this.onReplaced = member::topicReplaced;
        loop.execute(() -> {
            session.metadata().onChange(onView);
            session.metadata().onTopicReplaced(onReplaced);
            member.viewChanged(session.metadata().view());
        });
        session.metadata().start();
    }

    /** Sets the source of each heartbeat's out-of-credit flag. It is called on the client loop. */
    public void reportCreditBy(BooleanSupplier source) {
        isOutOfCredit = source;
    }

    /** Returns the queue of assignment changes for the application. */
    public Queue<ConsumerAssignmentChange> steps() {
        return steps;
    }

    public void subscribe(TopicSubscription subscription) {
        idleSinceMs = ClientLoop.nowMs(); // Until it polls: one that never does is no use to its group.
        loop.execute(() -> member.subscribe(subscription));
    }

    public CompletableFuture<Void> unsubscribe() {
        CompletableFuture<Void> left = new CompletableFuture<>();
        loop.execute(() -> member.unsubscribe(() -> left.complete(null)));
        return loop.orAtEnd(left, null);
    }

    public void acknowledgeRevocation(ConsumerAssignmentChange.Revoked step) {
        loop.execute(() -> member.acknowledgeRevocation(step));
    }

    public void acknowledgeLoss(ConsumerAssignmentChange.Lost step) {
        loop.execute(() -> member.acknowledgeLoss(step));
    }

    /**
     * Registers a lookup of the group's start offset in a partition. The returned callback must be given the offset.
     */
    public LongConsumer awaitStart(PartitionId partition) {
        AtomicReference<LongConsumer> found = new AtomicReference<>();
        loop.execute(() -> found.set(member.awaitStart(partition)));
        return offset -> loop.execute(() -> found.get().accept(offset));
    }

    /** Records that the application has entered a poll. */
    public void pollStarted() {
        idleSinceMs = GroupMemberEvent.Tick.POLLING;
        if (isStale) {
            loop.execute(member::pollsAgain);
        }
    }

    /** Records that the application has left a poll. */
    public void pollEnded() {
        idleSinceMs = ClientLoop.nowMs();
    }

    /** Commits offsets. The future completes with null once they are durable. */
    public CompletableFuture<Failure> commit(Map<PartitionId, OffsetCommitEntry> points, long timeoutMs) {
        CompletableFuture<Failure> done = new CompletableFuture<>();
        loop.execute(() -> member.commit(points, timeoutMs, done::complete));
        return loop.orAtEnd(done, ClientLoop.CLOSED);
    }

    /** Commits for a group without members. */
    public CompletableFuture<Failure> commitFromOutside(Map<PartitionId, OffsetCommitEntry> points, long timeoutMs) {
        CompletableFuture<Failure> done = new CompletableFuture<>();
        loop.execute(() -> member.commitUnchecked(points, timeoutMs, done::complete));
        return loop.orAtEnd(done, ClientLoop.CLOSED);
    }

    public CompletableFuture<ClientRpcSender.Reply<FetchedGroupOffsets>> committed(
            Set<PartitionId> stable, long timeoutMs) {
        CompletableFuture<ClientRpcSender.Reply<FetchedGroupOffsets>> done = new CompletableFuture<>();
        loop.execute(() -> member.committed(
                stable, timeoutMs, (offsets, failure) -> done.complete(new ClientRpcSender.Reply<>(offsets, failure))));
        return loop.orClosed(done);
    }

    public CompletableFuture<ClientRpcSender.Reply<GroupMemberPort.Committer>> transactionCommitter(
            Set<PartitionId> partitions, long timeoutMs) {
        CompletableFuture<ClientRpcSender.Reply<GroupMemberPort.Committer>> done = new CompletableFuture<>();
        long deadlineMs = ClientLoop.nowMs() + timeoutMs;
        loop.execute(() -> member.transactionCommitter(
                partitions,
                deadlineMs,
                (committer, failure) -> done.complete(new ClientRpcSender.Reply<>(committer, failure))));
        return loop.orClosed(done);
    }

    /** Returns why the coordinator rejects the member or cannot be reached, if so. */
    public Optional<Failure> coordinatorFailure() {
        return Optional.ofNullable(coordinatorFailure);
    }

    public void close() {
        loop.execute(() -> {
            session.metadata().removeListener(onView);
            session.metadata().removeReplacementListener(onReplaced);
            member.close();
        });
    }

    /** Connects the core to the client loop and to gRPC. Owned by: client loop. */
    private final class GrpcPort implements GroupMemberPort {
        @Override
        public long nowMs() {
            return ClientLoop.nowMs();
        }

        @Override
        public void execute(Runnable task) {
            loop.execute(task);
        }

        @Override
        public void schedule(Runnable task, long delayMs) {
            loop.schedule(task, delayMs);
        }

        @Override
        public ClientMetadataSnapshot view() {
            return session.metadata().view();
        }

        @Override
        public void heartbeat(
                String memberId, GroupMemberEffect.Send send, long timeoutMs, Consumer<GroupMemberEvent> done) {
            ConsumerHeartbeatRequest request = GroupMemberProtoCodec.heartbeat(settings, memberId, send).toBuilder()
                    .setOutOfCredit(isOutOfCredit.getAsBoolean())
                    .build();
            coordinator.call(GroupServiceGrpc.getConsumerHeartbeatMethod(), request, timeoutMs, reply -> {
                GroupMemberEvent event = reply.failure() == null
                        ? GroupMemberProtoCodec.answered(send.number(), reply.response())
                        : new GroupMemberEvent.Refused(send.number(), reply.failure());
                answered(event, done);
            });
        }

        @Override
        public void call(GroupMemberEffect.Call call, long timeoutMs, Consumer<GroupMemberEvent> done) {
            ClassicGroupRequestSender.call(coordinator, settings, call, timeoutMs, event -> answered(event, done));
        }

        private void answered(GroupMemberEvent event, Consumer<GroupMemberEvent> done) {
            coordinatorFailure = event instanceof GroupMemberEvent.Refused refused
                            && refused.failure().code() != ErrorCode.REBALANCE_IN_PROGRESS
                    ? refused.failure()
                    : null;
            done.accept(event);
        }

        @Override
        public void fetchOffsets(List<TopicId> needed, long timeoutMs, BiConsumer<FetchedGroupOffsets, Failure> done) {
            fetchStableOffsets(needed, Set.of(), timeoutMs, done);
        }

        @Override
        public void fetchStableOffsets(
                List<TopicId> needed,
                Set<PartitionId> stable,
                long timeoutMs,
                BiConsumer<FetchedGroupOffsets, Failure> done) {
            FetchOffsetsRequest request = FetchOffsetsRequest.newBuilder()
                    .addAllStablePartitions(WirePartitions.messages(stable))
                    .addAllNeededTopicIds(
                            needed.stream().map(WireBytes::topicId).toList())
                    .setGroupId(settings.groupId())
                    .build();
            coordinator.call(
                    GroupServiceGrpc.getFetchOffsetsMethod(),
                    request,
                    timeoutMs,
                    decoding(GroupMemberProtoCodec::offsets, done));
        }

        @Override
        public void commit(
                Committer committer,
                Map<PartitionId, OffsetCommitEntry> points,
                long timeoutMs,
                BiConsumer<Map<PartitionId, Failure>, Failure> done) {
            CommitOffsetsRequest request = GroupMemberProtoCodec.commit(settings.groupId(), committer, points);
            coordinator.call(
                    GroupServiceGrpc.getCommitOffsetsMethod(),
                    request,
                    timeoutMs,
                    decoding(GroupMemberProtoCodec::refusals, done));
        }

        private static <R, T> Consumer<ClientRpcSender.Reply<R>> decoding(
                Function<R, T> decode, BiConsumer<T, Failure> done) {
            return reply ->
                    done.accept(reply.failure() == null ? decode.apply(reply.response()) : null, reply.failure());
        }

        @Override
        public void addStep(ConsumerAssignmentChange step) {
            steps.add(step);
            onStep.run();
        }

        @Override
        public boolean hasSteps() {
            return !steps.isEmpty();
        }

        @Override
        public long idleSinceMs() {
            return idleSinceMs;
        }

        @Override
        public void publishStale(boolean isStaleNow) {
            if (isStaleNow && !isStale) {
                LOG.warn(
                        "group '{}': this consumer leaves, because it has not polled for its maxPollInterval of {} ms;"
                                + " its uncommitted records are delivered again",
                        settings.groupId(),
                        settings.maxPollIntervalMs());
            }
            isStale = isStaleNow;
        }
    }
}
