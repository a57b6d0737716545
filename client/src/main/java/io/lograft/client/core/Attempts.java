package io.lograft.client.core;

import io.lograft.model.Backoff;
import io.lograft.model.Failure;

/**
 * The driver of one call. It makes attempts along a {@link Route}, with growing pauses, until one succeeds, the {@link
 * RetryRule} allows no other, or the time is over. Owned by: client loop.
 */
public final class Attempts<R> {
    private final Route<R> route;
    private final RetryRule rule;
    private final long deadlineMs;
    private final Port<R> port;
    private int count;
    private boolean mayBeDone;
    private long attemptStartMs;

    /** How long the failed attempts took, without the pauses. */
    private long waitedMs;

    /** The time, and the receiver of the call's outcome. */
    public interface Port<R> {
        long nowMs();

        void schedule(Runnable task, long delayMs);

        /** Is called once, with an answer or a failure. */
        void ended(R answer, Failure failure, boolean wasRepeated, boolean mayBeDone);
    }

    public Attempts(Route<R> route, RetryRule rule, long timeoutMs, Port<R> port) {
        this.route = route;
        this.rule = rule;
        this.deadlineMs = port.nowMs() + timeoutMs;
        this.port = port;
    }

    /** Makes an attempt now. */
    public void next() {
        count++;
        attemptStartMs = port.nowMs();
        route.attempt(this);
    }

    /** How many attempts have begun. */
    public int count() {
        return count;
    }

    /** The last attempt may have taken effect, although it has failed. */
    public void doubt() {
        mayBeDone = true;
    }

    public boolean mayBeDone() {
        return mayBeDone;
    }

    public RetryRule rule() {
        return rule;
    }

    /** The rest of the call's time, at least a millisecond. */
    public long leftMs() {
        return Math.max(1, deadlineMs - port.nowMs());
    }

    /**
     * The time for a request that is sent now. The first attempts are short, to get past brokers that hang. Later ones
     * get half of what was waited in vain, so that a cluster which is only slow can answer.
     */
    public long timeoutMs() {
        return Math.min(Math.max(rule.firstAttemptMs(), waitedMs / 2), leftMs());
    }

    public void succeed(R answer) {
        port.ended(answer, null, count > 1, mayBeDone);
    }

    /** Makes another attempt after the usual pause, or ends the call with this failure. */
    public void fail(Failure failure) {
        fail(failure, Backoff.REQUESTS.delayMs(count));
    }

    /** The same with a pause of the route's choice. */
    public void fail(Failure failure, long pauseMs) {
        waitedMs += port.nowMs() - attemptStartMs;
        if (rule.repeatsAfter(failure) && port.nowMs() + pauseMs < deadlineMs) {
            port.schedule(this::next, pauseMs);
        } else {
            giveUp(failure);
        }
    }

    /** Ends the call with this failure, whatever the rule says. */
    public void giveUp(Failure failure) {
        port.ended(null, failure, count > 1, mayBeDone);
    }
}
