package io.lograft.broker.queue.runtime;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.coordinator.CoordinatorRuntime;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.queue.LetterPlace;
import io.lograft.broker.queue.QueueCommand;
import io.lograft.broker.queue.QueuePolicy;
import io.lograft.broker.queue.QueueReport;
import io.lograft.broker.queue.WorkerKind;
import io.lograft.broker.queue.redrive.ChosenRedrive;
import io.lograft.broker.queue.redrive.Redrive;
import io.lograft.broker.queue.redrive.RedriveCursor;
import io.lograft.broker.queue.redrive.RedriveOutcome;
import io.lograft.broker.queue.service.QueueCoordination;
import io.lograft.broker.queue.service.QueueNames;
import io.lograft.broker.queue.service.QueueWorker;
import io.lograft.broker.queue.store.QueueStateShard;
import io.lograft.broker.queue.store.StoreQuestions;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.ProduceIntake;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.broker.service.read.PartitionReader;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Wires up a broker's support for queues (share groups): the partition leaders' side, the state store and the
 * inter-broker service. It is their single entry point for the client protocols. Thread-safe.
 */
public final class QueueLeaders implements QueueCoordination {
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
            QueueNames names,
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
            ProduceIntake.Environment intakes,
            PartitionReader reader,
            LeaderOffsets offsets,
            EventLoopGroup loops,
            long bytesMax) {}

    private final QueueContext context;
    private final CoordinatorRuntime<QueueStateShard, AskAboutQueueRequest, AskAboutQueueResponse> store;
    private final QueuePeerApi peerService;

    /**
     * Creates the service. Call it before the broker has its first replica. The session must also call
     * {@link #imageChanged}.
     */
    public static QueueLeaders attach(Cluster cluster, Local local, QueueSettings settings) {
        QueueLeaders made = new QueueLeaders(cluster, local, settings);
        local.intakes().partitions().watch(made.store);
        local.intakes().partitions().watch(new QueueHolds(made.context));
        return made;
    }

    private QueueLeaders(Cluster cluster, Local local, QueueSettings settings) {
        QueuePeers peers = new QueuePeers(cluster, local.loops().loopFor(0), this::answer);
        context = new QueueContext(
                cluster.image(),
                local,
                settings,
                peers,
                new QueueMemory(local.bytesMax()),
                new ConcurrentHashMap<>(),
                cluster.additions());
        store = new CoordinatorRuntime<>(
                StoreQuestions.KIND,
                (partition, inbox) -> new QueueStateShard(this::isDeleted, new LeaderReminders(context)),
                local.loops(),
                () -> true,
                cluster.image());
        peerService = new QueuePeerApi(context, store, cluster.names());
    }

    private CompletableFuture<AskAboutQueueResponse> answer(AskAboutQueueRequest ofThisBroker) {
        return peerService.dispatch(ofThisBroker);
    }

    private boolean isDeleted(ByteString topicId, long metadataIndex) {
        ClusterImage image = context.image().get();
        TopicId id = TopicId.fromBytes(topicId.toByteArray());
        return image.index() >= metadataIndex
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
    public QueueWorker open(String queue, String member, WorkerKind kind, QueueWorker.Listener listener) {
        return new WorkerSession(context, queue, member, kind, listener);
    }

    @Override
    public CompletableFuture<QueueReport> command(String queue, PartitionId partition, QueueCommand command) {
        return context.peers()
                .askLeader(QueueMessages.about(queue, partition)
                        .setCommand(QueueMessages.message(command))
                        .build())
                .thenApply(QueueMessages::report);
    }

    @Override
    public CompletableFuture<QueueTopics> topics(String queue) {
        return new QueueDeletion(context, queue)
                .forget(List.of())
                .thenApply(answer -> outcome(answer, List.copyOf(answer.getTopicNamesList())));
    }

    private static QueueTopics outcome(AskAboutQueueResponse answer, List<String> topics) {
        return new QueueTopics(QueueMessages.error(answer), answer.getFailure().getMessage(), topics);
    }

    @Override
    public CompletableFuture<QueueTopics> delete(String queue, Optional<List<String>> topics) {
        return topics(queue).thenCompose(known -> {
            if (known.error() != ErrorCode.NONE) {
                return CompletableFuture.completedFuture(known);
            }
            QueueDeletion deletion = new QueueDeletion(context, queue);
            return topics.map(asked -> deletion.ofTopics(
                            known.topics().stream().filter(asked::contains).toList()))
                    .orElseGet(() -> deletion.ofQueue(known.topics()))
                    .thenApply(answer -> outcome(answer, known.topics()));
        });
    }

    @Override
    public CompletableFuture<QueueReport> restoreRedrive(String queue, PartitionId letters, LetterPlace next) {
        if (!context.image().get().supports(Feature.BROKER_REDRIVES)) {
            return CompletableFuture.completedFuture(QueueReport.refused(
                    ErrorCode.INVALID_REQUEST,
                    "the position of a redrive needs metadata version " + Feature.BROKER_REDRIVES.version()));
        }
        return ClusterRedriveSteps.advance(context, queue, letters, next).thenApply(QueueMessages::report);
    }

    /** The steps of a redrive, for {@link #redrive}. Only from {@link Feature#BROKER_REDRIVES} on. */
    public RedriveSteps redriveSteps(String queue, LeadershipBarrier barrier, RedriveGroup group) {
        return new ClusterRedriveSteps(context, queue, barrier, group);
    }

    /** Runs one call of a redrive over this dead-letter topic. */
    public CompletableFuture<RedriveOutcome> redrive(
            String queue, TopicImage letters, Optional<RedriveCursor> resume, RedriveSteps steps) {
        EventLoop loop = context.loopOf(queue);
        Redrive core = new Redrive(
                letters.id(), letters.partitions().size(), resume, loop.clock().nowMs());
        return new RedriveRun(core, steps, loop).begin();
    }

    /** Redrives the letters at these offsets of the dead-letter topic's partitions. */
    public CompletableFuture<RedriveOutcome> redriveChosen(
            String queue, Map<PartitionId, Set<Long>> letters, RedriveSteps steps) {
        return new RedriveRun(new ChosenRedrive(letters), steps, context.loopOf(queue)).begin();
    }

    @Override
    public QueuePolicy policy(String queue) {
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
}
