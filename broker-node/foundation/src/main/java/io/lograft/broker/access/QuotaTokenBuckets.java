package io.lograft.broker.access;

import io.lograft.access.Quota;
import io.lograft.broker.concurrent.Pacer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The token buckets that track clients' usage against their quotas. Work is never rejected: it is charged afterwards,
 * and later work waits until the debt is paid. Thread-safe.
 */
final class QuotaTokenBuckets {
    /** How much unused quota a bucket can accumulate. */
    private static final long BURST_MS = 1_000;

    private static final int BUCKETS_MAX = 100_000;

    /**
     * Clients share a bucket unless their quota tells them apart. A changed quota has new buckets, free of old debt.
     */
    record Key(Quota quota, String user, String clientId) {
        static Key of(Quota quota, String user, String clientId) {
            return new Key(
                    quota,
                    quota.owner().user().isEmpty() ? "" : user,
                    quota.owner().clientId().isEmpty() ? "" : AuditLogger.shortened(clientId));
        }
    }

    private final Map<Key, Pacer> buckets = new ConcurrentHashMap<>();

    void charge(Key key, double amount, long nowMs) {
        if (buckets.size() >= BUCKETS_MAX) {
            // Only made-up client ids get here; the broker's memory counts more than their debts.
            buckets.keySet().removeIf(each -> !each.clientId().isEmpty());
        }
        // Within the map's lock, a bucket cannot be removed as full before it is charged.
        buckets.compute(key, (same, before) -> {
            Pacer bucket = before == null ? new Pacer(key.quota().value(), BURST_MS) : before;
            bucket.add(amount, nowMs);
            return bucket;
        });
    }

    long delayMs(Key key, long nowMs) {
        Pacer bucket = buckets.get(key);
        return bucket == null ? 0 : bucket.waitMs(nowMs);
    }

    void removeFull(long nowMs) {
        for (Key key : buckets.keySet()) {
            buckets.computeIfPresent(key, (same, bucket) -> bucket.isRested(nowMs) ? null : bucket);
        }
    }
}
