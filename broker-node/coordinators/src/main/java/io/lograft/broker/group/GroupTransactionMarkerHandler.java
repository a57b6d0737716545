package io.lograft.broker.group;

import io.lograft.broker.group.GroupRecord.TransactionEnded;
import io.lograft.broker.group.GroupRequest.EndTransaction;
import io.lograft.broker.group.PendingTransactionalOffsets.Entry;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Applies transaction markers in the group coordinator, by committing or dropping the transaction's pending offsets. It
 * keeps each producer's last marker per group for a while, to refuse offsets that arrive after their transaction has
 * ended.
 *
 * <p>Offsets can still get stuck as pending: their marker may be lost, or they may arrive when it is no longer kept. So
 * if offsets stay pending for long, the transaction coordinator is queried for the outcome.
 *
 * <p>Owned by: the event loop of the group's partition of {@code __consumer_offsets}.
 */
final class GroupTransactionMarkerHandler {
    private static final long RESOLVE_AFTER_MS = 10_000;
    /** Far longer than a request is in flight. It is limited because some frameworks use each producer id once. */
    private static final long MARKER_RETENTION_MS = 900_000;

    private final PendingTransactionalOffsets pending;
    /** Oldest first. */
    private final Map<Key, Ended> ended = new LinkedHashMap<>();

    private long loadedMs;
    private long lastCheckMs;

    private record Key(String groupId, long producerId) {}

    private record Ended(int number, long decidedMs) {}

    GroupTransactionMarkerHandler(PendingTransactionalOffsets pending) {
        this.pending = pending;
    }

    void replay(TransactionEnded record, long decidedMs) {
        Key key = new Key(record.groupId(), record.producerId());
        ended.remove(key);
        record.number().ifPresent(number -> ended.put(key, new Ended(number, decidedMs)));
    }

    void start(long nowMs) {
        loadedMs = nowMs;
        lastCheckMs = nowMs;
    }

    /** Returns true if the group has seen this transaction's marker, or a later transaction of the same producer. */
    boolean isOver(String groupId, OffsetCommitTransactionId transaction) {
        return hasMarker(groupId, transaction)
                || pending.of(groupId)
                        .map(Entry::transaction)
                        .anyMatch(other -> other.producerId() == transaction.producerId()
                                && other.number() > transaction.number());
    }

    private boolean hasMarker(String groupId, OffsetCommitTransactionId transaction) {
        Ended last = ended.get(new Key(groupId, transaction.producerId()));
        return last != null && last.number() >= transaction.number();
    }

    /**
     * The records that carry a marker out. The log may keep only the first ones, and then the marker is repeated. So
     * each offset comes before the removal of its pending form, and the marker's own record comes last.
     */
    List<GroupRecord> end(EndTransaction marker) {
        String groupId = marker.groupId();
        OffsetCommitTransactionId transaction = marker.transaction();
        if (hasMarker(groupId, transaction)) {
            return List.of();
        }
        List<GroupRecord> offsets = new ArrayList<>();
        List<GroupRecord> removals = new ArrayList<>();
        Set<PartitionId> replaced = new HashSet<>();
        for (Entry entry : pending.of(groupId).toList().reversed()) {
            boolean isOwn = entry.transaction().producerId() == transaction.producerId();
            int number = entry.transaction().number();
            if (isOwn && number == transaction.number() && marker.isCommit()) {
                offsets.add(new GroupRecord.Offset(
                        groupId, entry.partition(), Optional.of(entry.commit().offset())));
                replaced.add(entry.partition());
            }
            // A lower number belongs to a commit that came too late. Another producer's older offset has lost.
            if (isOwn ? number <= transaction.number() : replaced.contains(entry.partition())) {
                removals.add(entry.removal());
            }
        }
        List<GroupRecord> records = new ArrayList<>(offsets.reversed());
        records.addAll(removals.reversed());
        records.add(new TransactionEnded(groupId, transaction.producerId(), Optional.of(transaction.number())));
        return records;
    }

    /** When {@link #tick} is due; Long.MAX_VALUE for never. */
    long dueMs() {
        return ended.isEmpty() && pending.groups().isEmpty() ? Long.MAX_VALUE : lastCheckMs + RESOLVE_AFTER_MS;
    }

    /** Drops old markers, and returns a query for each transaction whose offsets have been pending for too long. */
    List<GroupEffect.Resolve> tick(GroupContext context) {
        long nowMs = context.nowMs();
        if (nowMs < dueMs()) {
            return List.of();
        }
        lastCheckMs = nowMs;
        context.append(ended.entrySet().stream()
                .takeWhile(old -> Math.max(old.getValue().decidedMs(), loadedMs) <= nowMs - MARKER_RETENTION_MS)
                .<GroupRecord>map(old -> new TransactionEnded(
                        old.getKey().groupId(), old.getKey().producerId(), Optional.empty()))
                .toList());
        return pending.all()
                .filter(entry -> entry.decidedMs() <= nowMs - RESOLVE_AFTER_MS)
                .map(entry -> new GroupEffect.Resolve(entry.groupId(), entry.transaction()))
                .distinct()
                .toList();
    }
}
