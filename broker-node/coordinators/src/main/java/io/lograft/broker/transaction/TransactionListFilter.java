package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionalIdOverview;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Selects the transactional ids that a listing returns.
 *
 * @param isOpenOnly only ids whose transaction is open or has pending markers
 * @param producerIds only ids with one of these producer ids; empty for any
 */
public record TransactionListFilter(
        boolean isOpenOnly, Set<Long> producerIds, Predicate<TransactionalIdOverview> filter) {
    /** Each slice looks up all producer ids, so with more of them a scan is gentler. */
    private static final int LOOKED_UP_MAX = 10_000;

    /**
     * The transactional ids that one coordinator shard has found in one step of a listing, sorted by id.
     *
     * @param stoppedAt the last id that was examined; empty if there are no more
     */
    public record Slice(List<TransactionalIdOverview> found, Optional<String> stoppedAt) {}

    /** Returns true if no index narrows the search, so that all transactional ids must be scanned. */
    public boolean isScan() {
        return !isOpenOnly && !isByProducerId();
    }

    boolean isByProducerId() {
        return !producerIds.isEmpty() && producerIds.size() <= LOOKED_UP_MAX;
    }

    boolean matches(TransactionalIdOverview id) {
        return (!isOpenOnly || id.startedAtMs() >= 0)
                && (producerIds.isEmpty() || producerIds.contains(id.producer().producerId()))
                && filter.test(id);
    }
}
