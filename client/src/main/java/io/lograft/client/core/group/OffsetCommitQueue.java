package io.lograft.client.core.group;

import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Orders a consumer's offset commits, and sends one request at a time. Commits made meanwhile are merged into the next
 * request, where the latest offset of each partition wins. A request whose response was lost is resent, which is safe
 * because no commit overtakes it.
 *
 * <p>Owned by: client loop.
 */
public final class OffsetCommitQueue {
    /** The maximum number of waiting commits. More fail with BUSY. */
    public static final int WAITING_MAX = 1_000;

    /** The maximum number of attempts that may fail with a stale member epoch. */
    private static final int GENERATION_ATTEMPTS_MAX = 6;

    /** The actions to carry out, in this order. */
    public sealed interface Effect {
        /** Send these offsets, then call {@link #onResponse} or {@link #onFailure}. */
        record Send(Map<PartitionId, OffsetCommitEntry> points) implements Effect {}

        /** The commit has finished. It is durable if {@code failure} is null. */
        record Done(long id, Failure failure) implements Effect {}
    }

    /** A pending commit. {@code withdrawal} is why some of its offsets are not sent, or null if all are. */
    private record Commit(long id, Map<PartitionId, OffsetCommitEntry> points, long deadlineMs, Failure withdrawal) {
        /** Returns a copy whose partitions have the newer offsets. */
        private Commit with(Map<PartitionId, OffsetCommitEntry> newer) {
            Map<PartitionId, OffsetCommitEntry> updated = new HashMap<>(points);
            updated.replaceAll(newer::getOrDefault);
            return new Commit(id, updated, deadlineMs, withdrawal);
        }

        private Commit without(Set<PartitionId> partitions, Failure why) {
            Map<PartitionId, OffsetCommitEntry> rest = new HashMap<>(points);
            return rest.keySet().removeAll(partitions) ? new Commit(id, rest, deadlineMs, why) : this;
        }
    }

    private final List<Commit> waiting = new ArrayList<>();
    /** The commits of the request in flight. They stay here during retries. */
    private final List<Commit> sent = new ArrayList<>();

    private final boolean outlivesGenerations;
    private boolean isInFlight;
    private int failures;
    private int generationFailures;
    private long sendDueMs;

    /**
     * Creates an empty queue.
     *
     * @param outlivesGenerations whether a commit may be resent under a later epoch, which a heartbeat in flight may be
     *     about to deliver. That is safe if the coordinator itself knows the member's partitions
     */
    public OffsetCommitQueue(boolean outlivesGenerations) {
        this.outlivesGenerations = outlivesGenerations;
    }

    /** Adds a commit; it fails once the deadline is over. */
    public void add(
            long id, Map<PartitionId, OffsetCommitEntry> points, long nowMs, long deadlineMs, List<Effect> effects) {
        if (points.isEmpty()) {
            effects.add(new Effect.Done(id, null));
        } else if (waiting.size() >= WAITING_MAX) {
            effects.add(new Effect.Done(
                    id, new Failure(ErrorCode.BUSY, WAITING_MAX + " commits are already waiting for the coordinator")));
        } else {
            waiting.add(new Commit(id, Map.copyOf(points), deadlineMs, null));
            tick(nowMs, effects);
        }
    }

    /** Handles the coordinator's response. {@code refused} has the partitions that failed. */
    public void onResponse(Map<PartitionId, Failure> refused, long nowMs, List<Effect> effects) {
        for (Commit commit : sent) {
            Failure failure = commit.withdrawal();
            for (PartitionId partition : commit.points().keySet()) {
                failure = failure == null ? refused.get(partition) : failure;
            }
            effects.add(new Effect.Done(commit.id(), failure));
        }
        sent.clear();
        isInFlight = false;
        failures = 0;
        generationFailures = 0;
        sendDueMs = nowMs;
        tick(nowMs, effects);
    }

    /** Handles the failure of the whole request. */
    public void onFailure(Failure failure, long nowMs, List<Effect> effects) {
        isInFlight = false;
        failures++;
        if (isWorthARetry(failure.code())) {
            sendDueMs = nowMs + Backoff.REQUESTS.delayMs(failures);
            failExpired(sent, sendDueMs, failure, effects);
        } else {
            failAll(sent, failure, effects);
            sendDueMs = nowMs;
            failures = 0;
            generationFailures = 0;
        }
        tick(nowMs, effects);
    }

    private boolean isWorthARetry(ErrorCode code) {
        if (code == ErrorCode.ILLEGAL_GENERATION) {
            return outlivesGenerations && ++generationFailures < GENERATION_ATTEMPTS_MAX;
        }
        return code.isRetriable() && (outlivesGenerations || code != ErrorCode.REBALANCE_IN_PROGRESS);
    }

    /** Fails all commits, as the member is out of the group or the client closed. */
    public void failAll(Failure failure, List<Effect> effects) {
        failAll(sent, failure, effects);
        failAll(waiting, failure, effects);
    }

    /**
     * Drops the pending offsets of these partitions, and fails their commits; other partitions are still sent. The
     * partitions were reassigned to the member, and under its new epoch the coordinator would accept the stale offsets.
     */
    public void withdraw(Set<PartitionId> partitions, Failure why, List<Effect> effects) {
        for (List<Commit> commits : List.of(sent, waiting)) {
            commits.replaceAll(commit -> commit.without(partitions, why));
            List<Commit> emptied =
                    commits.stream().filter(commit -> commit.points().isEmpty()).toList();
            commits.removeAll(emptied);
            emptied.forEach(commit -> effects.add(new Effect.Done(commit.id(), why)));
        }
    }

    /** When {@link #tick} is due; Long.MAX_VALUE for never. */
    public long dueMs() {
        return isInFlight || (sent.isEmpty() && waiting.isEmpty()) ? Long.MAX_VALUE : sendDueMs;
    }

    /** Sends the next request if it is due. */
    public void tick(long nowMs, List<Effect> effects) {
        if (isInFlight || nowMs < sendDueMs) {
            return;
        }
        sent.addAll(waiting);
        waiting.clear();
        if (sent.isEmpty()) {
            return;
        }
        isInFlight = true;
        Map<PartitionId, OffsetCommitEntry> points = new TreeMap<>();
        sent.forEach(commit -> points.putAll(commit.points()));
        effects.add(new Effect.Send(points));
    }

    /**
     * Fails the expired commits. They may have been written, so earlier commits that are still retried adopt their
     * offsets and cannot rewind the group.
     */
    private static void failExpired(List<Commit> commits, long atMs, Failure last, List<Effect> effects) {
        Map<PartitionId, OffsetCommitEntry> expired = new HashMap<>();
        List<Effect> done = new ArrayList<>();
        for (int i = commits.size() - 1; i >= 0; i--) {
            Commit commit = commits.get(i);
            if (commit.deadlineMs() <= atMs) {
                commit.points().forEach(expired::putIfAbsent);
                commits.remove(i);
                done.addFirst(new Effect.Done(commit.id(), last));
            } else {
                commits.set(i, commit.with(expired));
            }
        }
        effects.addAll(done);
    }

    private static void failAll(List<Commit> commits, Failure failure, List<Effect> effects) {
        commits.forEach(commit -> effects.add(new Effect.Done(commit.id(), failure)));
        commits.clear();
    }
}
