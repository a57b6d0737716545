package io.lograft.broker.queue.runtime;

import com.google.protobuf.ByteString;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.queue.partition.QueueStateHeader;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.Problem;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.proto.v1.QueueTopicEnrolment;
import io.lograft.proto.v1.QueueTopicValue;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages one partition of a queue while this broker leads it, for one leader epoch. It loads the
 * {@link QueuePartitionRuntime} on demand, and may unload an idle one.
 *
 * <p>An instance ends when the epoch ends or the queue state store fences this leader, and then drops all timers and
 * pending responses. After a failed load it refuses calls briefly and then ends too, so that the next call retries the
 * load.
 *
 * <p>Owned by: the queue's loop.
 */
final class QueuePartitionLeadership {
    private static final Logger LOG = LoggerFactory.getLogger(QueuePartitionLeadership.class);
    private static final String NOT_STARTED = "no worker has asked for records of this partition yet";
    private static final long REFUSE_MS = 500;
    private static final long UNLOAD_AFTER_MS = 300_000;

    /** A smaller state stays loaded without workers, so that its metrics show the records that come. */
    private static final int UNLOAD_RECORDS_MIN = 1_000;

    /** The store reminds a leader every minute while the queue has its topic. */
    private static final long UNSTARTED_KEPT_MS = 90_000;

    private record Deferred(Consumer<QueuePartitionRuntime> work, Consumer<Failure> refused) {}

    final QueueContext context;
    final String queue;
    final ReplicaRuntime partition;
    final int epoch;
    final EventLoop loop;

    private final Runnable wake;
    private final List<Deferred> deferred = new ArrayList<>();
    private boolean isLoading;
    private boolean isStartWanted;
    private boolean hasEnded;
    private long usedAtMs;

    /** Null unless it is loaded. */
    private QueuePartitionRuntime loaded;

    /** Null unless it has failed or ended. */
    private Failure refusal;

    /** Null unless it was unloaded. */
    private UnloadedQueueStatus unloaded;

    /** Where the queue will start, while it has the topic but no state here. */
    private OptionalLong futureStart = OptionalLong.empty();

    /** {@code wake} must take calls from any thread. */
    QueuePartitionLeadership(QueueContext context, String queue, ReplicaRuntime partition, int epoch, Runnable wake) {
        this.context = context;
        this.queue = queue;
        this.partition = partition;
        this.epoch = epoch;
        this.loop = context.loopOf(queue);
        this.wake = wake;
        partition.watch(this.wake);
    }

    /** Loads the state if needed. With {@code starts}, the queue starts on the partition if it has no state. */
    void use(boolean starts, QueueClockReading time) {
        usedAtMs = time.nowMs();
        isStartWanted |= starts;
        if (loaded == null && refusal == null && !isLoading) {
            isLoading = true;
            new QueueStateLoader(this, isStartWanted).begin();
        }
    }

    /** Loads the state, unless it was loaded before. A reminder does not keep it from being unloaded. */
    void remind(QueueClockReading time) {
        if (loaded == null && unloaded == null) {
            use(false, time);
        }
    }

    Optional<QueuePartitionRuntime> current() {
        return Optional.ofNullable(loaded);
    }

    Optional<Failure> refusal() {
        return Optional.ofNullable(refusal);
    }

    /**
     * Runs the work once the state is loaded; call {@link #use} first. The refusal has the code NONE if the queue has
     * not started here.
     */
    void whenLoaded(Consumer<QueuePartitionRuntime> work, Consumer<Failure> refused) {
        if (loaded != null) {
            work.accept(loaded);
        } else if (refusal != null) {
            refused.accept(refusal);
        } else {
            deferred.add(new Deferred(work, refused));
        }
    }

    void loaded(QueueStateLoader.Loaded state) {
        QueueDeliverySettings policy = context.settings().policy(image(), queue);
        try {
            loaded = new QueuePartitionRuntime(this, state, policy, wake);
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            failed(ErrorCode.STORAGE_ERROR, "its stored state cannot be decoded: " + malformed);
            return;
        }
        partition.unserved().served(flow("loads"));
        isLoading = false;
        unloaded = null;
        futureStart = OptionalLong.empty();
        LOG.info(
                "{}: serves from offset {}, with {} open records",
                this,
                state.head().next(),
                loaded.core.openCount());
        takeDeferred().forEach(call -> call.work().accept(loaded));
        wake.run();
    }

    /** The store has no state, and the load was not to create any. {@code start} is where a first worker would begin. */
    void absent(OptionalLong start) {
        futureStart = start;
        if (isStartWanted) {
            new QueueStateLoader(this, true).begin();
        } else if (start.isPresent()) {
            isLoading = false;
            takeDeferred()
                    .forEach(call -> call.refused().accept(new Failure(ErrorCode.NONE, this + ": " + NOT_STARTED)));
        } else {
            end(ErrorCode.NONE, NOT_STARTED);
        }
    }

    /** All records that a first worker would get count as ready. */
    Optional<QueuePartitionReport> statusBeforeStart(QueueClockReading time) {
        if (futureStart.isEmpty()) {
            return Optional.empty();
        }
        CachingQueueLog log = new CachingQueueLog(context, partition, epoch, loop, wake);
        log.isolate(context.settings().policy(image(), queue).rules().isolation());
        long end = log.endOffset();
        long start = Math.min(end, Math.max(futureStart.getAsLong(), log.startOffset()));
        long sinceMs = log.timestampAt(start);
        log.close();
        long ageMs = sinceMs < 0 ? 0 : Math.max(0, time.wallMs() - sinceMs);
        return Optional.of(QueueReports.NOT_STARTED.toBuilder()
                .setEndOffset(end)
                .setReady(log.gaps().countBetween(start, end))
                .setOldestAgeMs(ageMs)
                .build());
    }

    void failed(ErrorCode code, String message) {
        LOG.debug("{} cannot be loaded: {}", this, message);
        partition.unserved().refused(flow("loads"), new Failure(code, message));
        refuse(code, message);
        after(REFUSE_MS, () -> end(code, message));
    }

    private void refuse(ErrorCode code, String message) {
        refusal = new Failure(code, this + ": " + message);
        takeDeferred().forEach(call -> call.refused().accept(refusal));
        wake.run();
    }

    private List<Deferred> takeDeferred() {
        List<Deferred> calls = List.copyOf(deferred);
        deferred.clear();
        return calls;
    }

    /** Drops the state with its leases. */
    void end(ErrorCode code, String message) {
        hasEnded = true;
        partition.unwatch(wake);
        if (loaded != null) {
            loaded.close(code, this + ": " + message);
            loaded = null;
        }
        refuse(code, message);
    }

    /** Returns true if this leadership has ended, and ends it first if the leader or epoch has changed. */
    boolean isOver() {
        if (!hasEnded && !isStillLeader()) {
            end(ErrorCode.NOT_LEADER, "the partition has another leader or leader epoch");
        }
        return hasEnded;
    }

    /** Returns true if this broker still hosts the replica, and leads the partition in the same leader epoch. */
    private boolean isStillLeader() {
        ReplicaReadBounds view = partition.view();
        return view.isLeader()
                && view.leaderEpoch() == epoch
                && context.local().intakes().partitions().find(partition.id()).orElse(null) == partition;
    }

    /** Frees the memory of a large state that no worker has asked for in a while. */
    void unloadIfIdle(QueueClockReading time) {
        if (loaded != null
                && time.nowMs() - usedAtMs >= UNLOAD_AFTER_MS
                && loaded.core.openCount() >= UNLOAD_RECORDS_MIN
                && loaded.core.leasedCount() == 0
                && loaded.isIdle()) {
            unloaded = UnloadedQueueStatus.of(loaded.core, partition.view(), time);
            loaded.close(ErrorCode.NOT_LEADER, this + " is unloaded");
            loaded = null;
        }
    }

    void reloadIfOutdated(QueueClockReading time) {
        if ((unloaded != null && unloaded.isOutdated(partition.view(), time))
                || (futureStart.isPresent() && time.nowMs() - usedAtMs >= UNSTARTED_KEPT_MS)) {
            use(false, time);
        }
    }

    /** Returns the partition's status for metrics. */
    Optional<QueueMetrics.Sample> sample(QueueClockReading time) {
        return current()
                .map(state -> state.core.status("", time))
                .or(() -> Optional.ofNullable(unloaded).map(last -> last.status(partition.view(), time)))
                .or(() -> statusBeforeStart(time))
                .map(status -> new QueueMetrics.Sample(queue, partition.topicPartition(), status));
    }

    // ---- for the loader and the writers

    ClusterImage image() {
        return context.image().get();
    }

    /** Encodes a head for the store. Only a mirror asks whose the progress is, so other topics have no mark. */
    ByteString encode(QueueStateHeader head) {
        boolean isMarked = head.hasOwnProgress()
                && image().mirrors().link(partition.id().topic()).isPresent();
        return ByteString.copyFrom(head.withOwnProgress(isMarked).encode());
    }

    AskAboutQueueRequest.Builder newRequest() {
        return QueuePeerMessageCodec.requestFor(queue, partition.id());
    }

    /** Builds the request that registers this partition's topic with the queue; empty if the topic is deleted. */
    Optional<AskAboutQueueRequest> topicRegistration() {
        return image().topic(partition.id().topic())
                .map(topic -> QueuePeerMessageCodec.requestFor(queue)
                        .setEnrol(QueueTopicEnrolment.newBuilder()
                                .setName(topic.name())
                                .setTopic(QueueTopicValue.newBuilder()
                                        .setTopicId(QueuePeerMessageCodec.bytes(topic.id()))
                                        .setPartitionCount(topic.partitions().size())))
                        .build());
    }

    /** Sends a write to the store. Workers wait for it, whichever error it gets. */
    CompletableFuture<AskAboutQueueResponse> store(AskAboutQueueRequest write) {
        UnservedRequestTracker.Request request = partition.unserved().begin(flow("writes"));
        return context.peers().sendToStore(write).thenApply(response -> {
            ErrorCode code = QueuePeerMessageCodec.error(response);
            switch (code) {
                case NONE -> request.served();
                case FENCED_LEADER_EPOCH -> request.dropped();
                default -> request.failed(code + ": " + response.getFailure().getMessage());
            }
            return response;
        });
    }

    private Flow flow(String requests) {
        return Flow.withoutOffset(Problem.QUEUES_FAILING, requests + " of the state of queue '" + queue + "'");
    }

    <T> void when(CompletableFuture<T> response, Consumer<T> step) {
        response.thenAccept(value -> loop.execute(() -> unlessOver(() -> step.accept(value))));
    }

    void after(long delayMs, Runnable step) {
        loop.schedule(delayMs, () -> unlessOver(step));
    }

    private void unlessOver(Runnable step) {
        if (!hasEnded) {
            step.run();
        }
    }

    @Override
    public String toString() {
        return "queue '" + queue + "' on " + partition.name();
    }
}
