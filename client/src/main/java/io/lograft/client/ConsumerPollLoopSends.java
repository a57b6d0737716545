package io.lograft.client;

import io.lograft.client.transport.ApplicationThreads;
import io.lograft.client.transport.HandlerSendTracker;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.FutureErrors;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * Makes the commits of an application's own poll loop wait for the records that the polling thread has sent. The SDK
 * cannot know to which polled records a send belongs. So after a failure that the application has not handled, the
 * consumer commits nothing more. Owned by: the consumer's thread, except for {@link #end}.
 */
final class ConsumerPollLoopSends {
    private static final long LEAVING_WAIT_MS = 5_000;
    /** Limits the wait for the stages of a failed send, because the polling thread may be the one that has to run them. */
    private static final long STAGES_WAIT_MS = 5_000;

    private static final String CONSEQUENCE =
            "this consumer commits nothing more, and the group's next reader continues at the last commit";

    private final Session session;
    private final HandlerSendTracker sends = HandlerSendTracker.create(STAGES_WAIT_MS);

    /** Why nothing may be committed any more; null while commits are allowed. */
    private Failure failure;
    /** The failure of the send; null if there is none. */
    private Throwable cause;

    private boolean isThrown;

    ConsumerPollLoopSends(Session session) {
        this.session = session;
    }

    /** Counts the sends of the calling thread from now on, and no longer those of a thread that has polled before. */
    void followThisThread() {
        sends.followThisThread();
    }

    /** Waits for the sends so far, and returns true if a commit may follow. The network thread cannot wait. */
    boolean await() {
        if (failure != null || session.isInLoop()) {
            return failure == null && sends.isSettled();
        }
        try {
            sends.awaitUninterruptibly();
            return true;
        } catch (ExecutionException failed) {
            cause = FutureErrors.unwrap(failed);
            failure = new Failure(
                    cause instanceof LograftException known ? known.code() : ErrorCode.INTERNAL,
                    "a send of the polling thread has failed, so " + CONSEQUENCE + ": " + cause.getMessage());
            return false;
        }
    }

    /** Works like {@link #await}, and throws if no commit may follow. */
    void awaitOrThrow() {
        if (!await()) {
            throwIfFailed();
            throw new IllegalStateException("a callback cannot commit before the polling thread's sends have ended");
        }
    }

    /** Throws if an earlier wait has found a failed send. */
    void throwIfFailed() {
        if (failure != null) {
            isThrown = true;
            throw new LograftException(failure, cause);
        }
    }

    /** Limits the wait of the last commit, because the closing thread may be the one that has to end the sends. */
    void beforeClosing() {
        long waitMs = session.isInLoop() ? 0 : LEAVING_WAIT_MS;
        if (failure == null && !ApplicationThreads.await(sends.ended(), () -> false, waitMs)) {
            failure = new Failure(
                    ErrorCode.REQUEST_TIMED_OUT, "the sends of the polling thread have not ended, so " + CONSEQUENCE);
        }
    }

    /** Returns why nothing is committed any more, unless a call has thrown that. */
    Optional<Failure> unreportedFailure() {
        return isThrown ? Optional.empty() : Optional.ofNullable(failure);
    }

    /** Counts no more sends. */
    void end() {
        sends.close();
    }
}
