package io.lograft.broker.transaction;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The transactional ids of one shard, by name, by producer id and by deadline. All changes of an id pass through here,
 * so that the three agree. Owned by: the shard's loop.
 */
final class TransactionalIds {
    /** The measured memory of an idle id, without the characters of its name. */
    private static final int ID_BYTES = 500;

    private final Map<String, TransactionalId> byName = new HashMap<>();
    private final Map<Long, TransactionalId> byProducerId = new HashMap<>();
    private final NavigableSet<TransactionalId> byDeadline = new TreeSet<>(
            Comparator.<TransactionalId>comparingLong(id -> id.dueMs).thenComparing(id -> id.name));

    private long sizeBytes;

    /** About how much memory the ids take. */
    long sizeBytes() {
        return sizeBytes;
    }

    Optional<TransactionalId> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    Optional<TransactionalId> ofProducer(long producerId) {
        return Optional.ofNullable(byProducerId.get(producerId));
    }

    Collection<TransactionalId> all() {
        return byName.values();
    }

    TransactionalId put(String name, TransactionalIdImage image) {
        TransactionalId id = byName.computeIfAbsent(name, absent -> {
            sizeBytes += ID_BYTES + name.length();
            return new TransactionalId(name, image);
        });
        id.stored().producerIds().forEach(byProducerId::remove);
        id.store(image);
        image.producerIds().forEach(producerId -> byProducerId.put(producerId, id));
        return id;
    }

    void remove(String name) {
        TransactionalId id = byName.remove(name);
        if (id != null) {
            sizeBytes -= ID_BYTES + name.length();
            id.stored().producerIds().forEach(byProducerId::remove);
            byDeadline.remove(id);
        }
    }

    /** To be called after anything that may have changed one of the id's deadlines. */
    void reschedule(TransactionalId id) {
        byDeadline.remove(id);
        id.dueMs = id.nextDueMs();
        byDeadline.add(id);
    }

    long nextDueMs() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().dueMs;
    }

    TransactionalId mostDue() {
        return byDeadline.first();
    }
}
