package io.lograft.broker.transaction.service;

import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.OffsetCommitTransactionId;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionReply.Refused;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.participant.TransactionalProducerIds;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.ProducerIdAllocator;
import io.lograft.broker.transaction.TransactionListFilter;
import io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The entry point to the transaction coordinator for all client protocols. Requests about a transactional id must reach
 * its coordinator, which {@link #find} returns; other brokers refuse them with NOT_COORDINATOR. The calling protocol
 * handlers check permissions. The returned futures do not fail unless a method says so. Thread-safe.
 */
public final class TransactionCoordinatorService {
    private final TransactionCoordinatorRuntime coordinators;
    private final GroupCoordinatorRuntime groups;
    private final LocalReplicaRegistry partitions;
    private final ProducerIdAllocator producerIds;
    private final Supplier<ClusterImage> image;

    /** A transaction that is open in a partition. Its id is empty if no coordinator holds it, or none answered. */
    public record OpenInPartition(PartitionProducerStatus producer, Optional<String> transactionalId) {
        public TransactionalProducerIdAndEpoch producerEpoch() {
            return new TransactionalProducerIdAndEpoch(producer.producerId(), producer.epoch());
        }

        public long firstOffset() {
            return producer.openOffset();
        }

        /** Returns the wall-clock time at which the transaction opened. */
        public long openedAtMs() {
            return producer.openedMs();
        }
    }

    public TransactionCoordinatorService(
            TransactionCoordinatorRuntime coordinators,
            GroupCoordinatorRuntime groups,
            LocalReplicaRegistry partitions,
            ProducerIdAllocator producerIds,
            Supplier<ClusterImage> image) {
        this.coordinators = coordinators;
        this.groups = groups;
        this.partitions = partitions;
        this.producerIds = producerIds;
        this.image = image;
    }

    /** Finds the coordinator of a transactional id, and creates {@code __transaction_state} first if needed. */
    public CompletableFuture<LeaderLookupResult> find(String transactionalId) {
        return check(transactionalId)
                .map(refused -> CompletableFuture.<LeaderLookupResult>completedFuture(
                        new LeaderLookupResult.Missing(refused.failure())))
                .orElseGet(() -> coordinators.topic().find(transactionalId));
    }

    /** See {@link TransactionRequest.Init}. Answers with {@code Granted} or {@code Refused}. */
    public CompletableFuture<TransactionReply> init(
            String transactionalId, int timeoutMs, Optional<TransactionalProducerIdAndEpoch> present) {
        return handleRenewing(fresh -> new TransactionRequest.Init(transactionalId, timeoutMs, present, fresh));
    }

    /**
     * Adds partitions and groups with one write, in either flow. Answers with {@code Admitted} or {@code Refused}.
     *
     * @param connection see {@link TransactionRequest.Add}
     */
    public CompletableFuture<TransactionReply> add(
            String transactionalId,
            TransactionalProducerIdAndEpoch producer,
            List<TransactionParticipant> participants,
            long connection) {
        return participants.stream()
                .flatMap(participant -> check(participant).stream())
                .findFirst()
                .map(CompletableFuture::<TransactionReply>completedFuture)
                .orElseGet(
                        () -> handle(new TransactionRequest.Add(transactionalId, producer, participants, connection)));
    }

    /**
     * Commits or aborts. Answers with {@code Granted} or {@code Refused}, and in the classic flow also with {@code
     * Overtaken}.
     */
    public CompletableFuture<TransactionReply> end(
            String transactionalId,
            TransactionalProducerIdAndEpoch producer,
            Outcome outcome,
            TransactionProtocolVersion flow,
            long connection) {
        return handleRenewing(
                fresh -> new TransactionRequest.End(transactionalId, producer, outcome, flow, connection, fresh));
    }

    /**
     * Commits offsets within a transaction. Must reach the coordinator of the group, which asks that of the transaction.
     */
    public CompletableFuture<GroupReply> commitOffsets(
            String transactionalId,
            TransactionalProducerIdAndEpoch producer,
            TransactionProtocolVersion flow,
            GroupRequest.CommitOffsets commit) {
        TransactionParticipant group = new TransactionParticipant.Group(commit.groupId());
        return check(transactionalId)
                .or(() -> check(group))
                .map(CompletableFuture::<TransactionReply>completedFuture)
                .orElseGet(() -> coordinators.sendToCoordinator(
                        new TransactionRequest.Admit(transactionalId, producer, flow, group, -1)))
                .thenCompose(reply -> reply instanceof TransactionReply.Admitted(int number)
                        ? groups.handle(
                                new GroupRequest.CommitInTransaction(
                                        commit,
                                        new OffsetCommitTransactionId(producer.producerId(), producer.epoch(), number)),
                                new CompletableFuture<>())
                        : CompletableFuture.completedFuture(forGroupClient((Refused) reply)));
    }

    /**
     * Maps the transaction coordinator's retriable errors to BUSY, so that the client does not look for a new group
     * coordinator.
     */
    private static GroupReply forGroupClient(Refused refused) {
        return new GroupReply.Refused(
                refused.code().isRetriable() ? ErrorCode.BUSY : refused.code(), refused.message());
    }

    /** Describes a transactional id. The reply is {@code Described} or {@code Refused}. */
    public CompletableFuture<TransactionReply> describe(String transactionalId) {
        return handle(new TransactionRequest.Describe(transactionalId));
    }

    /**
     * Lists the matching ids that this broker coordinates, sorted. Fails rather than return an incomplete list, and
     * with an IllegalArgumentException if there are too many.
     */
    public CompletableFuture<List<TransactionalIdOverview>> list(String user, TransactionListFilter search) {
        return coordinators.list(user, search);
    }

    /** An operator's abort. Answers with {@code Described}, which shows the transaction as it was, or {@code Refused}. */
    public CompletableFuture<TransactionReply> abort(String transactionalId) {
        return handle(new TransactionRequest.Abort(transactionalId));
    }

    /**
     * An operator's abort of a transaction that is open in a partition that is led here. It is aborted everywhere, so
     * that it is not torn; if it was committed before, it stays so. Answers with {@code Written} once it has ended here,
     * or with {@code Refused}.
     */
    public CompletableFuture<TransactionReply> abortAt(
            PartitionId partition, TransactionalProducerIdAndEpoch producer) {
        Optional<ReplicaRuntime> leader =
                partitions.find(partition).filter(found -> found.view().isLeader());
        if (leader.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new Refused(ErrorCode.NOT_LEADER, "this broker does not lead the partition"));
        }
        return leader.get()
                .queries()
                .openTransactions()
                .thenCompose(open -> open.stream()
                        .filter(status -> status.producerId() == producer.producerId())
                        .findFirst()
                        .map(status -> abortOpen(leader.get(), producer, status))
                        .orElseGet(() -> CompletableFuture.completedFuture(new Refused(
                                ErrorCode.INVALID_TRANSACTION_STATE,
                                "producer " + producer.producerId() + " has no open transaction in "
                                        + leader.get().name()))));
    }

    private CompletableFuture<TransactionReply> abortOpen(
            ReplicaRuntime partition, TransactionalProducerIdAndEpoch producer, PartitionProducerStatus open) {
        if (open.epoch() != producer.epoch()) {
            return CompletableFuture.completedFuture(new Refused(
                    ErrorCode.PRODUCER_FENCED,
                    "the open transaction in " + partition.name() + " has epoch " + open.epoch() + ", not "
                            + producer.epoch()));
        }
        return resolve(partition.id(), open, true).thenCompose(reply -> switch (reply) {
            case TransactionReply.Orphaned(TransactionDecision decision) ->
                partition.writeMarker(new TransactionalBatchInfo.OrphanEnd(decision, open.openOffset()), decision);
            case TransactionReply.Held held ->
                CompletableFuture.<TransactionReply>completedFuture(new TransactionReply.Written());
            default -> CompletableFuture.completedFuture(reply);
        });
    }

    /** The open transactions of this broker's replica, the oldest first; none if it has no replica. */
    public CompletableFuture<List<OpenInPartition>> openTransactions(PartitionId partition) {
        return partitions
                .find(partition)
                .map(replica -> replica.queries().openTransactions())
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()))
                .thenCompose(open -> {
                    List<CompletableFuture<OpenInPartition>> named = open.stream()
                            .map(status -> withId(partition, status))
                            .toList();
                    return CompletableFuture.allOf(named.toArray(CompletableFuture[]::new))
                            .thenApply(all ->
                                    named.stream().map(CompletableFuture::join).toList());
                });
    }

    private CompletableFuture<OpenInPartition> withId(PartitionId partition, PartitionProducerStatus open) {
        return resolve(partition, open, false)
                .thenApply(reply -> new OpenInPartition(
                        open, reply instanceof TransactionReply.Held(String id) ? Optional.of(id) : Optional.empty()));
    }

    private CompletableFuture<TransactionReply> resolve(
            PartitionId partition, PartitionProducerStatus open, boolean isAbortWanted) {
        return coordinators.sendToCoordinator(new TransactionRequest.Resolve(
                new TransactionalProducerIdAndEpoch(open.producerId(), open.epoch()),
                new TransactionParticipant.Partition(partition),
                open.markerNumber(),
                isAbortWanted));
    }

    private CompletableFuture<TransactionReply> handle(TransactionRequest.ById request) {
        return check(request.transactionalId())
                .map(CompletableFuture::<TransactionReply>completedFuture)
                .orElseGet(() -> coordinators.handle(request));
    }

    /** Fetches a producer id only if the coordinator needs one, so that ending a transaction needs no controller. */
    private CompletableFuture<TransactionReply> handleRenewing(
            Function<OptionalLong, TransactionRequest.ById> requests) {
        TransactionRequest.ById request = requests.apply(OptionalLong.empty());
        return handle(request).thenCompose(reply -> {
            if (!(reply instanceof TransactionReply.NeedsProducerId)) {
                return CompletableFuture.completedFuture(reply);
            }
            int shardCount = image.get()
                    .topic(InternalTopic.TRANSACTIONS.topicName())
                    .orElseThrow()
                    .partitions()
                    .size();
            int shard = CoordinatorTopic.partitionOf(request.transactionalId(), shardCount);
            return producerIds
                    .next()
                    .thenCompose(id -> handle(requests.apply(OptionalLong.of(TransactionalProducerIds.of(shard, id)))))
                    .exceptionally(failure -> new Refused(
                            ErrorCode.CONTROLLER_UNAVAILABLE,
                            "no producer id can be had now: " + failure.getMessage()));
        });
    }

    /** A final refusal from a broker that is only starting would deny a repeated commit that has succeeded. */
    private Optional<Refused> check(String transactionalId) {
        return image.get().clusterId().isEmpty()
                ? Optional.of(new Refused(ErrorCode.COORDINATOR_NOT_AVAILABLE, CoordinatorTopic.NOT_JOINED))
                : TransactionRequest.checkId(transactionalId);
    }

    /** Refuses a participant that would never take its marker, or that no producer may write to. */
    private Optional<Refused> check(TransactionParticipant participant) {
        return switch (participant) {
            case TransactionParticipant.Group(String groupId) ->
                GroupShard.checkId(groupId).map(refused -> new Refused(refused.code(), refused.message()));
            case TransactionParticipant.Partition(PartitionId id) ->
                image.get()
                        .topic(id.topic())
                        .flatMap(TopicImage::internalTopic)
                        .map(internal -> new Refused(
                                ErrorCode.INVALID_REQUEST,
                                internal.refusalToWrite(internal.topicName() + "-" + id.partition())));
        };
    }
}
