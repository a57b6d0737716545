package io.lograft.client.core.group;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.TopicReplaced;
import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Manages an SDK consumer's group membership: runs the group protocol ({@link GroupMemberCore}), commits
 * offsets, and passes assignment changes to the application.
 *
 * <p>The application gets an assigned partition once its topic name and committed offset are known. If the partition
 * has no committed offset, the consumer commits the offset at which it starts reading. A revocation of the partition
 * waits for that commit.
 *
 * <p>Does no I/O. The SDK and the simulator both run this class, and supply the I/O by implementing
 * {@link GroupMemberPort}. Owned by: client loop.
 */
public final class GroupMemberDriver {
    private static final long CALL_MS = 3_000;
    private static final Failure CLOSED = new Failure(ErrorCode.UNAVAILABLE, "the consumer is closed");

    private final GroupMemberSettings settings;
    private final GroupMemberCore membership;
    private final GroupMemberPort port;
    private final OffsetCommitSender commits;
    private final ConsumerInitialOffsetCommitter starts;
    private final GroupMemberTimer timer;
    private final LatestOffsetResetResolver startPositions = new LatestOffsetResetResolver();
    private final PendingAssignmentTracker pendingAssignments = new PendingAssignmentTracker();
    /** The callers that wait for the offsets of the group. */
    private final Map<Long, BiConsumer<FetchedGroupOffsets, Failure>> pendingOffsetFetches = new HashMap<>();

    /** Null until the first subscription. */
    private TopicSubscription subscription;

    private long lastOffsetFetchId;
    private long lastLookup;
    private int fetchFailures;
    private Runnable onLeft = () -> {};
    private boolean isClosed;

    /**
     * Creates a driver that has not joined. {@code membership} comes from
     * {@link GroupMemberSettings#newMembership}.
     */
    public GroupMemberDriver(GroupMemberSettings settings, GroupMemberCore membership, GroupMemberPort port) {
        this.settings = settings;
        this.membership = membership;
        this.port = port;
        this.commits = new OffsetCommitSender(port, settings, this::committer);
        this.starts = new ConsumerInitialOffsetCommitter(port, commits);
        this.timer = new GroupMemberTimer(port, () -> step(new GroupMemberEvent.Tick(port.idleSinceMs())));
    }

    /** Joins the group, or changes the subscription. */
    public void subscribe(TopicSubscription subscription) {
        this.subscription = subscription;
        startPositions.subscribed(subscription, port.view());
        step(new GroupMemberEvent.Subscribed(subscription));
    }

    /** Leaves the group. {@code left} runs when the coordinator has confirmed it, or cannot be reached. */
    public void unsubscribe(Runnable left) {
        if (isClosed) {
            left.run();
            return;
        }
        pendingAssignments.clear();
        onLeft = left;
        startPositions.unsubscribed();
        if (starts.open().isEmpty()) {
            step(GroupMemberEvent.Unsubscribed.INSTANCE);
        } else {
            starts.whenCommitted(starts.open(), () -> post(GroupMemberEvent.Unsubscribed.INSTANCE));
        }
    }

    /** Handles new cluster metadata. */
    public void viewChanged(ClientMetadataSnapshot view) {
        startPositions.onMetadata(view);
        if (settings.isClassic()) {
            step(new GroupMemberEvent.ViewChanged(view));
        }
        deliver(view);
    }

    /**
     * Handles a name that stands for another topic now. The coordinator assigns by id, so it sees no change if an
     * assigned topic has got that name. A classic group assigns by name, and rebalances.
     */
    public void topicReplaced(TopicReplaced event) {
        if (settings.isClassic()
                || subscription == null
                || event.successor() == null
                || !subscription.covers(event.name())) {
            return;
        }
        Set<PartitionId> renamed = pendingAssignments.assignAgainUnder(
                event.name(), event.successor().id());
        if (!renamed.isEmpty()) {
            port.addStep(new ConsumerAssignmentChange.Lost(renamed));
            commits.withdraw(renamed);
            fetchStarts();
        }
    }

    /** Rejoins when the application polls again after exceeding the maximum poll interval. */
    public void pollsAgain() {
        step(GroupMemberEvent.PollsAgain.INSTANCE);
    }

    /** Confirms that the application has stopped reading the revoked partitions. */
    public void acknowledgeRevocation(ConsumerAssignmentChange.Revoked step) {
        starts.whenCommitted(
                step.partitions(),
                () -> post(new GroupMemberEvent.RevocationCompleted(step.incarnation(), step.partitions())));
    }

    /** Confirms that the application has stopped reading and committing the lost partitions. */
    public void acknowledgeLoss(ConsumerAssignmentChange.Lost step) {
        pendingAssignments.acknowledgeLoss(step.partitions());
    }

    /**
     * Registers the start offset lookup of a partition without a committed offset. The returned callback commits the
     * offset that it is given. A negative one means that the application has set the position itself.
     */
    public LongConsumer awaitStart(PartitionId partition) {
        long lookup = ++lastLookup;
        if (!pendingAssignments.isAnyLost(Set.of(partition))) {
            starts.await(partition, lookup);
        }
        return offset -> foundStart(partition, lookup, offset);
    }

    private void foundStart(PartitionId partition, long lookup, long offset) {
        if (offset < 0) {
            starts.forget(List.of(partition));
        } else {
            starts.found(partition, lookup, offset);
        }
    }

    /** Commits offsets as a group member. {@code done} gets null once they are durable. */
    public void commit(Map<PartitionId, OffsetCommitEntry> points, long timeoutMs, Consumer<Failure> done) {
        boolean isOut =
                membership.memberEpoch() == GroupMemberCore.NO_EPOCH || pendingAssignments.isAnyLost(points.keySet());
        if (isOut && !isClosed) {
            done.accept(notAMember());
        } else {
            commitUnchecked(points, timeoutMs, done);
        }
    }

    /** Commits like {@link #commit}, without checking membership. An empty group accepts commits from non-members. */
    public void commitUnchecked(Map<PartitionId, OffsetCommitEntry> points, long timeoutMs, Consumer<Failure> done) {
        if (isClosed) {
            done.accept(CLOSED);
        } else {
            commits.add(
                    points, port.nowMs() + timeoutMs, starts.replacedBy(points).andThen(done));
        }
    }

    /**
     * Passes {@code done} the member identity for a transactional commit of these partitions, or a failure. Waits until
     * their start offsets are committed, because that plain commit would remove the transaction's pending offset.
     */
    public void transactionCommitter(
            Set<PartitionId> partitions, long deadlineMs, BiConsumer<GroupMemberPort.Committer, Failure> done) {
        if (isClosed) {
            done.accept(null, CLOSED);
        } else if (pendingAssignments.isAnyLost(partitions)) {
            done.accept(null, notAMember());
        } else if (Collections.disjoint(starts.open(), partitions)) {
            done.accept(committer(), null);
        } else if (port.nowMs() >= deadlineMs) {
            done.accept(
                    null,
                    new Failure(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "the start position of group '" + settings.groupId() + "' is not committed yet"));
        } else {
            port.schedule(() -> transactionCommitter(partitions, deadlineMs, done), Backoff.REQUESTS.firstMs());
        }
    }

    private Failure notAMember() {
        return new Failure(
                ErrorCode.UNKNOWN_MEMBER,
                "this consumer is not a member of group '" + settings.groupId()
                        + "' now, so others may read its partitions");
    }

    private GroupMemberPort.Committer committer() {
        int epoch = membership.memberEpoch();
        return epoch == GroupMemberCore.NO_EPOCH
                ? GroupMemberPort.Committer.OUTSIDER
                : new GroupMemberPort.Committer(membership.memberId(), settings.instanceId(), epoch);
    }

    /** Fetches all that the group has committed, once no transaction has an offset pending in {@code stable}. */
    public void committed(Set<PartitionId> stable, long timeoutMs, BiConsumer<FetchedGroupOffsets, Failure> done) {
        if (isClosed) {
            done.accept(null, CLOSED);
            return;
        }
        pendingOffsetFetches.put(++lastOffsetFetchId, done);
        fetchCommitted(lastOffsetFetchId, stable, port.nowMs() + timeoutMs, 0);
    }

    private void fetchCommitted(long number, Set<PartitionId> stable, long deadlineMs, int failures) {
        port.fetchStableOffsets(List.of(), stable, CALL_MS, (offsets, failure) -> {
            if (isClosed) {
                return;
            }
            long delayMs = Backoff.REQUESTS.delayMs(failures + 1);
            if (failure != null && failure.code().isRetriable() && port.nowMs() + delayMs < deadlineMs) {
                port.schedule(() -> fetchCommitted(number, stable, deadlineMs, failures + 1), delayMs);
            } else {
                pendingOffsetFetches.remove(number).accept(offsets, failure);
            }
        });
    }

    /** Stops, and fails the pending calls. Unsubscribe first to leave the group. */
    public void close() {
        isClosed = true;
        pendingAssignments.clear();
        starts.close();
        commits.close(CLOSED);
        pendingOffsetFetches.values().forEach(done -> done.accept(null, CLOSED));
        pendingOffsetFetches.clear();
        reportLeft();
    }

    private void reportLeft() {
        Runnable left = onLeft;
        onLeft = () -> {};
        left.run();
    }

    /** Queues an event, so that it is handled after the current effects. */
    private void post(GroupMemberEvent event) {
        port.execute(() -> step(event));
    }

    private void step(GroupMemberEvent event) {
        if (isClosed) {
            return;
        }
        List<GroupMemberEffect> effects = new ArrayList<>();
        int epochBefore = membership.memberEpoch();
        membership.on(event, port.nowMs(), effects);
        if (settings.isClassic() && epochBefore != membership.memberEpoch()) {
            // Under the next generation the coordinator would not notice that a partition is another's by now.
            commits.failAll(new Failure(ErrorCode.ILLEGAL_GENERATION, "generation " + epochBefore + " ended"));
        }
        port.publishStale(membership.isStale());
        effects.forEach(this::execute);
        timer.arm(membership.dueMs(port.nowMs()));
    }

    private void execute(GroupMemberEffect effect) {
        switch (effect) {
            case GroupMemberEffect.Send send ->
                port.heartbeat(membership.memberId(), send, send.maxWaitMs() + CALL_MS, this::step);
            case GroupMemberEffect.Call call -> port.call(call, timeoutMs(call.call()), this::step);
            case GroupMemberEffect.Assign assign -> {
                commits.withdraw(assign.partitions());
                pendingAssignments.add(assign.partitions());
                fetchStarts();
            }
            case GroupMemberEffect.Revoke revoke -> revoke(revoke);
            case GroupMemberEffect.Lose lose -> {
                Set<PartitionId> known = pendingAssignments.lose(lose.partitions());
                starts.forget(starts.open());
                commits.failAll(notAMember());
                if (!known.isEmpty()) {
                    port.addStep(new ConsumerAssignmentChange.Lost(known));
                }
            }
            case GroupMemberEffect.Fail fail -> port.addStep(new ConsumerAssignmentChange.Failed(fail.failure()));
            case GroupMemberEffect.Left _ -> reportLeft();
        }
    }

    /**
     * Returns the timeout of a request. The coordinator delays a join until all members have joined, and a sync until
     * the leader has assigned.
     */
    private long timeoutMs(ClassicGroupRequest call) {
        boolean isHeld = call instanceof ClassicGroupRequest.Join || call instanceof ClassicGroupRequest.Sync;
        return isHeld ? settings.rebalanceTimeoutMs() + CALL_MS : CALL_MS;
    }

    private void revoke(GroupMemberEffect.Revoke revoke) {
        Set<PartitionId> unseen = pendingAssignments.revoke(revoke.partitions());
        if (!unseen.isEmpty()) {
            post(new GroupMemberEvent.RevocationCompleted(revoke.incarnation(), unseen));
        }
        Set<PartitionId> known = new TreeSet<>(revoke.partitions());
        known.removeAll(unseen);
        if (!known.isEmpty()) {
            port.addStep(new ConsumerAssignmentChange.Revoked(revoke.incarnation(), known));
        }
    }

    /** Fetches the committed offsets of newly assigned partitions. */
    private void fetchStarts() {
        if (isClosed || !pendingAssignments.beginFetch()) {
            return;
        }
        port.fetchStableOffsets(
                pendingAssignments.requestedTopics(),
                pendingAssignments.requestedPartitions(),
                CALL_MS,
                (offsets, failure) -> {
                    if (failure != null) {
                        pendingAssignments.notFetched();
                        if (!isClosed) {
                            if (!failure.code().isRetriable() && !port.hasSteps()) {
                                port.addStep(new ConsumerAssignmentChange.Failed(failure));
                            }
                            port.schedule(this::fetchStarts, Backoff.REQUESTS.delayMs(++fetchFailures));
                        }
                        return;
                    }
                    fetchFailures = 0;
                    pendingAssignments.fetched(offsets.points(), offsets.oldestMs());
                    if (!isClosed) {
                        deliver(port.view());
                        fetchStarts();
                    }
                });
    }

    /** Hands partitions to the application whose name and start are known. */
    private void deliver(ClientMetadataSnapshot view) {
        Map<TopicPartition, PendingAssignmentTracker.Start> ready = pendingAssignments.deliver(view, startPositions);
        if (!ready.isEmpty()) {
            port.addStep(new ConsumerAssignmentChange.Assigned(ready));
        }
    }
}
