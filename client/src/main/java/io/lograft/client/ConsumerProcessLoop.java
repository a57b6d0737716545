package io.lograft.client;

import io.lograft.client.transport.ApplicationThreads;
import io.lograft.client.transport.ClientTracer;
import io.lograft.client.transport.HandlerSendTracker;
import io.lograft.model.FutureErrors;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop of {@code Consumer.process} and {@code processBatches}. Each poll is one call of the handler, so commits and
 * rebalances happen between two calls, and the maximum poll interval applies to a single one. Only the handler's return
 * confirms a poll.
 *
 * <p>The loop does not wait for the sends of each call, which would allow only one call in a round trip. It waits
 * for all of them before a commit instead. Owned by: the consumer's thread, except for {@link #stop}.
 */
final class ConsumerProcessLoop {
    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final long STOP_WAIT_MS = 30_000;

    private final Consumer consumer;
    private final AssignedPartitions assigned;
    private final int recordsMax;
    private final boolean hasLists;
    private final BatchHandler handler;
    /** Returns null if the connection is not traced. */
    private final Function<List<ConsumerRecord>, ClientTracer.ProcessSpan> spans;

    private final Thread thread = Thread.currentThread();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** Concurrent, because a thread that has given up waiting for the handler closes the consumer. */
    private final Queue<Sending> sending = new ConcurrentLinkedQueue<>();

    private volatile List<ConsumerRecord> running = List.of();
    /** The sends of the handler's current call; null between two calls. */
    private HandlerSendTracker runningSends;

    private volatile boolean isStopped;
    private volatile Throwable sendFailure;

    /** A handled poll whose sends may not be written yet, with its first record of each partition. */
    private record Sending(Collection<ConsumerRecord> firsts, HandlerSendTracker sends) {}

    private ConsumerProcessLoop(
            Consumer consumer,
            AssignedPartitions assigned,
            int recordsMax,
            boolean hasLists,
            BatchHandler handler,
            Function<List<ConsumerRecord>, ClientTracer.ProcessSpan> spans) {
        this.consumer = consumer;
        this.assigned = assigned;
        this.recordsMax = recordsMax;
        this.hasLists = hasLists;
        this.handler = handler;
        this.spans = spans;
    }

    static ConsumerProcessLoop ofRecords(Consumer consumer, AssignedPartitions assigned, RecordHandler handler) {
        Objects.requireNonNull(handler, "handler");
        return new ConsumerProcessLoop(
                consumer,
                assigned,
                1,
                false,
                records -> handler.handle(records.getFirst()),
                records -> consumer.telemetry().startProcessSpan(records.getFirst()));
    }

    static ConsumerProcessLoop ofBatches(
            Consumer consumer, AssignedPartitions assigned, int recordsMax, BatchHandler handler) {
        Objects.requireNonNull(handler, "handler");
        if (recordsMax < 1) {
            throw new IllegalArgumentException("maxRecords " + recordsMax + " is not positive");
        }
        return new ConsumerProcessLoop(
                consumer,
                assigned,
                recordsMax,
                true,
                records -> handler.handle(new ArrayList<>(records)),
                consumer.telemetry()::startBatchSpan);
    }

    /** Handles records until it is stopped or fails, and closes the consumer. */
    void run() {
        AutoCloseable closing = consumer.lifecycle()::closeNow;
        try (closing) {
            while (!isEnding()) {
                PolledRecords<ConsumerRecord> polled = PolledRecords.of(consumer.poll(POLL, recordsMax));
                if (!polled.isEmpty() && !isEnding()) {
                    running = List.copyOf(polled);
                    handle(running);
                    running = List.of();
                    polled.confirm();
                }
                while (!sending.isEmpty() && sending.peek().sends().isDone()) {
                    settle(sending.poll());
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

    private void handle(List<ConsumerRecord> records) {
        try (HandlerSendTracker sends = HandlerSendTracker.begin()) {
            runningSends = sends;
            ClientTracer.ProcessSpan span = spans.apply(records);
            if (span == null) {
                handler.handle(records);
            } else {
                span.run(() -> handler.handle(records));
            }
            if (!sends.isSettled()) {
                sending.add(new Sending(firstOfEachPartition(records), sends));
            }
        } catch (Exception e) {
            throw unchecked(e);
        } finally {
            runningSends = null;
        }
    }

    private static Collection<ConsumerRecord> firstOfEachPartition(List<ConsumerRecord> records) {
        Map<TopicPartition, ConsumerRecord> firsts = new HashMap<>();
        records.forEach(record -> firsts.putIfAbsent(record.topicPartition(), record));
        return firsts.values();
    }

    /** Waits for the sends of the handled records, and moves the positions back to those whose sends have failed. */
    void beforeCommit() {
        for (Sending next = sending.poll(); next != null; next = sending.poll()) {
            settle(next);
        }
    }

    /** Before a handler's own commit, waits for all sends so far, and throws if one of them has failed. */
    void beforeHandlersCommit() {
        if (runningSends == null) {
            return;
        }
        beforeCommit();
        if (sendFailure != null) {
            throw unchecked(sendFailure);
        }
        try {
            runningSends.awaitUninterruptibly();
        } catch (ExecutionException failed) {
            throw unchecked(FutureErrors.unwrap(failed));
        }
    }

    private void settle(Sending handled) {
        try {
            handled.sends().awaitUninterruptibly();
        } catch (ExecutionException failed) {
            if (sendFailure == null) {
                sendFailure = FutureErrors.unwrap(failed);
            }
            for (ConsumerRecord first : handled.firsts()) {
                if (assigned.isPast(first)) {
                    assigned.of(first.topicPartition()).seek(first.offset());
                }
            }
        }
    }

    static RuntimeException unchecked(Throwable failure) {
        return failure instanceof RuntimeException known ? known : new CompletionException(failure);
    }

    /** Returns the list whose handler has not returned. The handler of a single record may commit it early. */
    List<ConsumerRecord> runningList() {
        return hasLists ? running : List.of();
    }

    boolean isOnItsThread() {
        return thread == Thread.currentThread();
    }

    /**
     * Ends the loop after the handler's current call. Another thread than the loop's own waits for that, up to 30
     * seconds, unless the handler has called {@code System.exit}.
     */
    void stop(boolean mayWait) {
        isStopped = true;
        consumer.wakeup();
        if (mayWait
                && !isOnItsThread()
                && !ApplicationThreads.await(ended, () -> ApplicationThreads.isExiting(thread), STOP_WAIT_MS)) {
            LOG.warn("the handler has not returned within {} ms, so its records are delivered again", STOP_WAIT_MS);
        }
    }
}
