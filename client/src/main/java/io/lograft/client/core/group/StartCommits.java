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
 * Commits where a group begins in partitions in which it had committed nothing, whether the application commits by
 * itself or not: the next reader of an idle partition would else look for the end again, and leave out the records
 * written in between.
 *
 * <p>Owned by: client loop.
 */
public final class StartCommits {
    /** The longest time that a revocation or a leave waits for a partition's start to be durable. */
    public static final long WAIT_MS_MAX = 3_000;

    private static final long AGAIN_MS = 1_000;

    /** The actions to carry out, in this order. */
    public sealed interface Effect {
        /** Commit this, and tell {@link #committed}. */
        record Commit(Map<PartitionId, CommitPoint> points) implements Effect {}

        /** The action that waited under this number may proceed. */
        record Proceed(long number) implements Effect {}
    }

    /** The application's last commit where nothing was durable, and how many such commits have no outcome yet. */
    private record Replaced(CommitPoint last, int openCommits) {}

    private record Waiter(long number, Set<PartitionId> partitions, long untilMs) {}

    /** Being looked for, by the lookup of this number. */
    private final Map<PartitionId, Long> awaited = new HashMap<>();
    /** Found and not durable yet. */
    private final Map<PartitionId, CommitPoint> found = new HashMap<>();

    private final Map<PartitionId, Replaced> replaced = new HashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private boolean isUnderWay;
    private long commitDueMs = Long.MAX_VALUE;

    /** The group begins somewhere in this partition, which the lookup of this number finds out. */
    public void await(PartitionId partition, long lookup) {
        awaited.put(partition, lookup);
    }

    /**
     * The group begins here, unless the partition is another's by now, or the application has set a position. A slow
     * lookup may end after the partition has come back, when its reader begins by a newer one.
     */
    public void found(PartitionId partition, long lookup, long offset, List<Effect> effects) {
        if (awaited.remove(partition, lookup)) {
            found.put(partition, new CommitPoint(offset, -1, ""));
            commit(effects);
        }
    }

    /** Others read these partitions, or soon will. */
    public void forget(Collection<PartitionId> partitions, List<Effect> effects) {
        replaced.keySet().removeAll(partitions);
        awaited.keySet().removeAll(partitions);
        found.keySet().removeAll(partitions);
        releaseWaiters(effects);
    }

    /** The application says itself how far it is; {@link #applicationCommitted} has to follow. */
    public void applicationCommits(Map<PartitionId, CommitPoint> points) {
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
     * Takes the outcome of the application's commit. Where nothing is known to be durable, the application's last
     * offset is committed; the start could be behind a commit whose answer was lost.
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

    /** Something waits until these are durable, or were tried for long enough. */
    public void hold(long number, Collection<PartitionId> partitions, long nowMs, List<Effect> effects) {
        waiters.add(new Waiter(number, Set.copyOf(partitions), nowMs + WAIT_MS_MAX));
        releaseWaiters(effects);
    }

    /** All in which nothing is durable yet. */
    public Set<PartitionId> open() {
        Set<PartitionId> all = new HashSet<>(awaited.keySet());
        all.addAll(found.keySet());
        all.addAll(replaced.keySet());
        return all;
    }

    /** Takes the outcome of a commit; {@code failure} null: the points are durable. */
    public void committed(Map<PartitionId, CommitPoint> points, Failure failure, long nowMs, List<Effect> effects) {
        isUnderWay = false;
        if (failure == null || !isWorthARetry(failure.code())) {
            found.entrySet().removeAll(points.entrySet());
            releaseWaiters(effects);
            commit(effects);
        } else {
            commitDueMs = nowMs + AGAIN_MS;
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

    /** Time has passed. */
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
        if (!isUnderWay && !found.isEmpty()) {
            isUnderWay = true;
            effects.add(new Effect.Commit(Map.copyOf(found)));
        }
    }
}
