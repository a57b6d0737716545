package io.lograft.broker.service;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.transport.FlushableMessageStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Queues one client's produced batches for validation on the event loop that decodes them (the codec loop). The batches
 * stay in order, even while the first one waits for the schema registry.
 */
final class ProduceValidationQueue {
    /** How current this broker's schemas are for a batch. */
    enum SchemaFreshness {
        PERHAPS_OUTDATED,
        /** This broker has read the registry to its end since the batch arrived. */
        CURRENT,
        UNREADABLE
    }

    /** Finishes one batch. */
    interface Check {
        /**
         * Returns false to wait for the registry, which it may do only with {@link SchemaFreshness#PERHAPS_OUTDATED}.
         */
        boolean tryFinish(SchemaFreshness schemas);
    }

    private final EventLoop loop;
    private final Supplier<CompletableFuture<Void>> catchUp;
    private final FlushableMessageStream responses;

    /**
     * Non-empty only while the registry is being read. The fronts bound it by limiting a client's batches in flight.
     * Owned by: the loop.
     */
    private final Queue<Check> waiting = new ArrayDeque<>();

    private final AtomicInteger unfinishedCount = new AtomicInteger();

    ProduceValidationQueue(
            EventLoop loop, Supplier<CompletableFuture<Void>> catchUp, FlushableMessageStream responses) {
        this.loop = loop;
        this.catchUp = catchUp;
        this.responses = responses;
    }

    /**
     * Returns true if no batch is queued, so that the next may be validated at once without reordering. Called by the
     * thread that adds batches.
     */
    boolean isEmpty() {
        return unfinishedCount.get() == 0;
    }

    /** Queues a batch's validation. Returns false if the loop is overloaded. */
    boolean tryAdd(Check check) {
        unfinishedCount.incrementAndGet();
        boolean isTaken = loop.tryExecute(() -> {
            waiting.add(check);
            if (waiting.size() == 1) {
                advance(0, SchemaFreshness.PERHAPS_OUTDATED);
            }
        });
        if (!isTaken) {
            unfinishedCount.decrementAndGet();
        }
        return isTaken;
    }

    /**
     * Validates queued batches until one must wait. The outcome of a registry read applies only to batches that arrived
     * before it began.
     */
    private void advance(int coveredCount, SchemaFreshness ofCovered) {
        for (int index = 0; !waiting.isEmpty(); index++) {
            if (!waiting.element().tryFinish(index < coveredCount ? ofCovered : SchemaFreshness.PERHAPS_OUTDATED)) {
                int arrivedCount = waiting.size();
                catchUp.get()
                        .whenComplete((done, failure) -> loop.execute(() -> advance(
                                arrivedCount, failure == null ? SchemaFreshness.CURRENT : SchemaFreshness.UNREADABLE)));
                break;
            }
            waiting.remove();
            unfinishedCount.decrementAndGet();
        }
        responses.flush();
    }
}
