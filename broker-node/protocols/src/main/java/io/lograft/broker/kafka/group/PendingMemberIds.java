package io.lograft.broker.kafka.group;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.UUID;

/**
 * Tracks the group member ids that the broker has issued with MEMBER_ID_REQUIRED, and with which no consumer has joined
 * yet (KIP-394).
 *
 * <p>A consumer gets its id before joining, so that it can leave the group if it closes while its JoinGroup request is
 * waiting. Otherwise the closed consumer would be assigned partitions, and hold them until its session expires.
 * Thread-safe.
 */
final class PendingMemberIds {
    /** Clients rejoin at once. A client whose id was evicted is an unknown member, and requests a new id. */
    private static final int IDS_MAX = 10_000;

    private static final int CLIENT_CODE_POINTS_MAX = 100;

    private final SequencedSet<String> open = new LinkedHashSet<>();

    synchronized String issue(String clientId) {
        int[] name = clientId.codePoints().limit(CLIENT_CODE_POINTS_MAX).toArray();
        String id = new String(name, 0, name.length) + "-" + UUID.randomUUID();
        open.add(id);
        if (open.size() > IDS_MAX) {
            open.removeFirst();
        }
        return id;
    }

    /** Removes the id, and returns whether it was pending. */
    synchronized boolean redeem(String memberId) {
        return open.remove(memberId);
    }
}
