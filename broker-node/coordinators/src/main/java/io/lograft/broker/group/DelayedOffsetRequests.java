package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Briefly delays requests that fetch or delete a group's offsets while transactional offsets are pending. A producer's
 * commit returns before its markers are written, so a client could otherwise fail to see, or to delete, what it has
 * just committed. A request waits only for the offsets that were pending when it arrived, so a busy producer cannot
 * starve it.
 *
 * <p>Owned by: the loop of the group's coordinator partition.
 */
final class DelayedOffsetRequests {
    private static final long WAIT_MS = 500;

    private final PendingTransactionalOffsets pending;
    /** Oldest first. */
    private final Deque<Held> held = new ArrayDeque<>();

    record Held(long requestId, GroupRequest request, Set<PendingTransactionalOffsets.Entry> awaited, long dueMs) {}

    DelayedOffsetRequests(PendingTransactionalOffsets pending) {
        this.pending = pending;
    }

    /** Holds the request and returns true, if it reads or deletes offsets that are pending. */
    boolean hold(long requestId, GroupRequest request, long nowMs) {
        if (!pending.hasAny(request.groupId())) {
            return false;
        }
        Set<PendingTransactionalOffsets.Entry> awaited = pending.of(request.groupId())
                .filter(entry -> concerns(request, entry.partition()))
                .collect(Collectors.toSet());
        return !awaited.isEmpty() && held.add(new Held(requestId, request, awaited, nowMs + WAIT_MS));
    }

    static boolean concerns(GroupRequest request, PartitionId partition) {
        return switch (request) {
            case GroupRequest.FetchOffsets fetch -> true;
            case GroupRequest.FetchStableOffsets fetch ->
                fetch.partitions().isEmpty() || fetch.partitions().contains(partition);
            case GroupRequest.Delete deletion -> true;
            case GroupRequest.DeleteOffsets deletion -> deletion.partitions().contains(partition);
            default -> false;
        };
    }

    /** Takes out the requests that have waited long enough, or have nothing left to wait for. */
    List<Held> release(long nowMs) {
        if (held.isEmpty()) {
            return List.of();
        }
        List<Held> released = new ArrayList<>();
        for (int left = held.size(); left > 0; left--) {
            Held next = held.removeFirst();
            if (next.dueMs() <= nowMs || pending.of(next.request().groupId()).noneMatch(next.awaited()::contains)) {
                released.add(next);
            } else {
                held.addLast(next);
            }
        }
        return released;
    }

    /** When the oldest request has waited long enough; Long.MAX_VALUE for never. */
    long dueMs() {
        return held.isEmpty() ? Long.MAX_VALUE : held.getFirst().dueMs();
    }
}
