package io.lograft.client.transport.group;

import io.lograft.client.core.Failure;
import io.lograft.client.core.group.CommitPoint;
import io.lograft.client.core.group.StartCommits;
import io.lograft.client.transport.ClientLoop;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Carries out the effects of {@link StartCommits}. Owned by: client loop. */
final class GroupStarts {
    private static final long COMMIT_MS = 15_000;

    private final ClientLoop loop;
    private final GroupCommits commits;
    private final StartCommits core = new StartCommits();
    private final Map<Long, Runnable> waiting = new HashMap<>();
    private long lastNumber;
    private long armedMs = Long.MAX_VALUE;
    private boolean isClosed;

    GroupStarts(ClientLoop loop, GroupCommits commits) {
        this.loop = loop;
        this.commits = commits;
    }

    void await(PartitionId partition) {
        core.await(partition);
    }

    void found(PartitionId partition, long offset) {
        step(effects -> core.found(partition, offset, effects));
    }

    void forget(Collection<PartitionId> partitions) {
        step(effects -> core.forget(partitions, effects));
    }

    /** The application commits these itself; {@code done} tells the outcome. */
    void replacedBy(Map<PartitionId, CommitPoint> points, CompletableFuture<Failure> done) {
        core.applicationCommits(points);
        var unused = done.thenAccept(
                failure -> step(effects -> core.applicationCommitted(points.keySet(), failure == null, effects)));
    }

    Set<PartitionId> open() {
        return core.open();
    }

    /** Runs something once these are durable, or have been tried for long enough. */
    void whenCommitted(Collection<PartitionId> partitions, Runnable then) {
        long number = ++lastNumber;
        waiting.put(number, then);
        step(effects -> core.hold(number, partitions, ClientLoop.nowMs(), effects));
    }

    /** Stops; waiting actions are never run. */
    void close() {
        isClosed = true;
    }

    private void step(Consumer<List<StartCommits.Effect>> event) {
        if (isClosed) {
            return;
        }
        List<StartCommits.Effect> effects = new ArrayList<>();
        event.accept(effects);
        for (StartCommits.Effect effect : effects) {
            if (effect instanceof StartCommits.Effect.Commit commit) {
                CompletableFuture<Failure> done = new CompletableFuture<>();
                var unused = done.thenAccept(
                        failure -> step(later -> core.committed(commit.points(), failure, ClientLoop.nowMs(), later)));
                commits.add(commit.points(), ClientLoop.nowMs() + COMMIT_MS, done);
            } else if (effect instanceof StartCommits.Effect.Proceed proceed) {
                waiting.remove(proceed.number()).run();
            }
        }
        arm();
    }

    private void arm() {
        long dueMs = core.dueMs();
        if (dueMs < armedMs) {
            armedMs = dueMs;
            loop.schedule(() -> tick(dueMs), Math.max(1, dueMs - ClientLoop.nowMs()));
        }
    }

    private void tick(long dueMs) {
        if (armedMs == dueMs) {
            armedMs = Long.MAX_VALUE;
        }
        step(effects -> core.tick(ClientLoop.nowMs(), effects));
    }
}
