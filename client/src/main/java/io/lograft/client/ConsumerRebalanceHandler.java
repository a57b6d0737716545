package io.lograft.client;

import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.client.core.group.ConsumerAssignmentChange;
import io.lograft.client.core.group.FetchedGroupOffsets;
import io.lograft.client.core.group.GroupMemberPort;
import io.lograft.client.core.group.GroupMemberSettings;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.client.core.group.PendingAssignmentTracker;
import io.lograft.client.core.group.PollSizer;
import io.lograft.client.core.group.TopicSubscription;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.ClientMetricsObserver.RebalanceKind;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.Session;
import io.lograft.client.transport.group.GroupMemberRuntime;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies group rebalances to a consumer inside its polls: it adds and revokes partitions, and calls the rebalance
 * listener. It also commits the consumer's offsets. Owned by: the consumer's thread.
 */
final class ConsumerRebalanceHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerRebalanceHandler.class);
    private static final long CLOSE_MS_MAX = 5_000;
    private static final RebalanceListener NO_LISTENER = new RebalanceListener() {};

    private final Session session;
    private final AssignedPartitions reading;
    private final ConsumerLastPoll lastPoll;
    private final ConsumerPollLoopSends sends;
    private final BlockingOffsetLookup offsetQueries;
    private final GroupMemberRuntime runtime;
    private final String groupId;
    private final long requestTimeoutMs;
    private final PollSizer pollSizer;

    private final Map<PartitionId, TopicPartition> names = new HashMap<>();
    /**
     * Partitions whose revocation or loss the listener is handling; if it closes the consumer, it is not told again.
     */
    private final Set<PartitionId> revoking = new HashSet<>();
    /** The offsets of the last automatic commit, so that unchanged ones are not sent again. */
    private final Map<TopicPartition, Long> autoCommitted = new HashMap<>();

    private CompletableFuture<Failure> autoCommit = CompletableFuture.completedFuture(null);
    private RebalanceListener listener = NO_LISTENER;
    /** Null while the consumer is not subscribed. */
    private TopicSubscription subscription;

    /** The auto-commit interval; 0 if auto-commit is off. */
    private long autoCommitNs;

    private Runnable beforeCommit = () -> {};
    private Failure failure;
    private long autoCommitDueNs;

    ConsumerRebalanceHandler(
            Session session,
            AssignedPartitions reading,
            ConsumerLastPoll lastPoll,
            ConsumerPollLoopSends sends,
            Runnable onStep,
            String groupId,
            ConsumerOptions options,
            long requestTimeoutMs) {
        this.session = session;
        this.reading = reading;
        this.lastPoll = lastPoll;
        this.sends = sends;
        this.groupId = groupId;
        this.requestTimeoutMs = requestTimeoutMs;
        this.offsetQueries = new BlockingOffsetLookup(session, requestTimeoutMs);
        this.autoCommitNs = options.autoCommit().toNanos();
        this.autoCommitDueNs = System.nanoTime() + autoCommitNs;
        this.pollSizer = new PollSizer(options.maxPollInterval().toMillis());
        GroupMemberSettings settings = new GroupMemberSettings(
                groupId,
                options.groupInstanceId(),
                options.clientId(),
                options.assignor(),
                options.groupProtocol() == GroupProtocol.CLASSIC ? options.assignors() : List.of(),
                (int) options.sessionTimeout().toMillis(),
                (int) options.rebalanceTimeout().toMillis(),
                options.maxPollInterval().toMillis());
        this.runtime = new GroupMemberRuntime(session, settings, onStep);
    }

    void reportCreditBy(BooleanSupplier isOutOfCredit) {
        runtime.reportCreditBy(isOutOfCredit);
    }

    /** Turns auto-commit on if it is off. The action runs before each automatic commit, and may move positions back. */
    void commitAfter(Runnable action) {
        beforeCommit = action;
        if (autoCommitNs == 0) {
            autoCommitNs = ConsumerOptions.defaults().autoCommit().toNanos();
        }
    }

    boolean commitsAutomatically() {
        return autoCommitNs > 0;
    }

    boolean isSubscribed() {
        return subscription != null;
    }

    /** Returns the consumer's subscription, or null while it is not subscribed. */
    TopicSubscription subscription() {
        return subscription;
    }

    /** The current failure of calls to the coordinator, if any. */
    Optional<Failure> coordinatorFailure() {
        return isSubscribed() ? runtime.coordinatorFailure() : Optional.empty();
    }

    void subscribe(TopicSubscription wanted, RebalanceListener newListener) {
        listener = newListener == null ? NO_LISTENER : newListener;
        failure = null;
        subscription = wanted;
        runtime.subscribe(wanted);
    }

    /** Commits, revokes all partitions and leaves the group. Waits for the coordinator up to the timeout. */
    void unsubscribe(long timeoutMs) {
        if (!isSubscribed()) {
            return;
        }
        try {
            takeStepsAndRevokeAll(timeoutMs);
        } finally {
            subscription = null;
            failure = null;
            CompletableFuture<Void> left = runtime.unsubscribe();
            if (!session.isInLoop()) {
                left.completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS).join();
            }
            runtime.steps().clear();
        }
    }

    private void takeStepsAndRevokeAll(long timeoutMs) {
        try {
            takeSteps();
        } finally {
            revoke(Set.copyOf(names.keySet()), timeoutMs);
        }
    }

    /** Ends the membership. If {@code isIdle} is false, the consumer's thread is busy, so nothing is committed. */
    void close(boolean isIdle) {
        long timeoutMs = Math.min(CLOSE_MS_MAX, requestTimeoutMs);
        try {
            if (isIdle && isSubscribed()) {
                unsubscribe(timeoutMs);
            } else if (isIdle && autoCommitNs > 0) {
                commitPositions(reading.names(), timeoutMs);
            } else if (isSubscribed()) {
                CompletableFuture<Void> left = runtime.unsubscribe();
                if (!session.isInLoop()) {
                    left.completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS)
                            .join();
                }
            }
        } finally {
            runtime.close();
        }
    }

    /** Applies pending assignment changes, and auto-commits if that is due. */
    void onPoll() {
        runtime.pollStarted();
        if (isSubscribed()) {
            takeSteps();
            runtime.pollStarted();
        }
        if (failure != null) {
            throw new LograftException(failure);
        }
        if (autoCommitNs > 0 && System.nanoTime() - autoCommitDueNs >= 0) {
            autoCommitDueNs = System.nanoTime() + autoCommitNs;
            autoCommitPositions();
        }
        sends.throwIfFailed();
    }

    /** Returns how long the next {@link #onPoll} can be delayed if the assignment does not change. */
    long nsUntilAutoCommit() {
        return autoCommitNs == 0 ? Long.MAX_VALUE : Math.max(1, autoCommitDueNs - System.nanoTime());
    }

    /** Returns the greatest number of records for the poll that starts. */
    int pollStarted() {
        return pollSizer.pollStarted(ClientLoop.nowMs());
    }

    void pollEnded(int recordCount) {
        pollSizer.pollEnded(recordCount, ClientLoop.nowMs());
        runtime.pollEnded();
    }

    private void takeSteps() {
        ConsumerAssignmentChange step;
        while ((step = runtime.steps().poll()) != null) {
            switch (step) {
                case ConsumerAssignmentChange.Assigned assigned -> {
                    observe(RebalanceKind.ASSIGNED);
                    assign(assigned.partitions());
                }
                case ConsumerAssignmentChange.Revoked revoked -> {
                    observe(RebalanceKind.REVOKED);
                    try {
                        revoke(revoked.partitions(), requestTimeoutMs);
                    } finally {
                        runtime.acknowledgeRevocation(revoked);
                    }
                }
                case ConsumerAssignmentChange.Lost lost -> {
                    observe(RebalanceKind.LOST);
                    try {
                        lose(lost.partitions());
                    } finally {
                        runtime.acknowledgeLoss(lost);
                    }
                }
                case ConsumerAssignmentChange.Failed failed -> failure = failed.failure();
            }
        }
    }

    private void observe(RebalanceKind change) {
        session.observers().notifyEach(observer -> observer.rebalanced(groupId, change));
    }

    private void assign(Map<TopicPartition, PendingAssignmentTracker.Start> partitions) {
        partitions.forEach((partition, start) -> {
            names.put(start.id(), partition);
            reading.begin(
                    partition, start.incarnation(), start.committed(), start.fromNowOn(), () -> awaitStart(start.id()));
        });
        listener.onAssigned(new TreeSet<>(partitions.keySet()));
    }

    /**
     * Registers a lookup of the group's start offset in a partition. The returned callback must be given the offset.
     */
    LongConsumer awaitStart(PartitionId partition) {
        return runtime.awaitStart(partition);
    }

    private void revoke(Set<PartitionId> partitions, long timeoutMs) {
        Set<PartitionId> mine = notYetRevoking(partitions);
        Set<TopicPartition> named = namesOf(mine);
        if (named.isEmpty()) {
            return;
        }
        revoking.addAll(mine);
        try {
            if (autoCommitNs > 0) {
                commitPositions(named, timeoutMs);
            }
            listener.onRevoked(new TreeSet<>(named));
        } finally {
            drop(mine);
        }
    }

    private void lose(Set<PartitionId> partitions) {
        Set<PartitionId> mine = notYetRevoking(partitions);
        Set<TopicPartition> named = namesOf(mine);
        revoking.addAll(mine);
        try {
            if (!named.isEmpty()) {
                LOG.warn(
                        "group '{}': this consumer has lost {}; their uncommitted records are delivered again",
                        groupId,
                        new TreeSet<>(named));
                listener.onLost(new TreeSet<>(named));
            }
        } finally {
            drop(mine);
        }
    }

    private Set<PartitionId> notYetRevoking(Set<PartitionId> partitions) {
        Set<PartitionId> rest = new HashSet<>(partitions);
        rest.removeAll(revoking);
        return rest;
    }

    private Set<TopicPartition> namesOf(Set<PartitionId> partitions) {
        Set<TopicPartition> found = new HashSet<>();
        for (PartitionId id : partitions) {
            if (names.containsKey(id)) {
                found.add(names.get(id));
            }
        }
        return found;
    }

    private void drop(Set<PartitionId> partitions) {
        revoking.removeAll(partitions);
        for (PartitionId id : partitions) {
            TopicPartition name = names.remove(id);
            if (name != null) {
                autoCommitted.remove(name);
                reading.end(name);
            }
        }
    }

    private void autoCommitPositions() {
        if (!autoCommit.isDone()) {
            return;
        }
        awaitAutoCommit();
        Map<TopicPartition, OffsetAndMetadata> offsets = changedPositions(reading.names());
        if (offsets.isEmpty()) {
            return;
        }
        offsets.forEach((partition, offset) -> autoCommitted.put(partition, offset.offset()));
        autoCommit = commit(offsets, requestTimeoutMs);
    }

    /** Waits for the last auto-commit, and arranges a retry if it failed. */
    private void awaitAutoCommit() {
        Failure refusal = autoCommit.join();
        autoCommit = CompletableFuture.completedFuture(null);
        if (refusal != null) {
            LOG.warn("group '{}': offsets were not committed, retrying: {}", groupId, refusal);
            autoCommitted.clear();
        }
    }

    private void commitPositions(Set<TopicPartition> partitions, long timeoutMs) {
        if (session.isInLoop()) {
            // A callback is closing the consumer. This thread sends the commit, so it cannot wait for it.
            Map<TopicPartition, OffsetAndMetadata> last = changedPositions(partitions);
            if (!last.isEmpty()) {
                var _ = commit(last, timeoutMs);
            }
            return;
        }
        awaitAutoCommit();
        Map<TopicPartition, OffsetAndMetadata> offsets = changedPositions(partitions);
        Failure refusal = offsets.isEmpty() ? null : commit(offsets, timeoutMs).join();
        if (refusal != null) {
            LOG.warn("group '{}': offsets of {} were not committed: {}", groupId, partitions, refusal);
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> changedPositions(Set<TopicPartition> partitions) {
        beforeCommit.run();
        if (!sends.await()) {
            return Map.of();
        }
        Map<TopicPartition, OffsetAndMetadata> offsets = lastPoll.seenPositions();
        offsets.keySet().retainAll(partitions);
        offsets.entrySet()
                .removeIf(entry -> Long.valueOf(entry.getValue().offset()).equals(autoCommitted.get(entry.getKey())));
        return offsets;
    }

    /** Commits offsets. The future completes with null once they are durable, or else with the failure. */
    CompletableFuture<Failure> commit(Map<TopicPartition, OffsetAndMetadata> offsets, long timeoutMs) {
        Map<PartitionId, OffsetCommitEntry> points = new HashMap<>();
        for (Map.Entry<TopicPartition, OffsetAndMetadata> entry : offsets.entrySet()) {
            PartitionId id = idOf(entry.getKey());
            if (id == null) {
                return CompletableFuture.completedFuture(
                        new Failure(ErrorCode.UNKNOWN_PARTITION, "no partition " + entry.getKey()));
            }
            OffsetAndMetadata offset = entry.getValue();
            points.put(id, new OffsetCommitEntry(offset.offset(), offset.leaderEpoch(), offset.metadata(), false));
        }
        long startNs = System.nanoTime();
        CompletableFuture<Failure> outcome =
                isSubscribed() ? runtime.commit(points, timeoutMs) : runtime.commitFromOutside(points, timeoutMs);
        return outcome.thenApply(refusal -> {
            if (refusal == null) {
                session.observers().notifyEach(observer -> observer.committed(groupId, System.nanoTime() - startNs));
            } else {
                session.observers().notifyEach(observer -> observer.commitFailed(groupId, refusal.code()));
            }
            return refusal;
        });
    }

    /** Throws unless the partition exists. Waits for metadata if it is not assigned. */
    void checkKnown(TopicPartition partition) {
        if (!reading.contains(partition)) {
            offsetQueries.checkExists(partition);
        }
    }

    /** An offset of an assigned partition belongs to the topic that was read, even if another has its name now. */
    private PartitionId idOf(TopicPartition partition) {
        return reading.topicId(partition)
                .or(() -> Optional.ofNullable(session.metadata().view().incarnationOf(partition))
                        .map(ClientTopicIncarnation::id))
                .map(topic -> new PartitionId(topic, partition.partition()))
                .orElse(null);
    }

    /** Fetches the group's committed offsets of these existing partitions, waiting for the coordinator. */
    Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions) {
        Map<TopicPartition, OffsetAndMetadata> found = new HashMap<>();
        Map<PartitionId, OffsetCommitEntry> points = fetchOffsets(partitions).points();
        for (TopicPartition partition : partitions) {
            OffsetCommitEntry point = points.get(idOf(partition));
            if (point != null) {
                found.put(partition, new OffsetAndMetadata(point.offset(), point.leaderEpoch(), point.metadata()));
            }
        }
        return found;
    }

    /** Returns the member id and generation for a transaction that commits offsets of these partitions. */
    GroupGeneration generation(Collection<TopicPartition> partitions) {
        if (autoCommitNs > 0) {
            throw new IllegalStateException(
                    "a consumer whose offsets go into transactions needs autoCommit(Duration.ZERO)");
        }
        ClientRpcSender.Reply<GroupMemberPort.Committer> reply = runtime.transactionCommitter(
                        idsOf(partitions), requestTimeoutMs)
                .join();
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        GroupMemberPort.Committer member = reply.response();
        // The coordinator would take the offsets as an outsider's, without any fencing.
        if (isSubscribed() && member.memberId().isEmpty()) {
            throw new LograftException(
                    ErrorCode.UNKNOWN_MEMBER, "this consumer is not a member of group '" + groupId + "' now");
        }
        return new GroupGeneration(groupId, member.memberId(), member.instanceId(), member.epoch());
    }

    private Set<PartitionId> idsOf(Collection<TopicPartition> partitions) {
        return partitions.stream().map(this::idOf).filter(Objects::nonNull).collect(Collectors.toSet());
    }

    /** Fetches all offsets of the group, once no transaction has one pending in these partitions. */
    FetchedGroupOffsets fetchOffsets(Set<TopicPartition> stable) {
        ClientRpcSender.Reply<FetchedGroupOffsets> reply =
                runtime.committed(idsOf(stable), requestTimeoutMs).join();
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        return reply.response();
    }
}
