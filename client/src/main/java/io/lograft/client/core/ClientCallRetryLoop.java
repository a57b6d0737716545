package io.lograft.client.core;

import io.lograft.model.Backoff;
import io.lograft.model.Failure;

/**
 * The retry loop of one SDK call. A {@link ClientCallRouter} sends each attempt. The loop retries with growing backoff,
 * until an attempt succeeds, the {@link ClientRetryPolicy} forbids a retry, or the deadline passes. Owned by: client
 * loop.
 */
public final class ClientCallRetryLoop<R> {
    private final ClientCallRouter<R> router;
    private final ClientRetryPolicy rule;
    private final long deadlineMs;
    private final Port<R> port;
    private int count;
    private boolean mayBeDone;
    private long attemptStartMs;

    /** The total duration of the failed attempts, excluding backoff. */
    private long waitedMs;

    /** Provides the clock and the timer, and receives the call's result. */
    public interface Port<R> {
        long nowMs();

        void schedule(Runnable task, long delayMs);

        /** Called once, with a response or a failure. */
        void ended(R response, Failure failure, boolean wasRepeated, boolean mayBeDone);
    }

    public ClientCallRetryLoop(ClientCallRouter<R> router, ClientRetryPolicy rule, long timeoutMs, Port<R> port) {
        this.router = router;
        this.rule = rule;
        this.deadlineMs = port.nowMs() + timeoutMs;
        this.port = port;
    }

    /** Makes an attempt now. */
    public void next() {
        count++;
        attemptStartMs = port.nowMs();
        router.attempt(this);
    }

    /** How many attempts have begun. */
    public int count() {
        return count;
    }

    /** Records that the last attempt may have taken effect, although it failed. */
    public void markOutcomeUnknown() {
        mayBeDone = true;
    }

    public boolean mayBeDone() {
        return mayBeDone;
    }

    public ClientRetryPolicy rule() {
        return rule;
    }

    /** The rest of the call's time, at least a millisecond. */
    public long leftMs() {
        return Math.max(1, deadlineMs - port.nowMs());
    }

    /**
     * Returns the timeout for a request that is sent now. Early attempts are short, to skip brokers that hang. Later
     * ones get half the total time of the failed attempts, so that a slow cluster can respond.
     */
    public long timeoutMs() {
        return Math.min(Math.max(rule.firstAttemptMs(), waitedMs / 2), leftMs());
    }

    public void succeed(R response) {
        port.ended(response, null, count > 1, mayBeDone);
    }

    /** Retries after the default backoff, or ends the call with this failure. */
    public void fail(Failure failure) {
        fail(failure, Backoff.REQUESTS.delayMs(count));
    }

    /** Retries after the given backoff, or ends the call with this failure. */
    public void fail(Failure failure, long backoffMs) {
        waitedMs += port.nowMs() - attemptStartMs;
        if (rule.repeatsAfter(failure) && port.nowMs() + backoffMs < deadlineMs) {
            port.schedule(this::next, backoffMs);
        } else {
            giveUp(failure);
        }
    }

    /** Ends the call with this failure, whatever the rule says. */
    public void giveUp(Failure failure) {
        port.ended(null, failure, count > 1, mayBeDone);
    }
}
