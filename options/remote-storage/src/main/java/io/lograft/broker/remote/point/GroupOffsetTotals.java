package io.lograft.broker.remote.point;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the writer of a restore point remembers of the groups' offsets, which it does not keep in memory. Its size
 * follows the partitions, and nothing in it depends on the order of the groups. Pure.
 */
final class GroupOffsetTotals {
    private static final long HASH_FACTOR = 0x9E3779B97F4A7C15L;

    /** The groups that have an offset in a partition. */
    private record Readers(int count, long lowestOffset) {}

    private final Map<PartitionId, Readers> readers = new HashMap<>();
    private final Map<TopicId, Integer> readerCounts = new HashMap<>();

    private int groupCount;
    private long keysHash;
    private long contentHash;

    /** Adds offsets. All those of a group must come in one call. */
    void add(List<BackedUpGroupOffset> offsets) {
        for (List<BackedUpGroupOffset> group :
                BackedUpGroupOffset.byGroup(offsets).values()) {
            groupCount++;
            group.stream()
                    .map(offset -> offset.partition().topic())
                    .distinct()
                    .forEach(topic -> readerCounts.merge(topic, 1, Integer::sum));
            group.forEach(this::addOffset);
        }
    }

    private void addOffset(BackedUpGroupOffset offset) {
        PartitionId id = offset.partition();
        readers.merge(
                id,
                new Readers(1, offset.offset()),
                (known, next) -> new Readers(known.count() + 1, Math.min(known.lowestOffset(), next.lowestOffset())));
        long key = hash(
                hash(
                        hash(hash(1, offset.group()), id.topic().high()),
                        id.topic().low()),
                id.partition());
        keysHash += key;
        contentHash += hash(hash(key, offset.offset()), offset.metadata());
    }

    private static long hash(long before, String text) {
        long hash = before;
        for (int index = 0; index < text.length(); index++) {
            hash = hash(hash, text.charAt(index));
        }
        return hash(hash, text.length());
    }

    private static long hash(long before, long value) {
        long product = (before ^ value) * HASH_FACTOR;
        return (product ^ (product >>> Integer.SIZE)) * HASH_FACTOR;
    }

    int groupCount() {
        return groupCount;
    }

    /** Returns a hash of which groups have offsets in which partitions. */
    long keysHash() {
        return keysHash;
    }

    long contentHash() {
        return contentHash;
    }

    /** Returns the topics in which a group has an offset. */
    Stream<TopicId> topics() {
        return readerCounts.keySet().stream();
    }

    /** Returns the lowest position among the groups that read the topic. One without an offset here begins at 0. */
    long lowestPosition(PartitionId id) {
        Readers known = readers.get(id);
        return known == null || known.count() < readerCounts.get(id.topic()) ? 0 : known.lowestOffset();
    }
}
