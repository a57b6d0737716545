package io.lograft.broker.group.runtime;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.TopicCatalog;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs the real {@link CoordinatorShard} over a {@link SimGroupPartition} in simulated time. Checks that no request
 * stays undecided for too long, and that a tick leaves nothing due.
 */
public final class SimShardHost {
    private static final int TIMER_LATE_MS_MAX = 20;

    /** The parts in which the simulations differ. */
    public interface Scenario {
        GroupShard newCore();

        /** The clock of the present leader. */
        Clock clock();

        boolean isClockSound();

        /** How long a group may hold a request before it decides the answer. */
        long longestWaitMs(String groupId);

        /** The shard has no more tasks for now, so its state can be checked. */
        default void turnEnded() {}
    }

    private record Unanswered(GroupRequest request, long sinceMs) {}

    private final SimWorld world;
    private final SimGroupPartition partition;
    private final Scenario scenario;
    private final GroupLoop loop = new PromptLoop();
    private final CoordinatorShard shard;
    private final Map<Long, Unanswered> unanswered = new LinkedHashMap<>();
    private long lastRequest;
    private boolean isServing;
    private long servingSinceMs;

    public SimShardHost(SimWorld world, SimGroupPartition partition, Scenario scenario) {
        this.world = world;
        this.partition = partition;
        this.scenario = scenario;
        this.shard = new CoordinatorShard(partition, loop, scenario::newCore);
    }

    /** The first leader begins to serve. */
    public void start() {
        partition.start(this::viewChanged);
    }

    private void viewChanged() {
        isServing = false;
        shard.viewChanged();
        // The shard lists its groups once it has loaded them.
        loop.execute(() -> shard.list(groups -> {
            isServing = partition.view().isLeader();
            servingSinceMs = world.nowMs();
            world.trace(() -> isServing ? "loaded " + groups : "no coordinator");
        }));
    }

    /** Another broker will lead the partition. The shard has refused all open requests when this returns. */
    public void changeLeader() {
        partition.changeLeader();
    }

    /** As {@link CoordinatorShard#handle}. */
    public void handle(GroupRequest request, CompletableFuture<Void> gone, Consumer<GroupReply> answer) {
        long number = ++lastRequest;
        unanswered.put(number, new Unanswered(request, world.nowMs()));
        loop.execute(() -> shard.handle(request, gone, reply -> {
            unanswered.remove(number);
            answer.accept(reply);
        }));
    }

    /** Completes a request's {@code gone} on the loop; elsewhere the future would swallow a failed check. */
    public void disconnect(CompletableFuture<Void> gone) {
        loop.execute(() -> gone.complete(null));
    }

    public void topicsChanged(TopicCatalog topics) {
        loop.execute(() -> shard.topicsChanged(topics));
    }

    /** False between two leaders, and while the shard loads. */
    public boolean isServing() {
        return isServing;
    }

    /** The groups as the shard has decided them, committed or not; none while it does not serve. */
    public List<GroupOverview> groups() {
        List<GroupOverview> groups = new ArrayList<>();
        if (isServing) {
            shard.list(groups::addAll);
        }
        return groups;
    }

    public Optional<GroupOverview> describe(String groupId) {
        return groups().stream()
                .filter(group -> group.groupId().equals(groupId))
                .findFirst();
    }

    /** While no batch waits for its commit, a request without an answer is one without a decision. */
    private void checkWaits() {
        if (!isServing || !partition.isIdle()) {
            return;
        }
        for (Unanswered open : unanswered.values()) {
            long waitedMs = world.nowMs() - Math.max(open.sinceMs(), servingSinceMs);
            if (waitedMs > scenario.longestWaitMs(open.request().groupId())) {
                throw new SimulationFailure("broken: no answer after " + waitedMs + " ms to " + open.request());
            }
        }
    }

    /** Runs tasks in their order and in no time; only timers are late. */
    private final class PromptLoop implements GroupLoop {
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
