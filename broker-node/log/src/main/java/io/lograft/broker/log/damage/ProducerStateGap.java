package io.lograft.broker.log.damage;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.ProducerStates;
import java.util.List;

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
    /** Creates the gap for a range that follows these producer states. */
    public static ProducerStateGap after(ProducerStates producers, DamagedRange range) {
        List<PartitionProducerStatus> open = producers.openTransactions();
        return new ProducerStateGap(
                range,
                open.isEmpty()
                        ? range.startOffset()
                        : Math.min(range.startOffset(), open.getFirst().openOffset()),
                true);
    }

    ProducerStateGap withWritesResumed() {
        return new ProducerStateGap(range, doubtfulFrom, false);
    }
}
