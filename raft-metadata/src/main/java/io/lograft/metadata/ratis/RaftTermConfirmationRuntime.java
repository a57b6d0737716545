package io.lograft.metadata.ratis;

import io.lograft.metadata.ratis.RaftTermConfirmation.Question;
import io.lograft.metadata.ratis.RaftTermConfirmation.Step;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other voters for their terms, so that a barrier passes only while this voter is the controller. A
 * linearizable read of the Raft library (Ratis) is not enough: it asks nobody if its commit index was confirmed before.
 * {@link RaftTermConfirmation} decides, and this class does the I/O. Thread-safe; each question has a virtual thread.
 */
final class RaftTermConfirmationRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(RaftTermConfirmationRuntime.class);
    private static final Executor THREADS =
            task -> Thread.ofVirtual().name("metadata-barrier").start(task);
    /** Keeps a voter that is down from being asked in a busy loop. */
    private static final Executor AFTER_BACKOFF = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, THREADS);

    private final Supplier<RaftServerView> raft;
    private final RaftTermConfirmation<CompletableFuture<Void>> confirmation = new RaftTermConfirmation<>();

    RaftTermConfirmationRuntime(Supplier<RaftServerView> raft) {
        this.raft = raft;
    }

    /**
     * Completes once a majority, asked after this call, has confirmed this voter's term. Fails if this voter does not
     * lead or stops leading, and after the timeout.
     */
    CompletableFuture<Void> confirm(long timeoutMs) {
        CompletableFuture<Void> barrier = new CompletableFuture<>();
        synchronized (this) {
            confirmation.begin(barrier, raft.get().term());
        }
        advance();
        return barrier.orTimeout(timeoutMs, TimeUnit.MILLISECONDS).whenComplete((done, failure) -> abandon(barrier));
    }

    /** Fails the waiting barriers soon if this voter no longer leads. Takes no lock, as Ratis calls it under its own. */
    void leadershipChanged() {
        THREADS.execute(this::advance);
    }

    private synchronized void abandon(CompletableFuture<Void> barrier) {
        confirmation.abandon(barrier);
    }

    private void advance() {
        Step<CompletableFuture<Void>> step;
        synchronized (this) {
            if (confirmation.isIdle()) {
                return;
            }
            // Read under the lock, so that no barrier is judged by the voters of a time before it began.
            step = confirmation.next(raft.get().quorum());
        }
        step.questions().forEach(question -> THREADS.execute(() -> ask(question)));
        step.confirmed().forEach(barrier -> barrier.complete(null));
        step.deposed().forEach(barrier -> barrier.completeExceptionally(notController()));
    }

    private IllegalStateException notController() {
        return new IllegalStateException(
                "broker " + RaftGroupMapper.brokerOf(raft.get().server().getId()) + " is not the controller");
    }

    private void ask(Question question) {
        if (confirms(question)) {
            closed(question, true);
        } else {
            AFTER_BACKOFF.execute(() -> closed(question, false));
        }
    }

    private boolean confirms(Question question) {
        RaftServerView view = raft.get();
        RaftElectionClient client = new RaftElectionClient(view, view.server().getId(), question.term());
        try {
            return client.probe(RaftPeerId.valueOf(question.voter())).getTerm() == question.term();
        } catch (IOException | RuntimeException failed) {
            // The leader's appends use the same connection, and Ratis renews it for them.
            LOG.debug("voter {} did not report its term", question.voter(), failed);
            return false;
        }
    }

    private void closed(Question question, boolean isConfirmed) {
        synchronized (this) {
            confirmation.closed(question, isConfirmed);
        }
        advance();
    }
}
