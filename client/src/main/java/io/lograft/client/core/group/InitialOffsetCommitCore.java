package io.lograft.client.core.group;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides when a consumer commits its starting position in a partition that has no committed offset. This commit
 * happens even if auto-commit is off. Suppose that a consumer started at the end of an idle partition, and committed
 * nothing. The partition's next owner would then seek to the new end, and skip the records written in between.
 *
 * <p>Owned by: client loop.
 */
public final class InitialOffsetCommitCore {
    /** The longest time that a revocation or a leave waits for a partition's start to be durable. */
    public static final long WAIT_MS_MAX = 3_000;

    private static final long RETRY_MS = 1_000;

    /** The actions to carry out, in this order. */
    public sealed interface Effect {
        /** Commit these offsets, then call {@link #committed}. */
        record Commit(Map<PartitionId, OffsetCommitEntry> points) implements Effect {}

        /** The action that waited under this number may proceed. */
        record Proceed(long number) implements Effect {}
    }

    /** The application's last commit in a partition without a durable offset, and how many such commits are pending. */
    private record Replaced(OffsetCommitEntry last, int openCommits) {}

    private record Waiter(long number, Set<PartitionId> partitions, long untilMs) {}

    /** The number of each partition's pending offset lookup. */
    private final Map<PartitionId, Long> awaited = new HashMap<>();
    /** Found and not durable yet. */
    private final Map<PartitionId, OffsetCommitEntry> found = new HashMap<>();

    private final Map<PartitionId, Replaced> replaced = new HashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private boolean isInFlight;
    private long commitDueMs = Long.MAX_VALUE;

    /** Registers the lookup of a partition's start offset. */
    public void await(PartitionId partition, long lookup) {
        awaited.put(partition, lookup);
    }

    /**
     * Commits the offset that a lookup has found, unless the partition was revoked or the application has set a
     * position. Ignores a slow lookup that a newer one has replaced after a reassignment.
     */
    public void found(PartitionId partition, long lookup, long offset, List<Effect> effects) {
        if (awaited.remove(partition, lookup)) {
            found.put(partition, new OffsetCommitEntry(offset, -1, "", false));
            commit(effects);
        }
    }

    /** Drops the state of these partitions, for example because other members will read them. */
    public void forget(Collection<PartitionId> partitions, List<Effect> effects) {
        replaced.keySet().removeAll(partitions);
        awaited.keySet().removeAll(partitions);
        found.keySet().removeAll(partitions);
        releaseWaiters(effects);
    }

    /**
     * Records that a commit by the application replaces the start offsets. {@link #applicationCommitted} must follow.
     */
    public void applicationCommits(Map<PartitionId, OffsetCommitEntry> points) {
        points.forEach((partition, point) -> {
            boolean isFirst = awaited.remove(partition) != null || found.remove(partition) != null;
            int openCommits =
                    replaced.containsKey(partition) ? replaced.get(partition).openCommits() : 0;
            if (isFirst || openCommits > 0) {
                replaced.put(partition, new Replaced(point, openCommits + 1));
            }
        });
    }

    /**
     * Handles the result of the application's commit. If no offset is known to be durable, commits the application's
     * last one. The start offset could rewind a commit whose response was lost.
     */
    public void applicationCommitted(Collection<PartitionId> partitions, boolean isDurable, List<Effect> effects) {
        for (PartitionId partition : partitions) {
            Replaced before = replaced.remove(partition);
            if (before == null || isDurable) {
                continue;
            }
            if (before.openCommits() == 1) {
                found.put(partition, before.last());
            } else {
                replaced.put(partition, new Replaced(before.last(), before.openCommits() - 1));
            }
        }
        releaseWaiters(effects);
        commit(effects);
    }

    /** Registers a waiter that proceeds once the start offsets of these partitions are durable, or after a timeout. */
    public void hold(long number, Collection<PartitionId> partitions, long nowMs, List<Effect> effects) {
        waiters.add(new Waiter(number, Set.copyOf(partitions), nowMs + WAIT_MS_MAX));
        releaseWaiters(effects);
    }

    /** Returns the partitions that have no durable offset yet. */
    public Set<PartitionId> open() {
        Set<PartitionId> all = new HashSet<>(awaited.keySet());
        all.addAll(found.keySet());
        all.addAll(replaced.keySet());
        return all;
    }

    /** Handles the result of a commit. The offsets are durable if {@code failure} is null. */
    public void committed(
            Map<PartitionId, OffsetCommitEntry> points, Failure failure, long nowMs, List<Effect> effects) {
        isInFlight = false;
        if (failure == null || !isWorthARetry(failure.code())) {
            found.entrySet().removeAll(points.entrySet());
            releaseWaiters(effects);
            commit(effects);
        } else {
            commitDueMs = nowMs + RETRY_MS;
        }
    }

    private static boolean isWorthARetry(ErrorCode code) {
        return code.isRetriable() || code == ErrorCode.ILLEGAL_GENERATION;
    }

    /** When {@link #tick} is due; Long.MAX_VALUE for never. */
    public long dueMs() {
        long dueMs = commitDueMs;
        for (Waiter waiter : waiters) {
            dueMs = Math.min(dueMs, waiter.untilMs());
        }
        return dueMs;
    }

    /** Retries the commit if that is due, and releases waiters that have timed out. */
    public void tick(long nowMs, List<Effect> effects) {
        if (commitDueMs <= nowMs) {
            commitDueMs = Long.MAX_VALUE;
            commit(effects);
        }
        for (Waiter waiter : List.copyOf(waiters)) {
            if (waiter.untilMs() <= nowMs) {
                forget(waiter.partitions(), effects);
            }
        }
    }

    private void releaseWaiters(List<Effect> effects) {
        for (Waiter waiter : List.copyOf(waiters)) {
            if (Collections.disjoint(waiter.partitions(), open())) {
                waiters.remove(waiter);
                effects.add(new Effect.Proceed(waiter.number()));
            }
        }
    }

    private void commit(List<Effect> effects) {
        if (!isInFlight && !found.isEmpty()) {
            isInFlight = true;
            effects.add(new Effect.Commit(Map.copyOf(found)));
        }
    }
}
