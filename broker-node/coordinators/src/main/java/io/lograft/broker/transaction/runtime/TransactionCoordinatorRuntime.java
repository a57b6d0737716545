package io.lograft.broker.transaction.runtime;

import io.grpc.BindableService;
import io.lograft.broker.budget.TransactionalIdMemoryBudget;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.coordinator.CoordinatorRuntime;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.OffsetCommitTransactionId;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.TransactionCoordinatorPort;
import io.lograft.broker.transaction.TopicIncarnationLookup;
import io.lograft.broker.transaction.TransactionEndReason;
import io.lograft.broker.transaction.TransactionListFilter;
import io.lograft.broker.transaction.TransactionSettings;
import io.lograft.broker.transaction.TransactionShard;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicId;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a transaction coordinator for each partition of {@code __transaction_state} that this broker leads. It also
 * routes requests to the transaction coordinators on other brokers. Thread-safe.
 */
public final class TransactionCoordinatorRuntime {
    private final Cluster cluster;
    private final CoordinatorRuntime<TransactionShardAdapter, TransactionRequest, TransactionReply> runtime;
    private final TransactionPeerClient peers;
    private final BindableService peerService;
    private final TransactionLister listings;
    private final Map<TransactionEndReason, Long> endedCounts = new ConcurrentHashMap<>();

    /**
     * The cluster, as this broker reaches it.
     *
     * @param barrier completes once {@code image} is not older than the call
     * @param topic {@code __transaction_state}
     * @param groupTopic {@code __consumer_offsets}
     */
    public record Cluster(
            BrokerId self,
            Supplier<ClusterImage> image,
            Supplier<CompletableFuture<Void>> barrier,
            PeerCalls peers,
            CoordinatorTopic topic,
            CoordinatorTopic groupTopic) {}

    /**
     * The local components that the coordinators use.
     *
     * @param port through which local partitions query coordinators
     * @param isClockSound false while the wall clock is unreliable, so that nothing may expire
     */
    public record Local(
            LocalReplicaRegistry partitions,
            TransactionCoordinatorPort port,
            GroupCoordinatorRuntime groups,
            EventLoopGroup loops,
            BooleanSupplier isClockSound) {}

    /**
     * Creates the coordinators, and connects them to partitions and groups. Call it before the broker has its first
     * replica.
     */
    public static TransactionCoordinatorRuntime attach(
            Cluster cluster, Local local, TransactionSettings settings, TransactionalIdMemoryBudget budget) {
        TransactionCoordinatorRuntime created = new TransactionCoordinatorRuntime(cluster, local, settings, budget);
        local.partitions().watch(created.runtime);
        local.port().connect(created::sendToCoordinator);
        local.groups().resolveWith(created::resolvePending);
        return created;
    }

    private TransactionCoordinatorRuntime(
            Cluster cluster, Local local, TransactionSettings settings, TransactionalIdMemoryBudget budget) {
        this.cluster = cluster;
        EventLoop loop = local.loops().loopFor(0);
        TransactionPeerRequestHandler responses =
                new TransactionPeerRequestHandler(this::handle, local.partitions(), local.groups());
        peers = new TransactionPeerClient(cluster.self(), loop, cluster.peers(), responses);
        peerService = new TransactionPeerApi(responses, loop, cluster.image());
        TransactionMarkerSender markers = new TransactionMarkerSender(peers, loop, cluster);
        runtime = new CoordinatorRuntime<>(
                TransactionShardAdapter.KIND,
                (partition, inbox) -> new TransactionShardAdapter(
                        new TransactionShard(
                                settings,
                                budget.bytesMaxOfPartition(cluster.topic().partitionCount()),
                                this::incarnationOf),
                        inbox,
                        markers,
                        this::count,
                        budget),
                local.loops(),
                local.isClockSound(),
                cluster.image());
        listings = new TransactionLister((search, after) -> runtime.collect(core -> List.of(core.list(search, after))));
    }

    private Optional<TopicIncarnationLookup.Incarnation> incarnationOf(TopicId id) {
        ClusterImage image = cluster.image().get();
        if (image.remote().isRestorable(id)) {
            TopicRecord deleted = image.remote().deletedTopics().get(id).topic();
            return Optional.of(new TopicIncarnationLookup.Incarnation(
                    deleted.name(), !image.isRestorableWithoutLoss(id), deleted.restoredEpoch()));
        }
        return image.topic(id)
                .map(topic -> new TopicIncarnationLookup.Incarnation(topic.name(), false, topic.restoredEpoch()));
    }

    private void count(TransactionEndReason ending) {
        endedCounts.merge(ending, 1L, Long::sum);
    }

    /** How many transactions have ended in this way here since the broker started. */
    public long endedCount(TransactionEndReason ending) {
        return endedCounts.getOrDefault(ending, 0L);
    }

    /** The gRPC service that other brokers call. */
    public BindableService peerService() {
        return peerService;
    }

    public CoordinatorTopic topic() {
        return cluster.topic();
    }

    /** Handles a request for a transactional id that this broker coordinates, or refuses it. */
    public CompletableFuture<TransactionReply> handle(TransactionRequest request) {
        return runtime.handleAsOfNow(request, new CompletableFuture<>());
    }

    /** Takes a participant's {@code Admit} or {@code Resolve} to its coordinator, on whichever broker that is. */
    public CompletableFuture<TransactionReply> sendToCoordinator(TransactionRequest request) {
        return switch (request) {
            case TransactionRequest.ById byId ->
                peers.submit(
                        TransactionPeerMessageCodec.encodeRequest(request),
                        () -> cluster.topic().locate(byId.transactionalId()));
            // A restored cluster has records of transactions before any producer has made it create the topic.
            case TransactionRequest.Resolve resolve ->
                cluster.topic()
                        .createIfAbsent()
                        .thenCompose(refusal -> peers.submit(
                                TransactionPeerMessageCodec.encodeRequest(request),
                                () -> refusal.orElseGet(() -> coordinatorOf(resolve))));
        };
    }

    private LeaderLookupResult coordinatorOf(TransactionRequest.Resolve resolve) {
        return cluster.topic()
                .leaderOf(TransactionShardAdapter.KIND.partitionOf(
                        resolve, cluster.topic().partitionCount()));
    }

    /** The group asks again later if this gives no outcome. */
    private void resolvePending(String groupId, OffsetCommitTransactionId pending, Consumer<Boolean> ended) {
        TransactionalProducerIdAndEpoch producer =
                new TransactionalProducerIdAndEpoch(pending.producerId(), (short) pending.producerEpoch());
        sendToCoordinator(new TransactionRequest.Resolve(
                        producer, new TransactionParticipant.Group(groupId), pending.number() - 1, false))
                .thenAccept(reply -> {
                    if (reply instanceof TransactionReply.Orphaned(TransactionDecision decision)) {
                        ended.accept(decision.outcome() == Outcome.COMMIT);
                    }
                });
    }

    /** See {@link TransactionLister#list}. Also fails as {@link CoordinatorRuntime#collect} does. */
    public CompletableFuture<List<TransactionalIdOverview>> list(String user, TransactionListFilter search) {
        return listings.list(user, search);
    }
}
