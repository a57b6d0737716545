package io.lograft.broker.group;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The latest groups whose last offsets this coordinator removed for their age. The log cannot tell them from groups
 * that were deleted, so the next coordinator starts with none.
 *
 * <p>Owned by: the shard's loop.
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
