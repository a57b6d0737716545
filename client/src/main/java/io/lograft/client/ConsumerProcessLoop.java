package io.lograft.client;

import io.lograft.client.transport.ClientTracer;
import io.lograft.client.transport.HandlerSendTracker;
import io.lograft.model.FutureErrors;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop of {@code Consumer.process}. It polls one record at a time, so commits and rebalances happen between two
 * records, and the maximum poll interval applies to a single one.
 *
 * <p>The loop does not wait for the sends of each record, which would allow only one record in a round trip. It waits
 * for all of them before a commit instead. Owned by: the consumer's thread, except for {@link #stop}.
 */
final class ConsumerProcessLoop {
    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final long STOP_WAIT_MS = 30_000;

    private final Consumer consumer;
    private final AssignedPartitions assigned;
    private final RecordHandler handler;
    private final Thread thread = Thread.currentThread();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** Concurrent, because a thread that has given up waiting for the handler closes the consumer. */
    private final Queue<Sending> sending = new ConcurrentLinkedQueue<>();

    private volatile boolean isStopped;
    private volatile Throwable sendFailure;

    /** A handled record whose sends may not be written yet. */
    private record Sending(ConsumerRecord record, HandlerSendTracker sends) {}

    ConsumerProcessLoop(Consumer consumer, AssignedPartitions assigned, RecordHandler handler) {
        this.consumer = consumer;
        this.assigned = assigned;
        this.handler = handler;
    }

    /** Handles records until it is stopped or fails, and closes the consumer. */
    void run() {
        AutoCloseable closing = consumer::closeNow;
        try (closing) {
            while (!isEnding()) {
                List<ConsumerRecord> polled = consumer.poll(POLL, 1);
                if (!isEnding()) {
                    polled.forEach(this::handle); // Closing leaves a record uncommitted unless this has returned.
                }
            }
        } catch (Exception e) {
            if (!(e instanceof CompletionException && e.getCause() instanceof InterruptedException)) {
                throw unchecked(e);
            }
            thread.interrupt();
        } finally {
            ended.complete(null);
        }
        if (sendFailure != null) {
            throw unchecked(sendFailure);
        }
    }

    private boolean isEnding() {
        return isStopped || sendFailure != null || thread.isInterrupted();
    }

    private void handle(ConsumerRecord record) {
        try (HandlerSendTracker sends = HandlerSendTracker.begin()) {
            ClientTracer.ProcessSpan span = consumer.startProcessSpan(record);
            if (span == null) {
                handler.handle(record);
            } else {
                span.run(() -> handler.handle(record));
            }
            if (!sends.isSettled()) {
                sending.add(new Sending(record, sends));
            }
        } catch (Exception e) {
            throw unchecked(e);
        }
        while (!sending.isEmpty() && sending.peek().sends().isDone()) {
            settle(sending.poll());
        }
    }

    /** Waits for the sends of the handled records, and moves the positions back to those whose sends have failed. */
    void beforeCommit() {
        for (Sending next = sending.poll(); next != null; next = sending.poll()) {
            settle(next);
        }
    }

    private void settle(Sending handled) {
        try {
            handled.sends().awaitUninterruptibly();
        } catch (ExecutionException failed) {
            if (sendFailure == null) {
                sendFailure = FutureErrors.unwrap(failed);
            }
            ConsumerRecord record = handled.record();
            if (assigned.isPast(record)) {
                assigned.of(record.topicPartition()).seek(record.offset());
            }
        }
    }

    private static RuntimeException unchecked(Throwable failure) {
        return failure instanceof RuntimeException known ? known : new CompletionException(failure);
    }

    boolean isOnItsThread() {
        return thread == Thread.currentThread();
    }

    /** Ends the loop after the current record. Another thread than the loop's own waits for that, up to 30 seconds. */
    void stop(boolean mayWait) {
        isStopped = true;
        consumer.wakeup();
        if (mayWait && !isOnItsThread()) {
            ended.copy()
                    .completeOnTimeout(null, STOP_WAIT_MS, TimeUnit.MILLISECONDS)
                    .join();
            if (!ended.isDone()) {
                LOG.warn("the handler has not returned within {} ms, so its record is delivered again", STOP_WAIT_MS);
            }
        }
    }
}
