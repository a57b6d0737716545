package io.lograft.client.queue;

import io.lograft.client.transport.ApplicationThreads;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.HandlerSendTracker;
import io.lograft.client.transport.queue.QueueWorkerRuntime;
import io.lograft.model.FutureErrors;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The SDK threads that run the application's handler for {@link QueueConsumer#process}. Each takes a record from the
 * queue, calls the handler, and reports the outcome to the broker.
 */
final class QueueConsumerHandlerThreads {
    private static final Logger LOG = LoggerFactory.getLogger(QueueConsumerHandlerThreads.class);
    private static final long WARN_EVERY_MS = 10_000;

    interface Deliveries {
        List<Delivery> take() throws InterruptedException;
    }

    private final String queue;
    private final QueueWorkerRuntime runtime;
    private final Deliveries deliveries;
    private final QueueHandler handler;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final AtomicInteger runningCount = new AtomicInteger();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> stopAsked = new CompletableFuture<>();
    private final Warnings failures = new Warnings();
    private final Warnings losses = new Warnings();

    /** Warnings of one kind. An outage affects every record, so most of them are logged only for debugging. */
    private static final class Warnings {
        private volatile long nextMs = Long.MIN_VALUE;

        void log(String format, Object... arguments) {
            long nowMs = ClientLoop.nowMs();
            if (nowMs >= nextMs) {
                nextMs = nowMs + WARN_EVERY_MS;
                LOG.warn(format, arguments);
            } else {
                LOG.debug(format, arguments);
            }
        }
    }

    QueueConsumerHandlerThreads(String queue, QueueWorkerRuntime runtime, Deliveries deliveries, QueueHandler handler) {
        this.queue = queue;
        this.runtime = runtime;
        this.deliveries = deliveries;
        this.handler = handler;
    }

    /** Wraps an asynchronous handler in one that waits for its stage. */
    static QueueHandler awaiting(AsyncQueueHandler handler) {
        return delivery -> {
            try {
                Objects.requireNonNull(handler.handle(delivery), "the handler returned no stage")
                        .toCompletableFuture()
                        .get();
            } catch (ExecutionException failed) {
                throw causeOf(failed);
            }
        };
    }

    /** Wraps a handler in one that waits until the records that it has produced are acknowledged. */
    static QueueHandler awaitingSends(QueueHandler handler) {
        return delivery -> {
            try (HandlerSendTracker sends = HandlerSendTracker.begin()) {
                handler.handle(delivery);
                sends.await();
            } catch (ExecutionException failed) {
                throw causeOf(failed);
            }
        };
    }

    private static Exception causeOf(ExecutionException failed) {
        return FutureErrors.unwrap(failed) instanceof Exception cause ? cause : failed;
    }

    void start(int count) {
        runningCount.set(count);
        Thread.Builder builder = Thread.ofPlatform().daemon().name("lograft-queue-" + queue + "-", 0);
        for (int number = 0; number < count; number++) {
            threads.add(builder.unstarted(this::run));
        }
        threads.forEach(Thread::start);
    }

    private void run() {
        try {
            List<Delivery> taken;
            do {
                taken = take();
                taken.forEach(this::handle);
            } while (!taken.isEmpty() || !runtime.isStopping());
        } catch (RuntimeException | Error e) {
            failure.compareAndSet(null, e);
            requestStop();
        } finally {
            if (runningCount.decrementAndGet() == 0) {
                ended.complete(null);
            }
        }
    }

    private List<Delivery> take() {
        try {
            return deliveries.take();
        } catch (InterruptedException late) {
            // It was meant for a handler that has ended since, or comes from a close, which has stopped the runtime.
            return List.of();
        }
    }

    private void handle(Delivery delivery) {
        try {
            handler.handle(delivery);
            delivery.ack();
        } catch (Exception e) {
            delivery.retry(e.toString());
            failures.log("the handler of queue {} failed on {}", queue, delivery, e);
        }
        delivery.settled().whenComplete((settled, lost) -> {
            if (lost != null) {
                losses.log(
                        "queue {} delivers {} again: {}",
                        queue,
                        delivery,
                        FutureErrors.unwrap(lost).getMessage());
            }
        });
        // An interrupt that a handler leaves behind is not meant for the next record.
        Thread.interrupted();
    }

    boolean hasCurrentThread() {
        return threads.contains(Thread.currentThread());
    }

    void requestStop() {
        runtime.stop();
        stopAsked.complete(null);
    }

    CompletableFuture<Void> stopAsked() {
        return stopAsked;
    }

    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Waits for the running handlers, except for those that have called {@code System.exit}. */
    void await(long waitMs) {
        ApplicationThreads.await(ended, () -> threads.stream().allMatch(QueueConsumerHandlerThreads::isOver), waitMs);
    }

    private static boolean isOver(Thread thread) {
        return !thread.isAlive() || ApplicationThreads.isExiting(thread);
    }

    void interrupt() {
        threads.forEach(Thread::interrupt);
    }

    /** Throws what ended a thread: a failure of the worker, or an Error in a handler. */
    void throwIfFailed() {
        if (failure.get() instanceof RuntimeException e) {
            throw e;
        }
        if (failure.get() instanceof Error e) {
            throw e;
        }
    }
}
