package io.lograft.broker.log.damage;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.ProducerStates;

/**
 * A damaged range that was unreadable when the log's producer states and aborted transactions were computed. These lack
 * its sequences and markers until the range is filled and the log is replayed. Most damage causes no gap, because a later
 * producer snapshot already covers it.
 *
 * @param doubtfulFrom the first offset of the oldest transaction that was open at the range, or else the range's start.
 *     The outcome of these transactions is unknown, because their markers may be in the range
 * @param holdsWrites whether idempotent and transactional producers still wait for the repair, because their retries
 *     could not be recognized
 */
public record ProducerStateGap(DamagedRange range, long doubtfulFrom, boolean holdsWrites) {
    /** Stands for gaps whose record is lost. Any snapshot may then lack batches, so the whole log is replayed. */
    public static final ProducerStateGap UNKNOWN = new ProducerStateGap(new DamagedRange(0, Long.MAX_VALUE), 0, true);

    /**
     * Takes producer states past a damaged range, and returns its gap. Their open transactions no longer count as open. Otherwise
     * a leader would abort them as orphans, and that marker could end a newer transaction that began in the range.
     */
    public static ProducerStateGap pass(ProducerStates producers, DamagedRange range) {
        long doubtfulFrom = producers.openTransactions().stream()
                .mapToLong(PartitionProducerStatus::openOffset)
                .reduce(range.startOffset(), Math::min);
        producers.forgetOpenTransactions();
        return new ProducerStateGap(range, doubtfulFrom, true);
    }

    ProducerStateGap withWritesResumed() {
        return new ProducerStateGap(range, doubtfulFrom, false);
    }
}
