package io.lograft.broker.service.read;

import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.model.Failure;
import io.lograft.model.Problem;

/**
 * Tells a replica's {@link UnservedRequestTracker} how the reads of one {@link PartitionFetchCursor} fare. A wait for new
 * records does not count. Owned by: the cursor's loop, except for {@link #preparationFailed}.
 */
final class FetchOutcomeReporter {
    private final UnservedRequestTracker tracker;

    /** Null unless the cursor waits for the cluster. */
    private UnservedRequestTracker.Request waiting;

    FetchOutcomeReporter(UnservedRequestTracker tracker) {
        this.tracker = tracker;
    }

    /** Each new request of a reader validates its offset, so a success there must not end the failures of reading. */
    static Flow validation(long offset) {
        return new Flow(Problem.READS_FAILING, "fetches", offset);
    }

    static Flow reading(long offset) {
        return new Flow(Problem.READS_FAILING, "reads", offset);
    }

    private static Flow loss(long offset) {
        return new Flow(Problem.REMOTE_OBJECT_LOST, "reads", offset);
    }

    void beginWait(Flow flow) {
        endWait();
        waiting = tracker.begin(flow);
    }

    void endWait() {
        if (waiting != null) {
            waiting.dropped();
            waiting = null;
        }
    }

    /** Records that the reader has left. If it was waiting, it has waited in vain. */
    void closed() {
        if (waiting != null) {
            waiting.abandoned();
            waiting = null;
        }
    }

    void validated(long offset) {
        if (tracker.hasFailures()) {
            tracker.served(validation(offset));
        }
    }

    void read(long offset) {
        if (tracker.hasFailures()) {
            tracker.served(reading(offset));
            tracker.served(loss(offset));
        }
    }

    void refused(Flow flow, Failure failure) {
        tracker.refused(flow, failure);
    }

    void diskIsSilent(long offset) {
        tracker.failed(reading(offset), "the disk does not answer");
    }

    /** Records a failed download, also if its reader has left meanwhile. Any thread. */
    void preparationFailed(long offset, Throwable cause, boolean isLoss) {
        if (isLoss) {
            // The loss explains the readers' waits.
            tracker.served(reading(offset));
        }
        tracker.failed(isLoss ? loss(offset) : reading(offset), String.valueOf(cause.getMessage()));
    }
}
