package io.lograft.client.core.group;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends one consumer's offset commits to the group coordinator, as the consumer's {@link OffsetCommitQueue}
 * directs. Owned by: client loop.
 */
final class OffsetCommitSender {
    private static final long ATTEMPT_MS_MAX = 5_000;
    private static final Failure REASSIGNED = new Failure(
            ErrorCode.ILLEGAL_GENERATION, "a partition was revoked and reassigned before its commit completed");

    private final GroupMemberPort port;
    private final Supplier<GroupMemberPort.Committer> committer;
    private final OffsetCommitQueue queue;
    private final Map<Long, Consumer<Failure>> open = new HashMap<>();
    private long lastId;
    private boolean isClosed;

    /** Creates the sender. {@code committer} is called each time a request is sent. */
    OffsetCommitSender(
            GroupMemberPort port, GroupMemberSettings settings, Supplier<GroupMemberPort.Committer> committer) {
        this.port = port;
        this.queue = new OffsetCommitQueue(!settings.isClassic());
        this.committer = committer;
    }

    /** Queues a commit. {@code done} gets null once the offsets are durable. */
    void add(Map<PartitionId, OffsetCommitEntry> points, long deadlineMs, Consumer<Failure> done) {
        List<OffsetCommitQueue.Effect> effects = new ArrayList<>();
        open.put(++lastId, done);
        queue.add(lastId, points, port.nowMs(), deadlineMs, effects);
        execute(effects);
    }

    /** Fails the pending commits. */
    void failAll(Failure failure) {
        List<OffsetCommitQueue.Effect> effects = new ArrayList<>();
        queue.failAll(failure, effects);
        execute(effects);
    }

    /** Drops the pending commits of newly assigned partitions, because they belong to an earlier assignment. */
    void withdraw(Set<PartitionId> partitions) {
        List<OffsetCommitQueue.Effect> effects = new ArrayList<>();
        queue.withdraw(partitions, REASSIGNED, effects);
        execute(effects);
    }

    void close(Failure why) {
        isClosed = true;
        failAll(why);
    }

    private void execute(List<OffsetCommitQueue.Effect> effects) {
        for (OffsetCommitQueue.Effect effect : effects) {
            switch (effect) {
                case OffsetCommitQueue.Effect.Done done ->
                    open.remove(done.id()).accept(done.failure());
                case OffsetCommitQueue.Effect.Send send -> send(send.points());
            }
        }
        long dueMs = queue.dueMs();
        if (dueMs != Long.MAX_VALUE && !isClosed) {
            port.schedule(this::tick, Math.max(1, dueMs - port.nowMs()));
        }
    }

    private void tick() {
        List<OffsetCommitQueue.Effect> effects = new ArrayList<>();
        long dueMs = queue.dueMs();
        queue.tick(port.nowMs(), effects);
        if (!effects.isEmpty() || dueMs > port.nowMs()) {
            execute(effects);
        }
    }

    private void send(Map<PartitionId, OffsetCommitEntry> points) {
        port.commit(committer.get(), points, ATTEMPT_MS_MAX, (refusals, failure) -> {
            List<OffsetCommitQueue.Effect> effects = new ArrayList<>();
            if (failure != null) {
                queue.onFailure(failure, port.nowMs(), effects);
            } else {
                queue.onResponse(refusals, port.nowMs(), effects);
            }
            execute(effects);
        });
    }
}
