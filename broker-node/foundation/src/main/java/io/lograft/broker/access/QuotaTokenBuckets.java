package io.lograft.broker.access;

import io.lograft.access.Quota;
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

    private final Map<Key, Double> paidAtMs = new ConcurrentHashMap<>();

    void charge(Key key, double amount, long nowMs) {
        if (paidAtMs.size() >= BUCKETS_MAX) {
            // Only made-up client ids get here; the broker's memory counts more than their debts.
            paidAtMs.keySet().removeIf(each -> !each.clientId().isEmpty());
        }
        double costMs = 1_000 * amount / key.quota().value();
        double fullSinceMs = (double) (nowMs - BURST_MS);
        paidAtMs.compute(
                key, (same, before) -> (before == null ? fullSinceMs : Math.max(before, fullSinceMs)) + costMs);
    }

    long delayMs(Key key, long nowMs) {
        Double paidMs = paidAtMs.get(key);
        return paidMs == null ? 0 : Math.max(0, (long) (paidMs - nowMs));
    }

    void removeFull(long nowMs) {
        paidAtMs.values().removeIf(paidMs -> paidMs < nowMs - BURST_MS);
    }
}
