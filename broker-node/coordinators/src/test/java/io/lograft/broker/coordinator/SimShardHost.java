package io.lograft.broker.coordinator;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the real {@link CoordinatorShard} over a {@link SimShardPartition} in simulated time. Checks that no request
 * stays undecided for too long, and that a tick leaves nothing due.
 */
public class SimShardHost<C extends CoordinatorCore<Q, A>, Q, A> {
    private static final int TIMER_LATE_MS_MAX = 20;

    /** The parts in which the simulations differ. */
    public interface Scenario<Q> {
        /** The clock of the present leader. */
        Clock clock();

        boolean isClockSound();

        /** How long the core may hold this request before it decides the answer. */
        long longestWaitMs(Q request);

        /** The shard has no more tasks for now, so its state can be checked. */
        default void turnEnded() {}
    }

    private record Unanswered<Q>(Q request, long sinceMs) {}

    private final SimWorld world;
    private final SimShardPartition<?> partition;
    private final Scenario<Q> scenario;
    private final CoordinatorLoop loop = new PromptLoop();
    private final CoordinatorShard<C, Q, A> shard;
    private final Map<Long, Unanswered<Q>> unanswered = new LinkedHashMap<>();
    private long lastRequest;
    private boolean isServing;
    private long servingSinceMs;

    public SimShardHost(
            SimWorld world,
            SimShardPartition<?> partition,
            Scenario<Q> scenario,
            CoordinatorKind<Q, A> kind,
            Function<CoordinatorInbox<A>, C> cores) {
        this.world = world;
        this.partition = partition;
        this.scenario = scenario;
        this.shard = new CoordinatorShard<>(kind, partition, loop, cores);
    }

    /** The first leader begins to serve. */
    public void start() {
        partition.start(this::viewChanged);
    }

    private void viewChanged() {
        isServing = false;
        shard.viewChanged();
        // The shard answers once it is loaded.
        loop.execute(() -> shard.collect(core -> List.of(), nothing -> {
            isServing = partition.view().isLeader();
            servingSinceMs = world.nowMs();
            world.trace(() -> isServing ? "loaded" : "no coordinator");
        }));
    }

    /** Another broker will lead the partition. The shard has refused all open requests when this returns. */
    public void changeLeader() {
        partition.changeLeader();
    }

    /** As {@link CoordinatorShard#handle}. */
    public void handle(Q request, CompletableFuture<Void> gone, Consumer<A> answer) {
        long number = ++lastRequest;
        unanswered.put(number, new Unanswered<>(request, world.nowMs()));
        loop.execute(() -> shard.handle(request, gone, reply -> {
            unanswered.remove(number);
            answer.accept(reply);
        }));
    }

    /** Completes a request's {@code gone} on the loop; elsewhere the future would swallow a failed check. */
    public void disconnect(CompletableFuture<Void> gone) {
        loop.execute(() -> gone.complete(null));
    }

    public void topicsChanged(BiConsumer<C, CoordinatorEffectCollector<A>> change) {
        loop.execute(() -> shard.topicsChanged(change));
    }

    /** False between two leaders, and while the shard loads. */
    public boolean isServing() {
        return isServing;
    }

    /** Asks the core for what it has decided, committed or not; gives nothing while the shard does not serve. */
    public <T> List<T> sample(Function<C, Collection<T>> question) {
        return isServing ? List.copyOf(shard.sample(question)) : List.of();
    }

    /** While no batch waits for its commit, a request without an answer is one without a decision. */
    private void checkWaits() {
        if (!isServing || !partition.isIdle()) {
            return;
        }
        for (Unanswered<Q> open : unanswered.values()) {
            long waitedMs = world.nowMs() - Math.max(open.sinceMs(), servingSinceMs);
            if (waitedMs > scenario.longestWaitMs(open.request())) {
                throw Invariant.ANSWERED_IN_TIME.broken("no answer after " + waitedMs + " ms to " + open.request());
            }
        }
    }

    /** Runs tasks in their order and in no time; only timers are late. */
    private final class PromptLoop implements CoordinatorLoop {
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private boolean isRunning;
        private boolean isInTimer;

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            if (isRunning) {
                return;
            }
            isRunning = true;
            while (!tasks.isEmpty()) {
                tasks.poll().run();
            }
            isRunning = false;
            checkWaits();
            scenario.turnEnded();
        }

        @Override
        public void schedule(long delayMs, Runnable task) {
            if (isInTimer && delayMs <= 0) {
                throw new SimulationFailure("broken: a tick was carried out, and is due again at once");
            }
            world.after(delayMs + world.between(0, TIMER_LATE_MS_MAX), () -> {
                isInTimer = true;
                execute(task);
                isInTimer = false;
            });
        }

        @Override
        public Clock clock() {
            return scenario.clock();
        }

        @Override
        public boolean isClockSound() {
            return scenario.isClockSound();
        }
    }
}
