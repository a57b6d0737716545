package io.lograft.client.core.group;

import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Commits the offset at which an SDK consumer starts reading a partition, if its group has no committed offset there
 * yet. {@link InitialOffsetCommitCore} makes the decisions, and this class executes them. Owned by: client loop.
 */
final class ConsumerInitialOffsetCommitter {
    private static final long COMMIT_MS = 15_000;

    private final GroupMemberPort port;
    private final OffsetCommitSender commits;
    private final InitialOffsetCommitCore core = new InitialOffsetCommitCore();
    private final Map<Long, Runnable> waiting = new HashMap<>();
    private final GroupMemberTimer timer;
    private long lastNumber;
    private boolean isClosed;

    ConsumerInitialOffsetCommitter(GroupMemberPort port, OffsetCommitSender commits) {
        this.port = port;
        this.timer = new GroupMemberTimer(port, () -> step(effects -> core.tick(port.nowMs(), effects)));
        this.commits = commits;
    }

    void await(PartitionId partition, long lookup) {
        core.await(partition, lookup);
    }

    void found(PartitionId partition, long lookup, long offset) {
        step(effects -> core.found(partition, lookup, offset, effects));
    }

    void forget(Collection<PartitionId> partitions) {
        step(effects -> core.forget(partitions, effects));
    }

    /** Records that the application commits these offsets itself. The returned callback must be given the result. */
    Consumer<Failure> replacedBy(Map<PartitionId, OffsetCommitEntry> points) {
        core.applicationCommits(points);
        return failure -> step(effects -> core.applicationCommitted(points.keySet(), failure == null, effects));
    }

    Set<PartitionId> open() {
        return core.open();
    }

    /** Runs the action once the start offsets of these partitions are durable, or the wait has timed out. */
    void whenCommitted(Collection<PartitionId> partitions, Runnable then) {
        long number = ++lastNumber;
        waiting.put(number, then);
        step(effects -> core.hold(number, partitions, port.nowMs(), effects));
    }

    /** Stops; waiting actions are never run. */
    void close() {
        isClosed = true;
    }

    private void step(Consumer<List<InitialOffsetCommitCore.Effect>> event) {
        if (isClosed) {
            return;
        }
        List<InitialOffsetCommitCore.Effect> effects = new ArrayList<>();
        event.accept(effects);
        for (InitialOffsetCommitCore.Effect effect : effects) {
            switch (effect) {
                case InitialOffsetCommitCore.Effect.Commit commit ->
                    commits.add(
                            commit.points(),
                            port.nowMs() + COMMIT_MS,
                            failure -> step(later -> core.committed(commit.points(), failure, port.nowMs(), later)));
                case InitialOffsetCommitCore.Effect.Proceed proceed ->
                    waiting.remove(proceed.number()).run();
            }
        }
        timer.arm(core.dueMs());
    }
}
