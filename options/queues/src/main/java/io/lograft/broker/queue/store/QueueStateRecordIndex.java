package io.lograft.broker.queue.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.proto.v1.QueueHeadValue;
import io.lograft.proto.v1.QueueLetterPosition;
import io.lograft.proto.v1.QueueLogKey;
import io.lograft.proto.v1.QueueTopicValue;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An in-memory index of the live records of one {@code __share_group_state} partition. It changes only through
 * {@link #apply}.
 */
final class QueueStateRecordIndex {
    private final Map<QueueLogKey, QueueHeadValue> heads = new LinkedHashMap<>();

    /** By their key without the page's number. */
    private final Map<QueueLogKey, NavigableMap<Long, ByteString>> pages = new LinkedHashMap<>();

    private final Map<String, SortedMap<String, QueueTopicValue>> topics = new HashMap<>();
    private final Map<QueueLogKey, QueueLetterPosition> positions = new LinkedHashMap<>();
    private long lastFence;

    void apply(QueueLogKey key, Optional<ByteString> value) throws InvalidProtocolBufferException {
        if (!key.getLettersTopicId().isEmpty()) {
            put(positions, key, value.isEmpty() ? null : QueueLetterPosition.parseFrom(value.get()));
        } else if (key.getTopicId().isEmpty()) {
            SortedMap<String, QueueTopicValue> named = topics.computeIfAbsent(key.getQueue(), queue -> new TreeMap<>());
            put(named, key.getTopicName(), value.isEmpty() ? null : QueueTopicValue.parseFrom(value.get()));
            put(topics, key.getQueue(), named.isEmpty() ? null : named);
        } else if (key.getIncarnation() == 0) {
            QueueHeadValue head = value.isEmpty() ? null : QueueHeadValue.parseFrom(value.get());
            put(heads, key, head);
            lastFence = Math.max(lastFence, head == null ? 0 : head.getFence());
        } else {
            QueueLogKey owner = key.toBuilder().clearPage().build();
            NavigableMap<Long, ByteString> numbered = pages.computeIfAbsent(owner, absent -> new TreeMap<>());
            put(numbered, key.getPage(), value.orElse(null));
            put(pages, owner, numbered.isEmpty() ? null : numbered);
        }
    }

    private static <K, V> void put(Map<K, V> map, K key, V valueOrNull) {
        if (valueOrNull == null) {
            map.remove(key);
        } else {
            map.put(key, valueOrNull);
        }
    }

    Optional<QueueHeadValue> head(QueueLogKey key) {
        return Optional.ofNullable(heads.get(key));
    }

    Map<QueueLogKey, QueueHeadValue> heads() {
        return new LinkedHashMap<>(heads);
    }

    /** How far the dead letters of each queue are redriven. */
    Map<QueueLogKey, QueueLetterPosition> positions() {
        return new LinkedHashMap<>(positions);
    }

    static QueueLogKey pagesKey(QueueLogKey headKey, QueueHeadValue head) {
        return headKey.toBuilder().setIncarnation(head.getIncarnation()).build();
    }

    NavigableMap<Long, ByteString> pages(QueueLogKey pagesKey) {
        return pages.getOrDefault(pagesKey, Collections.emptyNavigableMap());
    }

    /** Returns how many partitions of queues have pages. */
    int pagedCount() {
        return pages.size();
    }

    /** The keys of pages whose head was reset or deleted. */
    List<QueueLogKey> orphans() {
        return pages.keySet().stream()
                .filter(key -> head(key.toBuilder().clearIncarnation().build())
                        .filter(head -> head.getIncarnation() == key.getIncarnation())
                        .isEmpty())
                .toList();
    }

    Set<String> queuesWithTopics() {
        return Collections.unmodifiableSet(topics.keySet());
    }

    SortedMap<String, QueueTopicValue> topics(String queue) {
        return topics.getOrDefault(queue, Collections.emptySortedMap());
    }

    /** The clock keeps a fence from coming again after compaction has removed a deleted head. */
    long nextFence(long wallMs) {
        return Math.max(lastFence + 1, wallMs << 10);
    }
}
