package io.lograft.broker.group;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Tracks the consumer groups whose offsets expired most recently, so that an "unknown group" error can give the cause.
 * The coordinator's log does not distinguish expired groups from deleted ones, so a new coordinator starts with an
 * empty list.
 *
 * <p>Owned by: the event loop of the group coordinator's partition.
 */
final class ExpiredGroups {
    static final int COUNT_MAX = 1_000;

    private final SequencedMap<String, Long> expiredMs = new LinkedHashMap<>();

    void add(String groupId, long nowMs) {
        expiredMs.putLast(groupId, nowMs);
        if (expiredMs.size() > COUNT_MAX) {
            expiredMs.pollFirstEntry();
        }
    }

    void remove(String groupId) {
        expiredMs.remove(groupId);
    }

    Optional<Long> agoMs(String groupId, long nowMs) {
        return Optional.ofNullable(expiredMs.get(groupId)).map(thenMs -> nowMs - thenMs);
    }
}
