package io.lograft.broker.coordinator;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.PartitionId;
import io.lograft.model.Problem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Runs one kind of coordinator (group, transaction or queue state) on this broker. It has one coordinator instance,
 * called a shard, for each local replica of the coordinator's internal topic. A shard is active while its replica is
 * the leader. Thread-safe.
 *
 * @param <C> the coordinator's state machine
 * @param <Q> the request type
 * @param <A> the response type
 */
public final class CoordinatorRuntime<C extends CoordinatorCore<Q, A>, Q, A> implements LocalReplicaRegistry.Watcher {
    private static final long COLLECT_WITHIN_MS = 5_000;

    /** Creates an empty core for a partition. */
    public interface CoreFactory<T, R> {
        T create(int partition, CoordinatorInbox<R> inbox);
    }

    /** The entries of one partition's core, with the leader epoch in which they were read. */
    public record Snapshot<T>(int partition, int leaderEpoch, Collection<T> entries) {}

    /** A shard with the loop that it runs on and the replica that holds its state. */
    private record Hosted<S>(S shard, EventLoop loop, ReplicaRuntime partition) {}

    private final CoordinatorKind<Q, A> kind;
    /** By the class of the request, so that no request builds a name. */
    private final Map<Class<?>, Flow> flows = new ConcurrentHashMap<>();

    private final CoreFactory<C, A> cores;
    private final EventLoopGroup loops;
    private final BooleanSupplier isClockSound;
    private final Supplier<ClusterImage> image;
    private final Map<PartitionId, Hosted<CoordinatorShard<C, Q, A>>> shards = new ConcurrentHashMap<>();

    /**
     * Creates a runtime on these loops; {@code image} supplies this broker's latest metadata.
     *
     * @param isClockSound false while the wall clock is unreliable, so that nothing may expire
     */
    public CoordinatorRuntime(
            CoordinatorKind<Q, A> kind,
            CoreFactory<C, A> cores,
            EventLoopGroup loops,
            BooleanSupplier isClockSound,
            Supplier<ClusterImage> image) {
        this.kind = kind;
        this.cores = cores;
        this.loops = loops;
        this.isClockSound = isClockSound;
        this.image = image;
    }

    @Override
    public void added(ReplicaRuntime partition) {
        if (partition.internalTopic().equals(Optional.of(kind.topic()))) {
            int number = partition.id().partition();
            EventLoop loop = loops.loopForKey(number);
            CoordinatorShard<C, Q, A> shard = new CoordinatorShard<>(
                    kind,
                    CoordinatorLogAccess.of(partition),
                    CoordinatorLoop.of(loop, isClockSound),
                    inbox -> cores.create(number, inbox));
            shards.put(partition.id(), new Hosted<>(shard, loop, partition));
            partition.watch(shard::viewChanged);
            shard.viewChanged();
        }
    }

    @Override
    public void removed(ReplicaRuntime partition) {
        var hosted = shards.get(partition.id());
        if (hosted != null && hosted.partition() == partition) {
            shards.remove(partition.id(), hosted);
            hosted.loop().execute(hosted.shard()::close);
        }
    }

    /**
     * Notifies every core that topics or partitions were added or removed. See {@link CoordinatorShard#topicsChanged}.
     */
    public void topicsChanged(BiConsumer<C, CoordinatorEffectCollector<A>> change) {
        shards.values()
                .forEach(hosted -> hosted.loop().execute(() -> hosted.shard().topicsChanged(change)));
    }

    /** See {@link CoordinatorShard#refuseEarlyRequests}. */
    public void refuseEarlyRequests() {
        shards.values().forEach(hosted -> hosted.loop().execute(hosted.shard()::refuseEarlyRequests));
    }

    /**
     * Returns true if these metadata records change the topics, their partition counts, their ACLs, the metadata
     * version or the pause of deletions.
     */
    public static boolean concernsTopics(ClusterImage before, ClusterImage now, List<MetadataRecord> records) {
        for (MetadataRecord record : records) {
            boolean concerns = switch (record) {
                case MetadataRecord.ClusterRecord version -> true;
                case MetadataRecord.TopicRecord topic -> true;
                case MetadataRecord.SettingsRecord _, MetadataRecord.RemoveSettingsRecord _ ->
                    !before.deletionGate().equals(now.deletionGate());
                case MetadataRecord.AccessRecord access -> true;
                case MetadataRecord.RemoveAccessRecord removed -> true;
                case MetadataRecord.RemoveTopicRecord removed -> true;
                case MetadataRecord.DeletedTopicRecord deleted -> deleted.isPurging();
                case MetadataRecord.PartitionRecord partition ->
                    partitionCount(before, partition) != partitionCount(now, partition);
                default -> false;
            };
            if (concerns) {
                return true;
            }
        }
        return false;
    }

    private static int partitionCount(ClusterImage image, MetadataRecord.PartitionRecord partition) {
        return image.topic(partition.id().topic())
                .map(topic -> topic.partitions().size())
                .orElse(0);
    }

    /**
     * Routes a request to its shard, or refuses it if this broker is not its coordinator.
     *
     * @param disconnected completes when the request's connection closes
     */
    public CompletableFuture<A> handle(Q request, CompletableFuture<Void> disconnected) {
        return send(request, (shard, reply, ignoredEpoch) -> shard.handle(request, disconnected, reply::complete));
    }

    /**
     * Handles a query like {@link #handle}, but never responds from a leader epoch older than the one in this broker's
     * metadata.
     */
    public CompletableFuture<A> handleAsOfNow(Q request, CompletableFuture<Void> disconnected) {
        return send(request, (shard, reply, epoch) -> shard.handleAsOf(epoch, request, disconnected, reply::complete));
    }

    private interface Delivery<S, R> {
        void to(S shard, CompletableFuture<R> reply, int leaderEpoch);
    }

    private CompletableFuture<A> send(Q request, Delivery<CoordinatorShard<C, Q, A>, A> delivery) {
        CompletableFuture<A> reply = new CompletableFuture<>();
        Optional<TopicImage> topic = CoordinatorTopic.in(image.get(), kind.topic());
        if (topic.isEmpty()) {
            reply.complete(kind.refusal(
                    ErrorCode.NOT_COORDINATOR,
                    "there is no " + kind.topic().keyName() + " yet: ask for the coordinator first"));
            return reply;
        }
        int partition = kind.partitionOf(request, topic.get().partitions().size());
        int epoch = topic.get()
                .partition(partition)
                .map(PartitionImage::leaderEpoch)
                .orElse(-1);
        var hosted = shards.get(new PartitionId(topic.get().id(), partition));
        if (hosted == null) {
            reply.complete(kind.refusal(
                    ErrorCode.NOT_COORDINATOR,
                    "the " + kind.topic().keyName() + " belongs to "
                            + kind.topic().topicName() + "-" + partition + ", of which this broker has no replica"));
            return reply;
        }
        track(hosted.partition().unserved(), request, reply);
        if (!hosted.loop().tryExecute(() -> delivery.to(hosted.shard(), reply, epoch))) {
            reply.complete(kind.refusal(
                    ErrorCode.BUSY, "the loop of the " + kind.topic().keyName() + " is overloaded"));
        }
        return reply;
    }

    /** Each type of request is a flow of its own, because heartbeats succeed while commits cannot be stored. */
    private void track(UnservedRequestTracker tracker, Q request, CompletableFuture<A> reply) {
        Flow flow = flows.computeIfAbsent(request.getClass(), this::flowOf);
        Optional<UnservedRequestTracker.Request> waiting =
                kind.waitsForClients(request) ? Optional.empty() : Optional.of(tracker.begin(flow));
        reply.whenComplete((response, cancelled) -> {
            if (response instanceof FailedResult refused && kind.isClusterFault(refused.failure())) {
                String cause = refused.failure().toString();
                waiting.ifPresentOrElse(one -> one.failed(cause), () -> tracker.failed(flow, cause));
            } else {
                waiting.ifPresent(UnservedRequestTracker.Request::dropped);
                if (response != null && !(response instanceof FailedResult)) {
                    tracker.served(flow);
                }
            }
        });
    }

    private Flow flowOf(Class<?> type) {
        return switch (kind.topic()) {
            case OFFSETS -> Flow.withoutOffset(Problem.GROUPS_FAILING, type.getSimpleName() + " requests of groups");
            case TRANSACTIONS ->
                Flow.withoutOffset(Problem.TRANSACTIONS_FAILING, type.getSimpleName() + " requests of transactions");
            default -> Flow.withoutOffset(Problem.QUEUES_FAILING, "requests for the state of queues");
        };
    }

    /**
     * Queries every active core on this broker. Rather than return an incomplete list, it fails with a
     * {@link TimeoutException} if a shard loads for too long, and with a {@link RejectedExecutionException} if a loop
     * is overloaded or a shard cannot be loaded.
     */
    public <T> CompletableFuture<List<T>> collect(Function<C, Collection<T>> query) {
        return collectByShard(query)
                .thenApply(found -> found.stream()
                        .flatMap(shard -> shard.entries().stream())
                        .toList());
    }

    /** Like {@link #collect}, but tells which shards have answered. One that has yet to take the lead is missing. */
    public <T> CompletableFuture<List<Snapshot<T>>> collectByShard(Function<C, Collection<T>> query) {
        List<CompletableFuture<Collection<Snapshot<T>>>> parts = new ArrayList<>();
        shards.forEach((id, hosted) -> {
            CompletableFuture<Collection<Snapshot<T>>> part = new CompletableFuture<>();
            parts.add(part);
            Function<C, Collection<Snapshot<T>>> snapshot = core ->
                    List.of(new Snapshot<>(id.partition(), hosted.shard().epoch(), query.apply(core)));
            if (!hosted.loop().tryExecute(() -> collect(hosted.shard(), snapshot, part))) {
                part.completeExceptionally(new RejectedExecutionException(
                        "the loop of some " + kind.topic().contents() + " is overloaded"));
            }
        });
        return joined(parts).orTimeout(COLLECT_WITHIN_MS, TimeUnit.MILLISECONDS);
    }

    private <T> void collect(
            CoordinatorShard<C, Q, A> shard, Function<C, Collection<T>> query, CompletableFuture<Collection<T>> part) {
        shard.collect(
                query,
                found -> shard.loadFailure()
                        .ifPresentOrElse(
                                cause -> part.completeExceptionally(new RejectedExecutionException(cause)),
                                () -> part.complete(found)));
    }

    /**
     * Queries the active cores, and skips shards that are loading or busy. Meant for metrics, where an incomplete
     * result is better than waiting.
     */
    public <T> CompletableFuture<List<T>> sample(Function<C, Collection<T>> query, long withinMs) {
        List<CompletableFuture<Collection<T>>> parts = new ArrayList<>();
        for (var hosted : shards.values()) {
            CompletableFuture<Collection<T>> part = new CompletableFuture<>();
            if (hosted.loop().tryExecute(() -> part.complete(hosted.shard().sample(query)))) {
                parts.add(part.completeOnTimeout(List.of(), withinMs, TimeUnit.MILLISECONDS));
            }
        }
        return joined(parts);
    }

    /** Takes a snapshot of each active core for a backup. Skips shards that are loading. */
    public <T> CompletableFuture<List<Snapshot<T>>> snapshots(Function<C, Collection<T>> query) {
        return snapshots(partition -> true, query);
    }

    /** Takes a snapshot of the active cores of these partitions. */
    public <T> CompletableFuture<List<Snapshot<T>>> snapshots(
            IntPredicate partitions, Function<C, Collection<T>> query) {
        List<CompletableFuture<Collection<Snapshot<T>>>> parts = new ArrayList<>();
        shards.forEach((id, hosted) -> {
            if (!partitions.test(id.partition())) {
                return;
            }
            Function<C, Collection<Snapshot<T>>> snapshot = core ->
                    List.of(new Snapshot<>(id.partition(), hosted.shard().epoch(), query.apply(core)));
            parts.add(CompletableFuture.supplyAsync(() -> hosted.shard().sample(snapshot), hosted.loop()));
        });
        return joined(parts);
    }

    private static <T> CompletableFuture<List<T>> joined(List<CompletableFuture<Collection<T>>> parts) {
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(done ->
                        parts.stream().flatMap(part -> part.join().stream()).toList());
    }
}
