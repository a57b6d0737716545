package io.lograft.broker.transaction;

import io.lograft.broker.invariant.Check;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Indexes the transactional ids of one transaction coordinator shard (one partition of {@code __transaction_state}) by
 * name, producer id and deadline. All changes pass through here, so that the indexes agree. Owned by: the shard's loop.
 */
final class TransactionalIdIndex {
    /** The measured memory of an idle id, without the characters of its name. */
    private static final int ID_BYTES = 500;

    private final NavigableMap<String, TransactionalIdState> byName = new TreeMap<>();
    /** The ids whose stored image has an open transaction or pending markers. */
    private final NavigableMap<String, TransactionalIdState> unfinished = new TreeMap<>();

    private final Map<Long, TransactionalIdState> byProducerId = new HashMap<>();
    private final NavigableSet<TransactionalIdState> byDeadline = new TreeSet<>(
            Comparator.<TransactionalIdState>comparingLong(id -> id.dueMs).thenComparing(id -> id.name));

    private long sizeBytes;

    /** About how much memory the ids take. */
    long sizeBytes() {
        return sizeBytes;
    }

    Optional<TransactionalIdState> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    Optional<TransactionalIdState> ofProducer(long producerId) {
        return Optional.ofNullable(byProducerId.get(producerId));
    }

    Collection<TransactionalIdState> all() {
        return byName.values();
    }

    /** The first ids after this name that the search may want, sorted. */
    List<TransactionalIdState> candidates(TransactionListFilter search, String after, int countMax) {
        NavigableMap<String, TransactionalIdState> index = search.isOpenOnly() ? unfinished : byName;
        if (search.isByProducerId()) {
            index = new TreeMap<>();
            for (Long producerId : search.producerIds()) {
                TransactionalIdState id = byProducerId.get(producerId);
                if (id != null) {
                    index.put(id.name, id);
                }
            }
        }
        // A stream would first count the whole tail.
        Iterator<TransactionalIdState> tail =
                index.tailMap(after, false).values().iterator();
        List<TransactionalIdState> first = new ArrayList<>();
        while (first.size() < countMax && tail.hasNext()) {
            first.add(tail.next());
        }
        return first;
    }

    TransactionalIdState put(String name, TransactionalIdImage image) {
        TransactionalIdState id = byName.computeIfAbsent(name, absent -> {
            sizeBytes += ID_BYTES + name.length();
            return new TransactionalIdState(name, image);
        });
        id.stored().producerIds().forEach(byProducerId::remove);
        id.store(image);
        image.producerIds().forEach(producerId -> byProducerId.put(producerId, id));
        if (image.open().isPresent()
                || image.ended().stream()
                        .anyMatch(ended -> !ended.pendingMarkers().isEmpty())) {
            unfinished.put(id.name, id);
        } else {
            unfinished.remove(name);
        }
        return id;
    }

    void remove(String name) {
        TransactionalIdState id = byName.remove(name);
        if (id != null) {
            sizeBytes -= ID_BYTES + name.length();
            id.stored().producerIds().forEach(byProducerId::remove);
            byDeadline.remove(id);
            unfinished.remove(name);
        }
    }

    /** To be called after anything that may have changed one of the id's deadlines. */
    void reschedule(TransactionalIdState id) {
        byDeadline.remove(id);
        id.dueMs = id.nextDueMs();
        byDeadline.add(id);
        Check.atMost(byDeadline.size(), byName.size(), "there are more deadlines than transactional ids");
    }

    long nextDueMs() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().dueMs;
    }

    TransactionalIdState earliestDue() {
        return byDeadline.first();
    }
}
