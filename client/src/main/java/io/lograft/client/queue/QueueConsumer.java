package io.lograft.client.queue;

import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.client.ReadMemory;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.ClientTracer;
import io.lograft.client.transport.Session;
import io.lograft.client.transport.queue.ClientQueueWorkerSettings;
import io.lograft.client.transport.queue.LeasedRecord;
import io.lograft.client.transport.queue.QueueWorkerRuntime;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DescribeQueueResponse;
import io.lograft.record.BatchHeader;
import io.lograft.record.DecodedRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker of a queue, like Kafka's share consumer. Any number of workers share the queue's records, regardless of the
 * partition count.
 *
 * <pre>{@code
 * try (QueueConsumer worker = cluster.queue("billing").subscribe("orders")) {
 *     worker.process(16, delivery -> bill(delivery.record().valueText()));
 * }
 * }</pre>
 *
 * <p>Thread-safe. If the queue has key order, a key's next record is delivered only after the previous one is
 * acknowledged. A non-retriable error, such as a missing permission, stops the worker and is thrown as
 * {@link LograftException}.
 */
public final class QueueConsumer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueueConsumer.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
    private static final long WAIT_MS_MAX = Integer.MAX_VALUE;

    private final Session session;
    private final Queues queues;
    private final Records records;
    private final String queue;
    private final QueueOptions options;
    private final String member = UUID.randomUUID().toString();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile Consumer<String> warningListener = LOG::warn;

    // Written under this object's lock.
    private volatile QueueWorkerRuntime runtime;
    private volatile boolean isClosing;
    private QueueConsumerHandlerThreads handlers;
    private boolean isRenewing;

    /** Creates the application's {@code ConsumerRecord} from a decoded record. */
    public interface Records {
        ConsumerRecord of(TopicPartition partition, DecodedRecord record, BatchHeader batch);
    }

    /** Creates a queue consumer, for the SDK's internal use. Applications call {@code Lograft.queue} instead. */
    public QueueConsumer(Session session, Queues queues, Records records, String queue, QueueOptions options) {
        this.session = session;
        this.queues = queues;
        this.records = records;
        this.queue = Objects.requireNonNull(queue, "queue");
        this.options = options;
    }

    /**
     * Joins the queue; call it at most once. A missing queue is created with the defaults of {@link NewQueue}. Without
     * topics, the worker reads the queue's current topics, and the call is optional.
     */
    public QueueConsumer subscribe(String... topics) {
        return subscribe(List.of(topics));
    }

    /** Joins the queue for these topics. See {@link #subscribe(String...)}. */
    public synchronized QueueConsumer subscribe(Collection<String> topics) {
        if (runtime != null || isClosing) {
            throw new IllegalStateException("the worker has subscribed already, or is closed");
        }
        DescribeQueueResponse found = queues.forWorker(queue, List.copyOf(topics));
        ReadMemory memory = options.memory;
        ClientQueueWorkerSettings settings = new ClientQueueWorkerSettings(
                queue,
                member,
                options.clientId,
                List.copyOf(topics.isEmpty() ? found.getTopicsList() : topics),
                found.getMetadataIndex(),
                options.recordsMax,
                options.hasReceipts,
                new ClientQueueWorkerSettings.Memory(memory::tryTake, memory::release, memory::bytesMax));
        QueueWorkerRuntime started = new QueueWorkerRuntime(
                session, settings, QueueAdminCalls::exception, warning -> warningListener.accept(warning));
        if (isRenewing) {
            started.enableAutoRenew();
        }
        started.start(queues.timeoutMs());
        runtime = started;
        return this;
    }

    /**
     * Sends warnings to this listener instead of the log. They explain why no records arrive, for example because a
     * partition has no leader. The listener runs on the client's network thread, so it must not block.
     */
    public void onWarning(Consumer<String> listener) {
        warningListener = Objects.requireNonNull(listener, "listener");
    }

    /**
     * Returns the current reasons why some records do not arrive. Check them before you conclude from an empty
     * {@link #receive} that the queue is empty.
     */
    public List<String> currentWarnings() {
        return subscribed().currentWarnings();
    }

    /** Returns the worker's id, as shown in the queue's description. */
    public String memberId() {
        return member;
    }

    /** Like {@link #receive(Duration, int)}, up to the number in the worker's options. */
    public List<Delivery> receive(Duration timeout) {
        return receive(timeout, options.recordsMax);
    }

    /**
     * Waits for records, and leases them for the queue's {@code share.record.lock.duration.ms}. A pending request to a
     * leader may extend the timeout by up to a second. Returns an empty list after the timeout, once the worker is
     * closed, or if the thread is interrupted; the interrupt flag stays set.
     */
    public List<Delivery> receive(Duration timeout, int recordsMax) {
        if (recordsMax < 1) {
            throw new IllegalArgumentException("recordsMax " + recordsMax + " is not positive");
        }
        try {
            return take(recordsMax, Math.clamp(TimeUnit.MILLISECONDS.convert(timeout), 0, WAIT_MS_MAX));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private List<Delivery> take(int recordsMax, long waitMs) throws InterruptedException {
        QueueWorkerRuntime running = subscribed();
        List<LeasedRecord> taken = running.take(recordsMax, waitMs);
        List<Delivery> deliveries = new ArrayList<>(taken.size());
        for (LeasedRecord one : taken) {
            deliveries.add(
                    new Delivery(running, member, one, records.of(one.topicPartition(), one.content(), one.batch())));
        }
        return deliveries;
    }

    private QueueWorkerRuntime subscribed() {
        checkMayBlock();
        if (runtime == null) {
            synchronized (this) {
                if (runtime == null) {
                    subscribe();
                }
            }
        }
        return runtime;
    }

    private void checkMayBlock() {
        if (session.isInLoop()) {
            throw new IllegalStateException("a callback must not wait for the client that runs it");
        }
    }

    /** Makes a {@link #receive} that waits return at once, or else the next one. Does nothing before subscribing. */
    public void wakeup() {
        if (runtime != null) {
            runtime.wake();
        }
    }

    /** From now on, the leases of received records are renewed until they are settled or the worker is closed. Call it before or after subscribing. */
    public synchronized QueueConsumer renewLeases() {
        isRenewing = true;
        if (runtime != null) {
            runtime.enableAutoRenew();
        }
        return this;
    }

    /**
     * Runs the handler for each record, on this many threads, and renews the leases meanwhile. Returns once the worker is
     * closed, by another thread or by a handler. An interrupt of the calling thread closes the worker too.
     */
    public void process(int concurrency, QueueHandler handler) {
        if (concurrency < 1) {
            throw new IllegalArgumentException("concurrency " + concurrency + " is not positive");
        }
        QueueWorkerRuntime running = subscribed();
        QueueConsumerHandlerThreads threads = new QueueConsumerHandlerThreads(
                queue, running, () -> take(1, WAIT_MS_MAX), traced(QueueConsumerHandlerThreads.awaitingSends(handler)));
        synchronized (this) {
            if (handlers != null) {
                throw new IllegalStateException("the worker processes records already");
            }
            running.enableAutoRenew();
            threads.start(concurrency);
            handlers = threads;
        }
        try {
            CompletableFuture.anyOf(threads.ended(), threads.stopAsked(), closed)
                    .get();
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("none of these futures fails", e);
        }
        close();
        threads.throwIfFailed();
    }

    private QueueHandler traced(QueueHandler handler) {
        return delivery -> {
            ClientTracer tracer = session.tracer();
            if (tracer == null) {
                handler.handle(delivery);
            } else {
                delivery.handleTraced(tracer, queue, handler);
            }
        };
    }

    /**
     * Works like {@link #process}, and waits for each stage that the handler returns. At most {@code concurrency}
     * records are in progress at once.
     */
    public void processAsync(int concurrency, AsyncQueueHandler handler) {
        process(concurrency, QueueConsumerHandlerThreads.awaiting(handler));
    }

    public boolean isClosed() {
        return closed.isDone();
    }

    /** Like {@link #close(Duration)}, within 30 seconds. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Takes no more records, waits for running handlers and for the confirmation of settlements, and leaves the queue.
     * Handlers that run longer are interrupted. Unsettled records are released, and their attempts count. If a handler
     * calls this, it returns at once, and {@link #process} does the rest.
     */
    public void close(Duration timeout) {
        checkMayBlock();
        long deadlineMs = ClientLoop.nowMs() + Math.min(TimeUnit.MILLISECONDS.convert(timeout), WAIT_MS_MAX);
        QueueConsumerHandlerThreads threads;
        boolean isFirst;
        synchronized (this) {
            threads = handlers;
            if (threads != null && threads.hasCurrentThread()) {
                threads.requestStop();
                return;
            }
            isFirst = !isClosing;
            isClosing = true;
        }
        if (!isFirst) {
            closed.join();
            return;
        }
        try {
            if (runtime != null) {
                runtime.stop();
                if (threads != null) {
                    threads.await(deadlineMs - ClientLoop.nowMs());
                }
                runtime.close(Math.max(0, deadlineMs - ClientLoop.nowMs()));
            }
        } finally {
            if (threads != null) {
                threads.interrupt();
            }
            closed.complete(null);
        }
    }
}
