package io.lograft.client.core.produce;

import io.lograft.model.ErrorCode;

/**
 * The rules of a named producer, which deduplicates across restarts under a name that the application chose. Its
 * batches carry their own identity and sequences. Each names the last sequence before it, and the leader refuses it if
 * that one is missing.
 *
 * <p>Full batches are pipelined while the leader accepts them as new; otherwise one is in flight at a time. The leader
 * refuses a batch that is partly in its log, is too large, or has an invalid record. That batch is halved until each
 * part is new, a duplicate, or a single record. If a batch fails for another reason, the application may resend it, so
 * the sender stops (see {@link NamedProducerFailureTracker}). Owned by: client loop.
 */
final class NamedSendPolicy implements SendPolicy {
    /** The last sequence that is known to be in the log. */
    private long lastWritten;

    /** The last sequence of the latest batch that has failed alone. */
    private long lastSkipped = ProducedRecordCallback.NO_SEQUENCE;

    /** True if the last batch was new, and no resent batch is still pending. */
    private boolean isPipelining;

    @Override
    public boolean isPipelining() {
        return isPipelining;
    }

    @Override
    public void assignSequences(ProducerBatch batch) {
        // The batch was closed before its predecessor failed, so it names a sequence that the leader will never have.
        if (batch.previousSequence == lastSkipped && lastWritten < batch.firstSequence()) {
            batch.previousSequence = lastWritten;
        }
    }

    @Override
    public void acknowledged(ProducerBatch batch, ProducerBatchAck ack, int remainingCount) {
        // The acknowledgement of an earlier batch can arrive late, from a former leader.
        lastWritten = Math.max(lastWritten, batch.lastSequence());
        isPipelining = !ack.isDuplicate() && (isPipelining || remainingCount == 0);
    }

    @Override
    public void resending() {
        isPipelining = false;
    }

    /** Even an uncertain batch is split, because the leader recognizes any written sequence as a duplicate. */
    @Override
    public boolean isFixedBySplitting(ProducerBatch batch, ErrorCode code, int blamedCount) {
        return !NamedProducerFailureTracker.blocksLaterRecords(code);
    }

    /** Returns true if the partition has expired this producer after it acknowledged the previous batch. */
    @Override
    public boolean isFixedByRestart(ProducerBatch batch, ErrorCode code, boolean isOldest) {
        return code == ErrorCode.UNKNOWN_PRODUCER
                && batch.previousSequence != 0
                && batch.previousSequence == lastWritten;
    }

    @Override
    public void restartSequences(ProducerBatch batch) {
        batch.previousSequence = 0;
    }

    @Override
    public boolean failsAlone(ProducerBatch batch, ErrorCode code) {
        return !NamedProducerFailureTracker.blocksLaterRecords(code, batch.hasExplicitTimestamp());
    }

    @Override
    public void failedAlone(ProducerBatch batch, boolean isNewest) {
        lastSkipped = batch.lastSequence();
    }

    @Override
    public AfterFailure afterFailure() {
        return AfterFailure.STOP;
    }
}
