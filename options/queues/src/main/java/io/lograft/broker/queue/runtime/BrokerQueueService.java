package io.lograft.broker.queue.runtime;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.coordinator.CoordinatorRuntime;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.redrive.RedriveActions;
import io.lograft.broker.queue.service.QueueExistenceChecker;
import io.lograft.broker.queue.service.QueueOperations;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.broker.queue.store.QueueStateRequestRouter;
import io.lograft.broker.queue.store.QueueStateShard;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.BrokerId;
import io.lograft.model.Deletion;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Wires up a broker's support for queues: the partition leaders' side, the state store and the inter-broker service.
 * All client protocols reach queues through this class. Thread-safe.
 */
public final class BrokerQueueService implements QueueOperations {
    private static final long METRICS_WITHIN_MS = 1_000;

    /**
     * The cluster, as this broker reaches it.
     *
     * @param topic {@code __share_group_state}
     */
    public record Cluster(
            BrokerId self,
            Supplier<ClusterImage> image,
            PeerCalls peers,
            CoordinatorTopic topic,
            QueueExistenceChecker names,
            TopicAdditions additions) {}

    /** Notified when a queue starts on a topic, before it delivers the first record. The future never fails. */
    public interface TopicAdditions {
        CompletableFuture<Void> added(String queue, String topic);
    }

    /**
     * The parts of this broker.
     *
     * @param loops run the queues and their store
     * @param bytesMax the heap that all queues together may use
     */
    public record Local(
            ProduceBatchDispatcher.Environment intakes,
            PartitionFetchCursorFactory reader,
            LeaderOffsetLookup offsets,
            EventLoopGroup loops,
            long bytesMax) {}

    private final QueueContext context;
    private final CoordinatorRuntime<QueueStateShard, AskAboutQueueRequest, AskAboutQueueResponse> store;
    private final QueuePeerApi peerService;

    /**
     * Creates the service. Call it before the broker has its first replica. The session must also call
     * {@link #imageChanged}.
     */
    public static BrokerQueueService attach(Cluster cluster, Local local, QueueSettingsResolver settings) {
        BrokerQueueService created = new BrokerQueueService(cluster, local, settings);
        local.intakes().partitions().watch(created.store);
        local.intakes().partitions().watch(new QueueRetentionHoldInstaller(created.context));
        return created;
    }

    private BrokerQueueService(Cluster cluster, Local local, QueueSettingsResolver settings) {
        QueuePeerClient peers = new QueuePeerClient(cluster, local.loops().loopFor(0), this::handleLocal);
        context = new QueueContext(
                cluster.image(),
                local,
                settings,
                peers,
                new QueueMemoryBudget(local.bytesMax()),
                new ConcurrentHashMap<>(),
                cluster.additions());
        store = new CoordinatorRuntime<>(
                QueueStateRequestRouter.KIND,
                (partition, inbox) -> new QueueStateShard(this::isDeleted, new QueueLeaderNotifier(context)),
                local.loops(),
                () -> true,
                cluster.image());
        peerService = new QueuePeerApi(context, store, cluster.names());
    }

    private CompletableFuture<AskAboutQueueResponse> handleLocal(AskAboutQueueRequest request) {
        return peerService.dispatch(request);
    }

    private boolean isDeleted(ByteString topicId, long metadataIndex) {
        ClusterImage image = context.image().get();
        TopicId id = TopicId.fromBytes(topicId.toByteArray());
        return image.index() >= metadataIndex
                && image.deletionGate().allows(Deletion.GROUP_STATE)
                && image.topic(id).isEmpty()
                && !image.remote().isRestorable(id);
    }

    /** Removes the state of deleted topics, once they cannot be restored. */
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        if (records.isEmpty() || CoordinatorRuntime.concernsTopics(before, now, records.get())) {
            store.topicsChanged(QueueStateShard::sweep);
        }
    }

    /** Returns the queues' start offsets from each active shard of the state store, for backups. */
    public CompletableFuture<List<CoordinatorRuntime.Snapshot<QueueStateShard.Start>>> snapshots() {
        return store.snapshots(
                shard -> shard.starts(name -> context.image().get().topic(name).map(TopicImage::id)));
    }

    /** The gRPC service that other brokers call. */
    public BindableService peerService() {
        return peerService;
    }

    @Override
    public WorkerSession open(String queue, String member, QueueWorkerKind kind, WorkerSession.Listener listener) {
        return new WorkerSessionRuntime(context, queue, member, kind, listener);
    }

    @Override
    public CompletableFuture<QueueAdminResult> command(
            String queue, PartitionId partition, QueuePartitionAdminOperation command) {
        return context.peers()
                .sendToLeader(QueuePeerMessageCodec.requestFor(queue, partition)
                        .setCommand(QueuePeerMessageCodec.message(command))
                        .build())
                .thenApply(QueuePeerMessageCodec::report);
    }

    @Override
    public CompletableFuture<QueueTopics> topics(String queue) {
        return new QueueDeletion(context, queue)
                .unregisterTopics(List.of())
                .thenApply(response -> outcome(response, List.copyOf(response.getTopicNamesList())));
    }

    private static QueueTopics outcome(AskAboutQueueResponse response, List<String> topics) {
        return new QueueTopics(
                QueuePeerMessageCodec.error(response), response.getFailure().getMessage(), topics);
    }

    @Override
    public CompletableFuture<QueueTopics> delete(String queue, Optional<List<String>> topics) {
        return topics(queue).thenCompose(known -> {
            if (known.error() != ErrorCode.NONE) {
                return CompletableFuture.completedFuture(known);
            }
            QueueDeletion deletion = new QueueDeletion(context, queue);
            return topics.map(requested -> deletion.ofTopics(
                            known.topics().stream().filter(requested::contains).toList()))
                    .orElseGet(() -> deletion.ofQueue(known.topics()))
                    .thenApply(response -> outcome(response, known.topics()));
        });
    }

    @Override
    public CompletableFuture<QueueAdminResult> restoreRedrive(
            String queue, PartitionId letters, DeadLetterPosition next) {
        return ClusterRedriveActions.advance(context, queue, letters, next).thenApply(QueuePeerMessageCodec::report);
    }

    @Override
    public CompletableFuture<QueueAdminResult> removeRedrivePositions(String queue) {
        return new QueueDeletion(context, queue).removePositions().thenApply(QueuePeerMessageCodec::report);
    }

    /** Returns the actions for a {@link RedriveRunner}. */
    public RedriveActions redriveActions(String queue, FreshMetadataBarrier barrier, RedriveGroupOffsetStore group) {
        return new ClusterRedriveActions(context, queue, barrier, group);
    }

    @Override
    public QueueDeliverySettings policy(String queue) {
        return context.settings().policy(context.image().get(), queue);
    }

    @Override
    public <T> T setting(String queue, Setting<T> setting) {
        return context.settings().of(context.image().get(), queue, setting);
    }

    /** Returns the queue metrics in the Prometheus text format. */
    public CompletableFuture<String> metrics() {
        return samples().thenApply(QueueMetrics::text);
    }

    /** Returns the status of the loaded partitions. Skips a queue whose loop is busy for too long. */
    public CompletableFuture<List<QueueMetrics.Sample>> samples() {
        List<CompletableFuture<List<QueueMetrics.Sample>>> parts = new ArrayList<>();
        for (String name : new TreeSet<>(context.schedulers().keySet())) {
            CompletableFuture<List<QueueMetrics.Sample>> part = new CompletableFuture<>();
            QueueScheduler.execute(context, name, queue -> part.complete(queue.samples()));
            parts.add(part.completeOnTimeout(List.of(), METRICS_WITHIN_MS, TimeUnit.MILLISECONDS));
        }
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(done ->
                        parts.stream().flatMap(part -> part.join().stream()).toList());
    }

    /** Returns the estimated heap of the open records and cached batches of all queues. */
    public long usedBytes() {
        return context.memory().usedBytes();
    }
}
