package io.lograft.client.transport.group;

import io.lograft.client.core.ClusterView;
import io.lograft.client.core.group.CommitPoint;
import io.lograft.client.core.group.GroupOffsets;
import io.lograft.client.core.group.GroupStep;
import io.lograft.client.core.group.MemberCore;
import io.lograft.client.core.group.MemberEffect;
import io.lograft.client.core.group.MemberEvent;
import io.lograft.client.core.group.MemberPort;
import io.lograft.client.core.group.MemberSettings;
import io.lograft.client.core.group.TopicSelection;
import io.lograft.client.transport.Calls;
import io.lograft.client.transport.ClientLoop;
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

/**
 * Runs a consumer's {@link MemberCore} on the client loop and over gRPC, so that it stays in its group even while the
 * application is busy. Assignment changes are queued in {@link #steps}. Public methods are thread-safe, and are
 * documented at the core's methods of the same name.
 */
public final class GroupRuntime {
    private final Session session;
    private final ClientLoop loop;
    private final MemberSettings settings;
    private final Runnable onStep;
    private final Coordinator coordinator;
    private final MemberCore member;
    private final Consumer<ClusterView> onView;
    private final Queue<GroupStep> steps = new ConcurrentLinkedQueue<>();
    /** When the application's last poll ended. */
    private volatile long idleSinceMs = MemberEvent.Tick.POLLING;

    private volatile boolean isStale;
    private volatile Failure trouble;
    private volatile BooleanSupplier isOutOfCredit = () -> false;

    /**
     * Creates a runtime that has not joined. {@code onStep} is called on the client loop for each assignment change.
     */
    public GroupRuntime(Session session, MemberSettings settings, Runnable onStep) {
        this.session = session;
        this.loop = session.loop();
        this.settings = settings;
        this.onStep = onStep;
        this.coordinator = Coordinator.ofGroup(session, settings.groupId());
        this.member = new MemberCore(
                settings, settings.newMembership(UUID.randomUUID().toString()), new GrpcPort());
        this.onView = member::viewChanged;
        loop.execute(() -> {
            session.metadata().onChange(onView);
            member.viewChanged(session.metadata().view());
        });
        session.metadata().start();
    }

    /** Sets the source of each heartbeat's out-of-credit flag. It is called on the client loop. */
    public void reportCreditBy(BooleanSupplier source) {
        isOutOfCredit = source;
    }

    /** Returns the queue of assignment changes for the application. */
    public Queue<GroupStep> steps() {
        return steps;
    }

    public void subscribe(TopicSelection subscription) {
        idleSinceMs = ClientLoop.nowMs(); // Until it polls: one that never does is no use to its group.
        loop.execute(() -> member.subscribe(subscription));
    }

    public CompletableFuture<Void> unsubscribe() {
        CompletableFuture<Void> left = new CompletableFuture<>();
        loop.execute(() -> member.unsubscribe(() -> left.complete(null)));
        return loop.orAtEnd(left, null);
    }

    public void gaveUp(GroupStep.Revoked step) {
        loop.execute(() -> member.gaveUp(step));
    }

    public void acknowledgeLoss(GroupStep.Lost step) {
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
        idleSinceMs = MemberEvent.Tick.POLLING;
        if (isStale) {
            loop.execute(member::pollsAgain);
        }
    }

    /** Records that the application has left a poll. */
    public void pollEnded() {
        idleSinceMs = ClientLoop.nowMs();
    }

    /** Commits offsets. The future completes with null once they are durable. */
    public CompletableFuture<Failure> commit(Map<PartitionId, CommitPoint> points, long timeoutMs) {
        CompletableFuture<Failure> done = new CompletableFuture<>();
        loop.execute(() -> member.commit(points, timeoutMs, done::complete));
        return loop.orAtEnd(done, ClientLoop.CLOSED);
    }

    /** Commits for a group without members. */
    public CompletableFuture<Failure> commitFromOutside(Map<PartitionId, CommitPoint> points, long timeoutMs) {
        CompletableFuture<Failure> done = new CompletableFuture<>();
        loop.execute(() -> member.commitUnchecked(points, timeoutMs, done::complete));
        return loop.orAtEnd(done, ClientLoop.CLOSED);
    }

    public CompletableFuture<Calls.Reply<GroupOffsets>> committed(Set<PartitionId> stable, long timeoutMs) {
        CompletableFuture<Calls.Reply<GroupOffsets>> done = new CompletableFuture<>();
        loop.execute(() -> member.committed(
                stable, timeoutMs, (offsets, failure) -> done.complete(new Calls.Reply<>(offsets, failure))));
        return loop.orClosed(done);
    }

    public CompletableFuture<Calls.Reply<MemberPort.Committer>> transactionCommitter(
            Set<PartitionId> partitions, long timeoutMs) {
        CompletableFuture<Calls.Reply<MemberPort.Committer>> done = new CompletableFuture<>();
        long deadlineMs = ClientLoop.nowMs() + timeoutMs;
        loop.execute(() -> member.transactionCommitter(
                partitions, deadlineMs, (committer, failure) -> done.complete(new Calls.Reply<>(committer, failure))));
        return loop.orClosed(done);
    }

    /** Returns why the coordinator rejects the member or cannot be reached, if so. */
    public Optional<Failure> trouble() {
        return Optional.ofNullable(trouble);
    }

    public void close() {
        loop.execute(() -> {
            session.metadata().forget(onView);
            member.close();
        });
    }

    /** Connects the core to the client loop and to gRPC. Owned by: client loop. */
    private final class GrpcPort implements MemberPort {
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
        public ClusterView view() {
            return session.metadata().view();
        }

        @Override
        public void heartbeat(String memberId, MemberEffect.Send send, long timeoutMs, Consumer<MemberEvent> done) {
            ConsumerHeartbeatRequest request = GroupWire.heartbeat(settings, memberId, send).toBuilder()
                    .setOutOfCredit(isOutOfCredit.getAsBoolean())
                    .build();
            coordinator.call(GroupServiceGrpc.getConsumerHeartbeatMethod(), request, timeoutMs, reply -> {
                MemberEvent event = reply.failure() == null
                        ? GroupWire.answered(send.number(), reply.answer())
                        : new MemberEvent.Refused(send.number(), reply.failure());
                answered(event, done);
            });
        }

        @Override
        public void call(MemberEffect.Call call, long timeoutMs, Consumer<MemberEvent> done) {
            ClassicWire.call(coordinator, settings, call, timeoutMs, event -> answered(event, done));
        }

        private void answered(MemberEvent event, Consumer<MemberEvent> done) {
            trouble = event instanceof MemberEvent.Refused refused
                            && refused.failure().code() != ErrorCode.REBALANCE_IN_PROGRESS
                    ? refused.failure()
                    : null;
            done.accept(event);
        }

        @Override
        public void fetchOffsets(List<TopicId> needed, long timeoutMs, BiConsumer<GroupOffsets, Failure> done) {
            fetchStableOffsets(needed, Set.of(), timeoutMs, done);
        }

        @Override
        public void fetchStableOffsets(
                List<TopicId> needed, Set<PartitionId> stable, long timeoutMs, BiConsumer<GroupOffsets, Failure> done) {
            FetchOffsetsRequest request = FetchOffsetsRequest.newBuilder()
                    .addAllStablePartitions(WirePartitions.messages(stable))
                    .addAllNeededTopicIds(
                            needed.stream().map(WireBytes::topicId).toList())
                    .setGroupId(settings.groupId())
                    .build();
            coordinator.call(
                    GroupServiceGrpc.getFetchOffsetsMethod(), request, timeoutMs, decoding(GroupWire::offsets, done));
        }

        @Override
        public void commit(
                Committer committer,
                Map<PartitionId, CommitPoint> points,
                long timeoutMs,
                BiConsumer<Map<PartitionId, Failure>, Failure> done) {
            CommitOffsetsRequest request = GroupWire.commit(settings.groupId(), committer, points);
            coordinator.call(
                    GroupServiceGrpc.getCommitOffsetsMethod(), request, timeoutMs, decoding(GroupWire::refusals, done));
        }

        private static <R, T> Consumer<Calls.Reply<R>> decoding(Function<R, T> decode, BiConsumer<T, Failure> done) {
            return reply -> done.accept(reply.failure() == null ? decode.apply(reply.answer()) : null, reply.failure());
        }

        @Override
        public void addStep(GroupStep step) {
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
            isStale = isStaleNow;
        }
    }
}
