package io.lograft.broker.group;

import io.lograft.broker.group.GroupRecord.PendingCommit;
import io.lograft.broker.group.GroupRecord.PendingOffset;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the offsets committed in still open transactions, for all groups of one partition of
 * {@code __consumer_offsets}. If a group has two offsets for one partition, the one written later wins, whichever
 * transaction ends first. So the offsets are kept in log order, which compaction preserves.
 *
 * <p>Owned by: the event loop of the group coordinator shard.
 */
final class PendingTransactionalOffsets {
    private final SortedMap<String, Map<Key, Entry>> byGroup = new TreeMap<>();

    private record Key(long producerId, PartitionId partition) {}

    /** {@code decidedMs} is monotonic, or {@link GroupExpiry#BEFORE_LOADING}. */
    record Entry(String groupId, PartitionId partition, PendingCommit commit, long decidedMs) {
        OffsetCommitTransactionId transaction() {
            return commit.transaction();
        }

        GroupRecord removal() {
            return new PendingOffset(groupId, transaction().producerId(), partition, Optional.empty());
        }
    }

    void replay(PendingOffset record, long decidedMs) {
        Map<Key, Entry> entries = byGroup.computeIfAbsent(record.groupId(), id -> new LinkedHashMap<>());
        Key key = new Key(record.producerId(), record.partition());
        entries.remove(key);
        record.commit()
                .ifPresent(
                        commit -> entries.put(key, new Entry(record.groupId(), record.partition(), commit, decidedMs)));
        if (entries.isEmpty()) {
            byGroup.remove(record.groupId());
        }
    }

    /** Returns the sorted ids of the groups that have pending offsets. */
    Set<String> groups() {
        return Collections.unmodifiableSet(byGroup.keySet());
    }

    boolean hasAny(String groupId) {
        return byGroup.containsKey(groupId);
    }

    /** Returns a group's pending offsets, oldest first. */
    Stream<Entry> of(String groupId) {
        return byGroup.getOrDefault(groupId, Map.of()).values().stream();
    }

    Stream<Entry> all() {
        return byGroup.keySet().stream().flatMap(this::of);
    }

    Set<PartitionId> partitions(String groupId) {
        return of(groupId).map(Entry::partition).collect(Collectors.toSet());
    }

    /** The records that remove the offsets that these plain commits replace. */
    List<GroupRecord> removal(String groupId, Set<PartitionId> partitions) {
        return of(groupId)
                .filter(entry -> partitions.contains(entry.partition()))
                .map(Entry::removal)
                .toList();
    }

    /** The transactions that have offsets pending in a group, oldest first. */
    List<GroupOverview.Pending> describe(String groupId) {
        Map<OffsetCommitTransactionId, List<Entry>> byTransaction =
                of(groupId).collect(Collectors.groupingBy(Entry::transaction, LinkedHashMap::new, Collectors.toList()));
        List<GroupOverview.Pending> described = new ArrayList<>();
        byTransaction.forEach((transaction, entries) -> described.add(new GroupOverview.Pending(
                transaction,
                entries.getFirst().commit().offset().committedAtMs(),
                entries.stream().map(Entry::partition).sorted().toList())));
        return described;
    }
}
