package io.lograft.broker.kafka.group;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.UUID;

/**
 * Member ids that clients were told before their first join. A consumer that closes while its join waits can leave only
 * if it has an id; without one it would hold partitions until its session ends. Safe for use by several threads.
 */
final class PromisedIds {
    /** A client comes back at once. One whose id was forgotten is an unknown member, and asks for another. */
    private static final int IDS_MAX = 10_000;

    private static final int CLIENT_CODE_POINTS_MAX = 100;

    private final SequencedSet<String> open = new LinkedHashSet<>();

    synchronized String promise(String clientId) {
        int[] name = clientId.codePoints().limit(CLIENT_CODE_POINTS_MAX).toArray();
        String id = new String(name, 0, name.length) + "-" + UUID.randomUUID();
        open.add(id);
        if (open.size() > IDS_MAX) {
            open.removeFirst();
        }
        return id;
    }

    /** True, once, for an id that was promised. */
    synchronized boolean redeem(String memberId) {
        return open.remove(memberId);
    }
}
