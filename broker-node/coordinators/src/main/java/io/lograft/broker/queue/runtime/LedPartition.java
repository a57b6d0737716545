package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.QueuePolicy;
import io.lograft.broker.queue.QueueTime;
import io.lograft.model.ErrorCode;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of a queue's partition at its leader: it loads, serves, and ends with the leader epoch or when the store
 * fences it. After a failed load it refuses for a moment, and then ends, so that the next call loads again.
 *
 * <p>Owned by: the queue's loop.
 */
final class LedPartition implements StateLoading.Outcome {
    private static final Logger LOG = LoggerFactory.getLogger(LedPartition.class);
    private static final long REFUSE_MS = 500;
    private static final long UNLOAD_AFTER_MS = 300_000;

    /** A smaller state stays loaded without workers, so that its metrics show the records that come. */
    private static final int UNLOAD_RECORDS_MIN = 1_000;

    /** Why the partition cannot be served. */
    record Refusal(ErrorCode code, String message) {}

    private record Deferred(Consumer<LoadedPartition> work, Consumer<Refusal> refused) {}

    private final Leadership leadership;
    private final Runnable wake;
    private final List<Deferred> deferred = new ArrayList<>();
    private boolean isLoading;
    private boolean isStartWanted;
    private boolean isOver;
    private long usedAtMs;

    /** Null unless it is loaded. */
    private LoadedPartition loaded;

    /** Null unless it has failed or ended. */
    private Refusal refusal;

    /** Null unless it was unloaded. */
    private UnloadedQueue unloaded;

    /** {@code wake} must take calls from any thread. */
    LedPartition(Leadership leadership, Runnable wake) {
        this.leadership = leadership;
        this.wake = wake;
        leadership.partition.watch(this.wake);
    }

    Leadership leadership() {
        return leadership;
    }

    /** Loads it if needed. With {@code starts}, the queue starts on the partition if it has no state. */
    void use(boolean starts, QueueTime time) {
        usedAtMs = time.nowMs();
        isStartWanted |= starts;
        if (loaded == null && refusal == null && !isLoading) {
            isLoading = true;
            new StateLoading(leadership, isStartWanted, this).begin();
        }
    }

    /** Loads it, unless that was done before. A reminder does not keep it from being unloaded. */
    void remind(QueueTime time) {
        if (loaded == null && unloaded == null) {
            use(false, time);
        }
    }

    Optional<LoadedPartition> current() {
        return Optional.ofNullable(loaded);
    }

    Optional<Refusal> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** After {@link #use}. The refusal has the code NONE if the queue has not started here. */
    void whenLoaded(Consumer<LoadedPartition> work, Consumer<Refusal> refused) {
        if (loaded != null) {
            work.accept(loaded);
        } else if (refusal != null) {
            refused.accept(refusal);
        } else {
            deferred.add(new Deferred(work, refused));
        }
    }

    @Override
    public void loaded(StateLoading.Loaded state) {
        QueuePolicy policy = leadership.context.settings().policy(leadership.image(), leadership.queue);
        try {
            loaded = new LoadedPartition(leadership, state, policy, wake, why -> end(ErrorCode.NOT_LEADER, why));
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            failed(ErrorCode.STORAGE_ERROR, "its stored state cannot be decoded: " + malformed);
            return;
        }
        isLoading = false;
        unloaded = null;
        LOG.info(
                "{}: serves from offset {}, with {} open records",
                leadership,
                state.head().next(),
                loaded.core.openCount());
        takeDeferred().forEach(call -> call.work().accept(loaded));
        wake.run();
    }

    @Override
    public void absent() {
        if (isStartWanted) {
            new StateLoading(leadership, true, this).begin();
        } else {
            end(ErrorCode.NONE, "it has not started");
        }
    }

    @Override
    public void failed(ErrorCode code, String message) {
        LOG.debug("{} cannot be loaded: {}", leadership, message);
        refuse(code, message);
        leadership.after(REFUSE_MS, () -> end(code, message));
    }

    private void refuse(ErrorCode code, String message) {
        refusal = new Refusal(code, leadership + ": " + message);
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
        isOver = true;
        leadership.end();
        leadership.partition.unwatch(wake);
        if (loaded != null) {
            loaded.close(code, leadership + ": " + message);
            loaded = null;
        }
        refuse(code, message);
    }

    /** Also ends it if the leadership has moved. */
    boolean isOver() {
        if (!isOver && !leadership.holds()) {
            end(ErrorCode.NOT_LEADER, "the partition has another leader or leader epoch");
        }
        return isOver;
    }

    /** Frees the memory of a large state that no worker has asked for in a while. */
    void unloadIfIdle(QueueTime time) {
        if (loaded != null
                && time.nowMs() - usedAtMs >= UNLOAD_AFTER_MS
                && loaded.core.openCount() >= UNLOAD_RECORDS_MIN
                && loaded.core.leasedCount() == 0
                && loaded.isIdle()) {
            unloaded = UnloadedQueue.of(loaded.core, leadership.partition.view(), time);
            loaded.close(ErrorCode.NOT_LEADER, leadership + " is unloaded");
            loaded = null;
        }
    }

    void reloadIfOutdated(QueueTime time) {
        if (unloaded != null && unloaded.isOutdated(leadership.partition.view(), time)) {
            use(false, time);
        }
    }

    /** For metrics. */
    Optional<QueueMetrics.Sample> sample(QueueTime time) {
        return current()
                .map(state -> state.core.status("", time))
                .or(() -> Optional.ofNullable(unloaded).map(last -> last.status(leadership.partition.view(), time)))
                .map(status ->
                        new QueueMetrics.Sample(leadership.queue, leadership.partition.topicPartition(), status));
    }
}
