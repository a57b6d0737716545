package io.lograft.broker.coordinator;

import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the coordinator for one partition of an internal topic, such as {@code __consumer_offsets}, while this broker
 * leads it.
 *
 * <p>On becoming leader it replays the partition up to the log end of that moment, as the records commit, and then
 * serves requests. A response is held until all earlier records are committed. If the outcome of an append is unknown,
 * it drops its state and replays the partition again.
 *
 * <p>A decision is applied before it is committed, because each would otherwise have to wait for the one before.
 *
 * <p>Owned by: its loop, except for {@link #viewChanged}.
 *
 * @param <C> the coordinator's state machine
 * @param <Q> the request type
 * @param <A> the response type
 */
public final class CoordinatorShard<C extends CoordinatorCore<Q, A>, Q, A> {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorShard.class);
    private static final int REQUESTS_MAX = 10_000;
    /** While more than this waits for the log, bulky requests are refused. */
    private static final long WAITING_BYTES_MAX = 8 << 20;

    private static final long RELOAD_AFTER_MS = 200;
    private static final long RELOAD_AFTER_FAILURE_MS = 5_000;

    private enum State {
        FOLLOWING,
        LOADING,
        ACTIVE
    }

    private final CoordinatorKind<Q, A> kind;
    private final CoordinatorLogAccess partition;
    private final CoordinatorLoop loop;
    private final Function<CoordinatorInbox<A>, C> cores;
    private final CoordinatorLogWriter writer;
    private final Map<Long, Consumer<A>> requests = new HashMap<>();
    private final Deque<Runnable> whenLoaded = new ArrayDeque<>();
    private final Deque<PendingReply<A>> waiting = new ArrayDeque<>();
    private final Deque<Deferred> deferred = new ArrayDeque<>();
    private State state = State.FOLLOWING;
    private boolean isClosed;
    private int epoch = -1;

    /** Why this leader could not load the partition; null unless it waits to try again. */
    private String loadFailure;

    private CoordinatorLogReader reader;
    private C core;
    private Inbox inbox;
    /** The newest change of topics that arrived while loading; null: none. */
    private BiConsumer<C, CoordinatorEffectCollector<A>> newerTopics;

    private long lastRequestId;
    private long tickDueMs = Long.MAX_VALUE;

    /** A response that is held until this many batches are committed. */
    private record PendingReply<T>(long batches, long requestId, T reply) {}

    /**
     * An action of the core that is held until this many batches are committed. Unlike a response, it is never refused.
     */
    private record Deferred(long batches, Runnable action) {}

    /** A request that waits until the shard is loaded. */
    private record EarlyRequest(Runnable work, Runnable refusal) implements Runnable {
        @Override
        public void run() {
            work.run();
        }
    }

    /** Creates a shard; {@code cores} supplies an empty core each time the partition is loaded. */
    public CoordinatorShard(
            CoordinatorKind<Q, A> kind,
            CoordinatorLogAccess partition,
            CoordinatorLoop loop,
            Function<CoordinatorInbox<A>, C> cores) {
        this.kind = kind;
        this.partition = partition;
        this.loop = loop;
        this.cores = cores;
        this.writer =
                new CoordinatorLogWriter(partition, loop, this::runEffects, this::batchInDoubt, this::refuseWaiting);
    }

    /** Signals that the partition's leader or high watermark may have changed. Callable from any thread. */
    public void viewChanged() {
        loop.execute(this::checkPartition);
    }

    private void checkPartition() {
        if (isClosed) {
            return;
        }
        loadFailure = null;
        ReplicaReadBounds view = partition.view();
        if (!view.isLeader()) {
            if (state != State.FOLLOWING) {
                LOG.info("{}: no longer coordinates {}", partition.name(), contents());
                stop(ErrorCode.NOT_COORDINATOR, partition.name() + " is no longer led here");
            }
        } else if (state == State.FOLLOWING || epoch != view.leaderEpoch()) {
            stop(ErrorCode.NOT_COORDINATOR, partition.name() + " has another leader epoch");
            startLoading(view.leaderEpoch());
        } else if (state == State.LOADING) {
            load();
        }
    }

    /** Drops the shard's state; no uncommitted decision was answered yet. */
    private void stop(ErrorCode code, String message) {
        state = State.FOLLOWING;
        if (core != null) {
            core.dropped();
        }
        core = null;
        if (inbox != null) {
            inbox.isCurrent = false;
        }
        reader = null;
        newerTopics = null;
        tickDueMs = Long.MAX_VALUE;
        writer.abandon();
        waiting.clear();
        deferred.clear();
        A refused = kind.refusal(code, message);
        List<Consumer<A>> unanswered = List.copyOf(requests.values());
        requests.clear();
        unanswered.forEach(reply -> reply.accept(refused));
        List<Runnable> late = List.copyOf(whenLoaded);
        whenLoaded.clear();
        late.forEach(Runnable::run);
    }

    /**
     * Starts replaying up to the current log end, which covers everything that this or an earlier leader may have
     * acknowledged.
     */
    private void startLoading(int leaderEpoch) {
        state = State.LOADING;
        epoch = leaderEpoch;
        writer.begin(leaderEpoch);
        inbox = new Inbox();
        core = cores.apply(inbox);
        reader = new CoordinatorLogReader(partition, partition.logEndOffset(), core);
        load();
    }

    private void load() {
        try {
            switch (reader.readNext()) {
                case MORE -> loop.execute(this::loadMore);
                case WAITING -> LOG.debug("{}: loading waits for the high watermark", partition.name());
                case DONE -> loaded();
            }
        } catch (IOException failed) {
            partition.readFailed(failed);
            LOG.error("{}: the {} cannot be loaded: {}", partition.name(), contents(), failed.toString());
            loadFailure = "the " + contents() + " of " + partition.name() + " cannot be loaded: " + failed.getMessage();
            stop(ErrorCode.COORDINATOR_NOT_AVAILABLE, loadFailure);
            loop.schedule(RELOAD_AFTER_FAILURE_MS, this::checkPartition);
        }
    }

    private void loadMore() {
        if (state == State.LOADING) {
            load();
        }
    }

    private void loaded() {
        state = State.ACTIVE;
        LOG.info(
                "{}: coordinates its {} in leader epoch {}, after {} records",
                partition.name(),
                contents(),
                epoch,
                reader.recordCount());
        reader = null;
        core.loaded(new CallContext());
        if (newerTopics != null) {
            newerTopics.accept(core, new CallContext());
            newerTopics = null;
        }
        runEffects();
        scheduleTick(core.nextDeadlineMs());
        List<Runnable> late = List.copyOf(whenLoaded);
        whenLoaded.clear();
        late.forEach(Runnable::run);
    }

    /**
     * Handles a request. The reply is delivered once, on the loop.
     *
     * @param disconnected completes when the request's connection closes
     */
    public void handle(Q request, CompletableFuture<Void> disconnected, Consumer<A> reply) {
        if (state == State.LOADING) {
            whenLoaded(() -> handle(request, disconnected, reply), reply);
            return;
        }
        if (loadFailure != null) {
            reply.accept(kind.refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, loadFailure));
            return;
        }
        if (state == State.FOLLOWING) {
            reply.accept(kind.refusal(
                    ErrorCode.NOT_COORDINATOR,
                    partition.name() + " is not led here, so another broker coordinates its " + contents()));
            return;
        }
        if (requests.size() >= REQUESTS_MAX) {
            reply.accept(kind.refusal(
                    ErrorCode.BUSY, REQUESTS_MAX + " requests wait for the " + contents() + " of " + partition.name()));
            return;
        }
        if (kind.isBulky(request) && writer.waitingBytes() > WAITING_BYTES_MAX) {
            reply.accept(kind.refusal(
                    ErrorCode.BUSY, writer.waitingBytes() + " bytes wait for the log of " + partition.name()));
            return;
        }
        long id = ++lastRequestId;
        requests.put(id, reply);
        disconnected.thenRun(() -> loop.execute(() -> abandoned(request, id)));
        core.handle(id, request, new CallContext());
        runEffects();
        scheduleTick(core.nextDeadlineMs(request));
    }

    /**
     * Handles a request like {@link #handle}, but refuses it if the shard has not reached this leader epoch and might
     * return stale state.
     */
    public void handleAsOf(int leaderEpoch, Q request, CompletableFuture<Void> disconnected, Consumer<A> reply) {
        if ((state == State.FOLLOWING && loadFailure == null) || epoch < leaderEpoch) {
            reply.accept(kind.refusal(
                    ErrorCode.NOT_COORDINATOR,
                    partition.name() + " is led in epoch " + leaderEpoch + ", and not here or not yet"));
        } else {
            handle(request, disconnected, reply);
        }
    }

    private void abandoned(Q request, long requestId) {
        if (state == State.ACTIVE && requests.containsKey(requestId)) {
            core.abandoned(requestId, request, new CallContext());
            runEffects();
            scheduleTick(core.nextDeadlineMs(request));
        }
    }

    /** Runs a read-only query once the core is loaded. The result is empty if another broker leads by then. */
    public <T> void collect(Function<C, Collection<T>> query, Consumer<Collection<T>> reply) {
        if (state == State.LOADING && whenLoaded.size() < REQUESTS_MAX) {
            whenLoaded.add(() -> collect(query, reply));
        } else {
            reply.accept(sample(query));
        }
    }

    /** Runs a read-only query now. Unlike {@link #collect}, the result is empty while the core is loading. */
    public <T> Collection<T> sample(Function<C, Collection<T>> query) {
        return state == State.ACTIVE ? query.apply(core) : List.of();
    }

    /** Returns why the log could not be loaded, if this broker leads it and the last attempt has failed. */
    Optional<String> loadFailure() {
        return Optional.ofNullable(loadFailure);
    }

    /** The leader epoch in which the core was loaded. */
    int epoch() {
        return epoch;
    }

    private void whenLoaded(Runnable work, Consumer<A> reply) {
        Runnable refusal = () -> reply.accept(kind.refusal(
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                "the " + contents() + " of " + partition.name() + " are being loaded"));
        if (whenLoaded.size() < REQUESTS_MAX) {
            whenLoaded.add(new EarlyRequest(work, refusal));
        } else {
            refusal.run();
        }
    }

    /** Refuses the requests that wait for the loading, with an error that their clients can retry. */
    public void refuseEarlyRequests() {
        List<EarlyRequest> early = whenLoaded.stream()
                .filter(EarlyRequest.class::isInstance)
                .map(EarlyRequest.class::cast)
                .toList();
        whenLoaded.removeIf(EarlyRequest.class::isInstance);
        early.forEach(request -> request.refusal().run());
    }

    /**
     * Notifies the core that topics or partitions were added or removed. Of the changes during loading, only the last
     * is delivered.
     */
    public void topicsChanged(BiConsumer<C, CoordinatorEffectCollector<A>> change) {
        if (state == State.ACTIVE) {
            run(turn -> change.accept(core, turn));
        } else if (state == State.LOADING) {
            newerTopics = change;
        }
    }

    private void run(Consumer<CoordinatorEffectCollector<A>> event) {
        event.accept(new CallContext());
        runEffects();
        scheduleTick(core.nextDeadlineMs());
    }

    private void scheduleTick(long dueMs) {
        if (dueMs < tickDueMs) {
            tickDueMs = dueMs;
            loop.schedule(dueMs - loop.clock().nowMs(), () -> tick(dueMs));
        }
    }

    private void tick(long scheduledMs) {
        if (state != State.ACTIVE || scheduledMs != tickDueMs) {
            return;
        }
        tickDueMs = Long.MAX_VALUE;
        run(core::tick);
    }

    private void runEffects() {
        writer.send();
        while (!deferred.isEmpty() && deferred.peekFirst().batches() <= writer.committedBatches()) {
            deferred.pollFirst().action().run();
        }
        sendCommittedReplies();
    }

    private void sendCommittedReplies() {
        while (!waiting.isEmpty() && waiting.peekFirst().batches() <= writer.committedBatches()) {
            PendingReply<A> next = waiting.pollFirst();
            Consumer<A> reply = requests.remove(next.requestId());
            if (reply == null) {
                throw new IllegalStateException(
                        partition.name() + ": request " + next.requestId() + " was answered twice");
            }
            reply.accept(next.reply());
        }
    }

    /**
     * Fails the held responses with a retriable error while the log cannot be written, so that clients learn the cause
     * instead of timing out. The decisions stand, and are written later.
     */
    private void refuseWaiting(ErrorCode code, String message) {
        A refused = kind.refusal(
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                partition.name() + ", which stores the " + kind.topic().keyName() + ", cannot be written now: " + code
                        + ": " + message);
        List<PendingReply<A>> late = List.copyOf(waiting);
        waiting.clear();
        late.forEach(next -> requests.remove(next.requestId()).accept(refused));
    }

    private void batchInDoubt(ErrorCode code, String message) {
        LOG.warn("{}: recent changes of {} may be lost, reloading: {}", partition.name(), contents(), message);
        boolean hasMoved = code == ErrorCode.NOT_LEADER || !partition.view().isLeader();
        stop(
                hasMoved ? ErrorCode.NOT_COORDINATOR : ErrorCode.COORDINATOR_NOT_AVAILABLE,
                partition.name() + ": " + message);
        loop.schedule(RELOAD_AFTER_MS, this::checkPartition);
    }

    private String contents() {
        return kind.topic().contents();
    }

    /** Stops the shard for good, because its replica was removed from this broker. */
    public void close() {
        isClosed = true;
        loadFailure = null;
        stop(ErrorCode.NOT_COORDINATOR, partition.name() + " is no longer here");
    }

    private final class Inbox implements CoordinatorInbox<A> {
        private volatile boolean isCurrent = true;

        @Override
        public void post(Consumer<CoordinatorEffectCollector<A>> event) {
            loop.execute(() -> deliver(event));
        }

        private void deliver(Consumer<CoordinatorEffectCollector<A>> event) {
            if (isCurrent && state == State.LOADING) {
                whenLoaded.add(() -> deliver(event));
            } else if (isCurrent) {
                run(event);
            }
        }

        @Override
        public boolean isCurrent() {
            return isCurrent;
        }
    }

    /** Queues the effects of one call; {@link #runEffects} starts them after the core has returned. */
    private final class CallContext implements CoordinatorEffectCollector<A> {
        private final long nowMs = loop.clock().nowMs();
        private final long wallMs = loop.clock().wallMs();
        private final boolean isWallSound = loop.isClockSound();

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public long wallMs() {
            return wallMs;
        }

        @Override
        public boolean isWallSound() {
            return isWallSound;
        }

        @Override
        public void append(List<CoordinatorRecord> records) {
            writer.append(records);
        }

        @Override
        public void appendAtomically(List<CoordinatorRecord> records) {
            writer.appendAtomically(records);
        }

        @Override
        public void reply(long requestId, A reply) {
            waiting.addLast(new PendingReply<>(writer.lastBatch(), requestId, reply));
        }

        @Override
        public void whenCommitted(Runnable action) {
            deferred.addLast(new Deferred(writer.lastBatch(), action));
        }
    }
}
