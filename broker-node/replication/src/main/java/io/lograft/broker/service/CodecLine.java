package io.lograft.broker.service;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.transport.Flushable;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The batches of one client that are checked on its codec loop. They leave in the order in which they came, also while
 * the first one waits for the schema registry.
 */
final class CodecLine {
    /** What a batch knows of the registry's newest changes. */
    enum Schemas {
        PERHAPS_OUTDATED,
        /** This broker has read the registry to its end since the batch arrived. */
        CURRENT,
        UNREADABLE
    }

    /** Finishes one batch. */
    interface Check {
        /** Returns false to wait for the registry, which it may do only with {@link Schemas#PERHAPS_OUTDATED}. */
        boolean tryFinish(Schemas schemas);
    }

    private final EventLoop loop;
    private final Supplier<CompletableFuture<Void>> catchUp;
    private final Flushable answers;

    /** Owned by: the loop. Not empty only while the registry is read. The fronts limit a client's unanswered batches. */
    private final Queue<Check> waiting = new ArrayDeque<>();

    private final AtomicInteger unfinishedCount = new AtomicInteger();

    CodecLine(EventLoop loop, Supplier<CompletableFuture<Void>> catchUp, Flushable answers) {
        this.loop = loop;
        this.catchUp = catchUp;
        this.answers = answers;
    }

    /** If so, a batch may be checked at once without overtaking another. For the thread that adds batches. */
    boolean isEmpty() {
        return unfinishedCount.get() == 0;
    }

    /** False if the loop is overloaded. */
    boolean tryAdd(Check check) {
        unfinishedCount.incrementAndGet();
        boolean isTaken = loop.tryExecute(() -> {
            waiting.add(check);
            if (waiting.size() == 1) {
                advance(0, Schemas.PERHAPS_OUTDATED);
            }
        });
        if (!isTaken) {
            unfinishedCount.decrementAndGet();
        }
        return isTaken;
    }

    /** The outcome of a read holds only for the batches that had arrived when it began. */
    private void advance(int coveredCount, Schemas ofCovered) {
        for (int index = 0; !waiting.isEmpty(); index++) {
            if (!waiting.element().tryFinish(index < coveredCount ? ofCovered : Schemas.PERHAPS_OUTDATED)) {
                int arrivedCount = waiting.size();
                catchUp.get()
                        .whenComplete((done, failure) -> loop.execute(
                                () -> advance(arrivedCount, failure == null ? Schemas.CURRENT : Schemas.UNREADABLE)));
                break;
            }
            waiting.remove();
            unfinishedCount.decrementAndGet();
        }
        answers.flush();
    }
}
