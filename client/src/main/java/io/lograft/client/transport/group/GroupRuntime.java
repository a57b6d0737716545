package io.lograft.client.transport.group;

import io.lograft.client.core.ClusterView;
import io.lograft.client.core.Failure;
import io.lograft.client.core.RetryPolicy;
import io.lograft.client.core.group.ClassicMembership;
import io.lograft.client.core.group.CommitPoint;
import io.lograft.client.core.group.GroupMembership;
import io.lograft.client.core.group.MemberEffect;
import io.lograft.client.core.group.MemberEvent;
import io.lograft.client.core.group.Membership;
import io.lograft.client.core.group.MembershipConfig;
import io.lograft.client.core.group.PendingAssignments;
import io.lograft.client.core.group.StartPositions;
import io.lograft.client.core.group.TopicSelection;
import io.lograft.client.transport.Calls;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.ConsumerHeartbeatRequest;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.FetchOffsetsResponse;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Keeps one consumer in its group, whether its application is busy or not. Changes of the application's partitions go
 * into a queue of {@link #steps}; a partition gets there once its name and the group's offset in it are known, so that
 * one which is taken back before that never troubles the application. Public methods may be called from any thread; the
 * rest runs on the client loop.
 */
public final class GroupRuntime {
    private static final long CALL_MS = 3_000;
    private static final Failure CLOSED = new Failure(ErrorCode.UNAVAILABLE, "the consumer is closed");

    private final Session session;
    private final ClientLoop loop;
    private final MemberSettings settings;
    private final Runnable onStep;
    private final Coordinator coordinator;
    private final GroupCommits commits;
    private final GroupStarts starts;
    private final StartPositions startPositions = new StartPositions();
    private final Queue<GroupStep> steps = new ConcurrentLinkedQueue<>();
    private final Consumer<ClusterView> onView = this::onView;
    /** Since when the application does not poll. */
    private volatile long idleSinceMs = MemberEvent.Tick.POLLING;

    private volatile boolean isStale;
    private volatile Failure trouble;

    private final Membership membership;
    private final PendingAssignments pendingAssignments = new PendingAssignments();

    /** The callers that wait for the offsets of the group. */
    private final Map<Long, CompletableFuture<Calls.Reply<Progress>>> asking = new HashMap<>();

    private long lastAsked;

    private int fetchFailures;
    private long armedMs = Long.MAX_VALUE;
    private CompletableFuture<Void> leaving = CompletableFuture.completedFuture(null);
    private boolean isClosed;

    /** Joins nothing yet; {@code onStep} is called on the client loop when there is a new step. */
    public GroupRuntime(Session session, MemberSettings settings, Runnable onStep) {
        this.session = session;
        this.loop = session.loop();
        this.settings = settings;
        this.onStep = onStep;
        MembershipConfig config =
                new MembershipConfig(UUID.randomUUID().toString(), settings.instanceId(), settings.maxPollIntervalMs());
        this.membership = settings.isClassic()
                ? new ClassicMembership(config, settings.assignors(), ClassicWire.heartbeatMs(settings))
                : new GroupMembership(config);
        this.coordinator = new Coordinator(session, settings.groupId());
        this.commits = new GroupCommits(loop, coordinator, settings, this::sign);
        this.starts = new GroupStarts(loop, commits);
        loop.execute(() -> {
            session.metadata().onChange(onView);
            onView(session.metadata().view());
        });
        session.metadata().start();
    }

    /** The steps for the application, in this order. */
    public Queue<GroupStep> steps() {
        return steps;
    }

    /** Joins the group, or reads something else from now on. */
    public void subscribe(TopicSelection subscription) {
        idleSinceMs = ClientLoop.nowMs(); // Until it polls: one that never does is no use to its group.
        loop.execute(
                () -> startPositions.subscribed(subscription, session.metadata().view()));
        post(new MemberEvent.Subscribed(subscription));
    }

    /** Leaves the group; completes when the coordinator knows, or cannot be told. */
    public CompletableFuture<Void> unsubscribe() {
        CompletableFuture<Void> left = new CompletableFuture<>();
        loop.execute(() -> {
            if (isClosed) {
                left.complete(null);
                return;
            }
            pendingAssignments.clear();
            leaving = left;
            startPositions.unsubscribed();
            if (starts.open().isEmpty()) {
                step(MemberEvent.Unsubscribed.INSTANCE);
            } else {
                starts.whenCommitted(starts.open(), () -> post(MemberEvent.Unsubscribed.INSTANCE));
            }
        });
        return left;
    }

    /** The application reads these no more. */
    public void gaveUp(GroupStep.Revoked step) {
        loop.execute(() -> starts.whenCommitted(
                step.partitions(), () -> post(new MemberEvent.GaveUp(step.stay(), step.partitions()))));
    }

    /** The application reads these no more, and commits nothing of them. */
    public void acknowledgeLoss(GroupStep.Lost step) {
        loop.execute(() -> pendingAssignments.acknowledgeLoss(step.partitions()));
    }

    /** The group, which has committed nothing in the partition, begins at an offset that is being looked up. */
    public void awaitStart(PartitionId partition) {
        loop.execute(() -> {
            if (!pendingAssignments.isAnyLost(Set.of(partition))) {
                starts.await(partition);
            }
        });
    }

    /** The group begins here: commits that. Below 0: it begins where the application says. */
    public void foundStart(PartitionId partition, long offset) {
        loop.execute(() -> {
            if (offset < 0) {
                starts.forget(List.of(partition));
            } else if (!isClosed) {
                starts.found(partition, offset);
            }
        });
    }

    /** The application is in poll. */
    public void pollStarted() {
        idleSinceMs = MemberEvent.Tick.POLLING;
        if (isStale) {
            post(MemberEvent.PollsAgain.INSTANCE);
        }
    }

    /** The application handles records. */
    public void pollEnded() {
        idleSinceMs = ClientLoop.nowMs();
    }

    /** Commits as the member that it is; completes with null once the points are durable. */
    public CompletableFuture<Failure> commit(Map<PartitionId, CommitPoint> points, long timeoutMs) {
        return commit(points, timeoutMs, true);
    }

    /** Commits for a group without members. */
    public CompletableFuture<Failure> commitFromOutside(Map<PartitionId, CommitPoint> points, long timeoutMs) {
        return commit(points, timeoutMs, false);
    }

    private CompletableFuture<Failure> commit(Map<PartitionId, CommitPoint> points, long timeoutMs, boolean asMember) {
        CompletableFuture<Failure> done = new CompletableFuture<>();
        loop.execute(() -> {
            if (isClosed) {
                done.complete(CLOSED);
            } else if (asMember
                    && (membership.memberEpoch() == Membership.NO_EPOCH
                            || pendingAssignments.isAnyLost(points.keySet()))) {
                done.complete(notAMember());
            } else {
                starts.replacedBy(points, done);
                commits.add(points, ClientLoop.nowMs() + timeoutMs, done);
            }
        });
        return done;
    }

    private Failure notAMember() {
        return new Failure(
                ErrorCode.UNKNOWN_MEMBER,
                "this consumer is no member of group '" + settings.groupId()
                        + "' now, so others may read its partitions");
    }

    private CommitOffsetsRequest.Builder sign(CommitOffsetsRequest.Builder request) {
        int epoch = membership.memberEpoch();
        if (epoch == Membership.NO_EPOCH) {
            return request.setGenerationId(-1);
        }
        return request.setGenerationId(epoch)
                .setMemberId(membership.memberId())
                .setGroupInstanceId(settings.instanceId());
    }

    /** The offsets of a group, and for each topic when the oldest of them was committed. */
    public record Progress(Map<PartitionId, CommitPoint> points, Map<TopicId, Long> oldestMs) {
        public static final Progress NONE = new Progress(Map.of(), Map.of());
    }

    /** All that the group has committed. */
    public CompletableFuture<Calls.Reply<Progress>> committed(long timeoutMs) {
        CompletableFuture<Calls.Reply<Progress>> done = new CompletableFuture<>();
        loop.execute(() -> {
            if (isClosed) {
                done.complete(Calls.Reply.failed(CLOSED));
                return;
            }
            long number = ++lastAsked;
            asking.put(number, done);
            var unused = done.whenComplete((reply, broken) -> asking.remove(number));
            fetchCommitted(ClientLoop.nowMs() + timeoutMs, 0, done);
        });
        return done;
    }

    private void fetchCommitted(long deadlineMs, int failures, CompletableFuture<Calls.Reply<Progress>> done) {
        fetchOffsets(List.of(), reply -> {
            long delayMs = RetryPolicy.REQUESTS.delayMs(failures + 1);
            if (reply.failure() == null) {
                done.complete(new Calls.Reply<>(
                        new Progress(GroupWire.committed(reply.answer()), GroupWire.oldestCommitsMs(reply.answer())),
                        null));
            } else if (isClosed
                    || !reply.failure().code().isRetriable()
                    || ClientLoop.nowMs() + delayMs >= deadlineMs) {
                done.complete(Calls.Reply.failed(reply.failure()));
            } else {
                loop.schedule(() -> fetchCommitted(deadlineMs, failures + 1, done), delayMs);
            }
        });
    }

    private void fetchOffsets(List<TopicId> needed, Consumer<Calls.Reply<FetchOffsetsResponse>> done) {
        FetchOffsetsRequest request = FetchOffsetsRequest.newBuilder()
                .addAllNeededTopicIds(needed.stream().map(WireBytes::topicId).toList())
                .setGroupId(settings.groupId())
                .build();
        coordinator.call(GroupServiceGrpc.getFetchOffsetsMethod(), request, CALL_MS, done);
    }

    /** Stops, and fails the pending calls. Leaving comes before. */
    public void close() {
        loop.execute(() -> {
            isClosed = true;
            session.metadata().forget(onView);
            pendingAssignments.clear();
            starts.close();
            commits.close(CLOSED);
            List.copyOf(asking.values()).forEach(done -> done.complete(Calls.Reply.failed(CLOSED)));
            leaving.complete(null);
        });
    }

    private void post(MemberEvent event) {
        loop.execute(() -> {
            if (!isClosed) {
                step(event);
            }
        });
    }

    private void step(MemberEvent event) {
        List<MemberEffect> effects = new ArrayList<>();
        int epochBefore = membership.memberEpoch();
        membership.on(event, ClientLoop.nowMs(), effects);
        if (settings.isClassic() && epochBefore != membership.memberEpoch()) {
            // Under the next generation the coordinator would not notice that a partition is another's by now.
            commits.failAll(new Failure(ErrorCode.ILLEGAL_GENERATION, "generation " + epochBefore + " ended"));
        }
        isStale = membership.isStale();
        effects.forEach(this::execute);
        arm();
    }

    private void arm() {
        long nowMs = ClientLoop.nowMs();
        long dueMs = membership.dueMs(nowMs);
        if (dueMs < armedMs) {
            armedMs = dueMs;
            loop.schedule(() -> tick(dueMs), Math.max(1, dueMs - nowMs));
        }
    }

    private void tick(long dueMs) {
        if (armedMs == dueMs) {
            armedMs = Long.MAX_VALUE;
        }
        if (!isClosed) {
            step(new MemberEvent.Tick(idleSinceMs));
        }
    }

    private void execute(MemberEffect effect) {
        if (effect instanceof MemberEffect.Send send) {
            send(send);
        } else if (effect instanceof MemberEffect.Call call) {
            ClassicWire.call(coordinator, settings, call, this::answered);
        } else if (effect instanceof MemberEffect.Assign assign) {
            pendingAssignments.add(assign.partitions());
            fetchStarts();
        } else if (effect instanceof MemberEffect.Revoke revoke) {
            revoke(revoke);
        } else if (effect instanceof MemberEffect.Lose lose) {
            Set<PartitionId> known = pendingAssignments.lose(lose.partitions());
            starts.forget(starts.open());
            commits.failAll(notAMember());
            if (!known.isEmpty()) {
                add(new GroupStep.Lost(known));
            }
        } else if (effect instanceof MemberEffect.Fail fail) {
            add(new GroupStep.Failed(fail.failure()));
        } else if (effect instanceof MemberEffect.Left) {
            leaving.complete(null);
        }
    }

    private void send(MemberEffect.Send send) {
        ConsumerHeartbeatRequest request = GroupWire.heartbeat(settings, membership.memberId(), send);
        long timeoutMs = send.maxWaitMs() + CALL_MS;
        coordinator.call(
                GroupServiceGrpc.getConsumerHeartbeatMethod(),
                request,
                timeoutMs,
                reply -> answered(
                        reply.failure() == null
                                ? GroupWire.answered(send.number(), reply.answer())
                                : new MemberEvent.Refused(send.number(), reply.failure())));
    }

    /**
     * Why the coordinator does not take the member, or cannot be reached; empty where all is well. Any thread may ask.
     */
    public Optional<Failure> trouble() {
        return Optional.ofNullable(trouble);
    }

    private void answered(MemberEvent event) {
        trouble = event instanceof MemberEvent.Refused refused
                        && refused.failure().code() != ErrorCode.REBALANCE_IN_PROGRESS
                ? refused.failure()
                : null;
        if (!isClosed) {
            step(event);
        }
    }

    private void revoke(MemberEffect.Revoke revoke) {
        Set<PartitionId> unseen = pendingAssignments.takeBack(revoke.partitions());
        if (!unseen.isEmpty()) {
            post(new MemberEvent.GaveUp(revoke.stay(), unseen));
        }
        Set<PartitionId> known = new TreeSet<>(revoke.partitions());
        known.removeAll(unseen);
        if (!known.isEmpty()) {
            add(new GroupStep.Revoked(revoke.stay(), known));
        }
    }

    /** Asks how far the group got in the partitions that arrive. */
    private void fetchStarts() {
        if (isClosed || !pendingAssignments.beginFetch()) {
            return;
        }
        fetchOffsets(pendingAssignments.askedTopics(), reply -> {
            if (reply.failure() != null) {
                pendingAssignments.notFetched();
                if (!isClosed) {
                    if (!reply.failure().code().isRetriable() && steps.isEmpty()) {
                        add(new GroupStep.Failed(reply.failure()));
                    }
                    loop.schedule(this::fetchStarts, RetryPolicy.REQUESTS.delayMs(++fetchFailures));
                }
                return;
            }
            fetchFailures = 0;
            pendingAssignments.fetched(GroupWire.committed(reply.answer()), GroupWire.oldestCommitsMs(reply.answer()));
            if (!isClosed) {
                deliver(session.metadata().view());
                fetchStarts();
            }
        });
    }

    /** Hands partitions to the application whose name and start are known. */
    private void deliver(ClusterView view) {
        Map<TopicPartition, PendingAssignments.Start> ready = pendingAssignments.deliver(view, startPositions);
        if (!ready.isEmpty()) {
            add(new GroupStep.Assigned(ready));
        }
    }

    private void onView(ClusterView view) {
        startPositions.see(view);
        if (settings.isClassic() && !isClosed) {
            step(new MemberEvent.ViewChanged(view));
        }
        deliver(view);
    }

    private void add(GroupStep step) {
        steps.add(step);
        onStep.run();
    }
}
