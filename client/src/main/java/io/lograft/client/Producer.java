package io.lograft.client;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.produce.NamedProducerFailureTracker;
import io.lograft.client.core.produce.PartitionSenderConfig;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.ClientTracer;
import io.lograft.client.transport.HandlerSendTracker;
import io.lograft.client.transport.ProducerPartitionWriter;
import io.lograft.client.transport.ProducerRecordCounters;
import io.lograft.client.transport.ProducerRuntime;
import io.lograft.client.transport.ProducerRuntimeSettings;
import io.lograft.client.transport.ProducerTopicWriters;
import io.lograft.client.transport.Session;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchBuilder;
import io.lograft.record.NamedProducerId;
import io.lograft.record.RecordHeader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends records to the leaders of their partitions in batches, and retries until they are acknowledged or
 * {@link ProducerOptions#deliveryTimeout} expires. By default, an acknowledged record is committed, the records of a
 * partition keep their order, and retries create no duplicates.
 *
 * <pre>{@code
 * Producer producer = cluster.producer();
 * CompletableFuture<RecordMetadata> written = producer.send(ProducerRecord.of("orders", "key", "value"));
 * producer.flush();
 * }</pre>
 *
 * <p>Thread-safe. {@link #send} may block while {@link ProducerOptions#bufferBytes} are unacknowledged, or for the
 * metadata of a new topic. Callbacks, and stages that depend on a future of {@code send}, run on the client's network
 * thread and must not block. {@link #close} sends the pending records, as does closing the {@link Lograft} that created
 * the producer. If the JVM exits before that, it waits for them only briefly; see {@link Lograft#EXIT_TIMEOUT_PROPERTY}.
 */
public final class Producer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Producer.class);

    /** Added to the delivery timeout when closing, so that the last record times out before the close does. */
    private static final Duration CLOSE_GRACE = Duration.ofSeconds(2);

    private static final long TOPIC_WAIT_MS_MAX = 10_000;
    /** A warning is logged if a topic's first record waits longer than this for a broker. */
    private static final long QUIET_WAIT_MS = 3_000;

    private static final long SUSPECT_AFTER_MS = 2_000;
    private static final int REQUEST_TIMEOUT_MS = 30_000;

    private final Session session;
    private final ProducerOptions options;
    private final long namedId;
    /**
     * The topics and partitions in which a named producer has stopped; null for other producers. Owned by the thread
     * that sends.
     */
    private final NamedProducerFailureTracker stops;

    private final ProducerRuntime runtime;
    private final ProducerRecordCounters counts;
    private final DeliveryDelayChecker delays;

    /** The topic of each send that waits for its topic's metadata. */
    private final Queue<String> awaitedTopics = new ConcurrentLinkedQueue<>();

    private volatile boolean isClosed;

    Producer(Session session, ProducerOptions options) {
        this(session, options, "");
    }

    /** Creates a named producer, whose records carry their own sequences, unless the name is empty. */
    Producer(Session session, ProducerOptions options, String name) {
        this(session, options, name, "");
    }

    /** Creates a producer, which is transactional unless {@code transactionalId} is empty. */
    Producer(Session session, ProducerOptions options, String name, String transactionalId) {
        options.compression().whyUnusable().ifPresent(why -> {
            throw new LograftException(ErrorCode.UNSUPPORTED_COMPRESSION, why);
        });
        this.session = session;
        this.options = options;
        this.namedId = name.isEmpty() ? PartitionSenderConfig.NO_NAME : NamedProducerId.of(name);
        this.stops = namedId == PartitionSenderConfig.NO_NAME ? null : new NamedProducerFailureTracker();
        this.delays = new DeliveryDelayChecker(session);
        this.counts = new ProducerRecordCounters(session.observers());
        this.runtime = session.producer(settings(options, name, namedId, transactionalId));
    }

    private static ProducerRuntimeSettings settings(
            ProducerOptions options, String name, long namedId, String transactionalId) {
        boolean expectsAcks = options.acks() != Acks.NONE;
        PartitionSenderConfig sender = new PartitionSenderConfig(
                options.inFlightMax(),
                options.linger().toMillis(),
                options.deliveryTimeout().toMillis(),
                SUSPECT_AFTER_MS,
                options.isIdempotent() && expectsAcks && namedId == PartitionSenderConfig.NO_NAME,
                expectsAcks,
                namedId,
                options.lingerMin().toMillis());
        io.lograft.proto.v1.Acks acks = switch (options.acks()) {
            case ALL -> io.lograft.proto.v1.Acks.ACKS_ALL;
            case LEADER -> io.lograft.proto.v1.Acks.ACKS_LEADER;
            case NONE -> io.lograft.proto.v1.Acks.ACKS_NONE;
        };
        return new ProducerRuntimeSettings(
                sender,
                acks,
                options.compression(),
                options.compressionLevel(),
                options.batchBytes(),
                options.bufferBytes(),
                options.blockTimeout().toMillis(),
                REQUEST_TIMEOUT_MS,
                name,
                transactionalId);
    }

    /**
     * Sends a record. The future completes when it is acknowledged, or fails with {@link LograftException}. A record
     * that fails after {@link ProducerOptions#deliveryTimeout} may have been written, whatever the error code.
     */
    public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
        SendResultNotifier.Future outcome = new SendResultNotifier.Future();
        append(record, outcome);
        return trackInHandler(outcome);
    }

    /** Sends a record; the callback gets its outcome. */
    public void send(ProducerRecord record, SendCallback callback) {
        SendResultNotifier.Callback outcome = new SendResultNotifier.Callback(callback);
        append(record, outcome);
        outcome.trackInHandler(this);
    }

    /**
     * Sends all pending records, and waits until each is acknowledged or has failed. Check their futures for errors.
     * An interrupt does not end the wait, which the delivery timeout limits.
     * Throws IllegalStateException on the thread that runs callbacks.
     */
    public void flush() {
        checkMayBlock();
        runtime.flush().join();
    }

    /** Refuses new records, sends the waiting ones, and returns once all are acknowledged or failed. */
    @Override
    public void close() {
        close(options.deliveryTimeout().plus(CLOSE_GRACE));
    }

    /** Sends the pending records and closes the producer. Records that are not acknowledged within the timeout fail. */
    public void close(Duration timeout) {
        checkMayBlock();
        // Wait even if another thread is closing the producer, because this thread may close the connection next.
        isClosed = true;
        long startMs = ClientLoop.nowMs();
        runtime.flush()
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        runtime.close(timeout.toMillis() - (ClientLoop.nowMs() - startMs)).join();
    }

    /** Returns the numbers of records sent, acknowledged and failed so far. */
    public Stats stats() {
        // The outcomes are read first, so that they never exceed the count of sent records.
        long acknowledged = counts.acknowledged();
        long failed = counts.failed();
        return new Stats(counts.sent(), acknowledged, failed);
    }

    /**
     * Returns the last error of each partition whose records are being retried, or an empty map if there is none.
     * Retries continue until {@link ProducerOptions#deliveryTimeout}. While a send waits for a topic that does not
     * exist, the topic's partition 0 has the error UNKNOWN_TOPIC. Throws IllegalStateException on the thread that runs
     * callbacks.
     */
    public Map<TopicPartition, LograftException> holdUps() {
        checkMayBlock();
        Map<TopicPartition, LograftException> reasons = new HashMap<>();
        runtime.blockedReasons()
                .completeOnTimeout(Map.of(), 1, TimeUnit.SECONDS)
                .join()
                .forEach((partition, why) -> reasons.put(partition, new LograftException(why)));
        awaitedTopics.stream()
                .filter(this::isKnownToBeMissing)
                .forEach(topic -> reasons.put(
                        new TopicPartition(topic, 0),
                        new LograftException(
                                ErrorCode.UNKNOWN_TOPIC,
                                "there is no topic '" + topic + "', or no ACL allows access to it")));
        return reasons;
    }

    private boolean isKnownToBeMissing(String topic) {
        ClientMetadataSnapshot view = runtime.view();
        return session.metadata().outage().isEmpty()
                && !view.isEmpty()
                && view.topic(topic).isEmpty();
    }

    /**
     * Record counts since the producer was created. Records that are neither acknowledged nor failed are waiting.
     *
     * @param sent handed to {@link #send}
     * @param acknowledged written, as {@link ProducerOptions#acks} asks
     * @param failed given up
     */
    public record Stats(long sent, long acknowledged, long failed) {
        /** Returns the number of records whose outcome is not known yet. */
        public long waiting() {
            return Math.max(0, sent - acknowledged - failed);
        }
    }

    /** Returns true once closing has finished. Until then the connection must stay open. */
    boolean hasEnded() {
        return runtime.hasEnded();
    }

    /** With acks NONE, a record counts as acknowledged before it has left the process. */
    boolean mayHavePendingRecords() {
        Stats stats = stats();
        return options.acks() == Acks.NONE ? stats.sent() > 0 : stats.waiting() > 0;
    }

    ProducerRuntime runtime() {
        return runtime;
    }

    void checkMayBlock() {
        if (session.isInLoop()) {
            throw new IllegalStateException("a callback must not wait for the producer that runs it");
        }
    }

    /** Makes this thread's handler, if it runs one, wait for a send. Returns the future for the application. */
    <T> CompletableFuture<T> trackInHandler(CompletableFuture<T> sent) {
        return HandlerSendTracker.isTracking()
                ? HandlerSendTracker.track(
                        session.loop().failAtEnd(sent, () -> new LograftException(ClientLoop.CLOSED)))
                : sent;
    }

    /** Returns true if the connection's network thread has ended, so that no pending record is sent any more. */
    boolean hasLostItsLoop() {
        return session.loop().hasEnded();
    }

    void append(ProducerRecord given, SendResultNotifier outcome) {
        ProducerRecord record = options.interceptor().onSend(given);
        ClientTracer tracer = session.tracer();
        if (tracer == null) {
            enqueue(record, outcome);
        } else {
            enqueueTraced(record, outcome, tracer.startSend(record.topic(), record.headers()));
        }
    }

    private void enqueueTraced(ProducerRecord record, SendResultNotifier outcome, ClientTracer.SendSpan span) {
        ProducerRecord traced = record.withOnlyHeaders(span.headers());
        // A record that fits only without the trace's headers is sent without them.
        boolean fits = sizeBytesMax(traced) <= options.recordBytesMax();
        try {
            enqueue(fits ? traced : record, new TracedSendResultNotifier(outcome, span));
        } catch (Throwable e) {
            span.failed(e.getClass().getName(), e.toString());
            throw e;
        }
    }

    private void enqueue(ProducerRecord record, SendResultNotifier outcome) {
        counts.addSent();
        outcome.countedBy(counts);
        long sizeMax = sizeBytesMax(record);
        if (isClosed) {
            outcome.failed(new Failure(ErrorCode.UNAVAILABLE, "the producer is closed"));
            return;
        }
        if (sizeMax > options.recordBytesMax()) {
            outcome.failed(new Failure(
                    ErrorCode.RECORD_TOO_LARGE,
                    "a record of up to " + sizeMax + " bytes is above the limit of " + options.recordBytesMax()));
            return;
        }
        ProducerTopicWriters lanes = writersOf(record.topic(), outcome);
        if (lanes == null) {
            return;
        }
        long timestampMs =
                record.timestampMs() == ProducerRecord.NOW ? System.currentTimeMillis() : record.timestampMs();
        Failure tooLate = record.deliverAtMs() > timestampMs ? delays.check(record, timestampMs) : null;
        if (tooLate != null) {
            outcome.failed(tooLate);
            return;
        }
        outcome.sentAt(timestampMs);
        int partition = partition(record, lanes.partitionCount());
        if (partition >= lanes.partitionCount() || partition < ProducerRecord.ANY_PARTITION) {
            outcome.failed(noPartition(record.topic(), partition, lanes.partitionCount(), outcome.sequence()));
            return;
        }
        if (partition == ProducerRecord.ANY_PARTITION && record.key() == null) {
            if (stops != null) {
                add(lanes.writerOfSequence(namedId, outcome.sequence()), timestampMs, record, outcome, (int) sizeMax);
                return;
            }
            if (lanes.sticky().appendIfSticky(timestampMs, record.value(), record.headers(), outcome, (int) sizeMax)) {
                return;
            }
            add(lanes.nextSticky(runtime.view(), record.topic()), timestampMs, record, outcome, (int) sizeMax);
            return;
        }
        ProducerPartitionWriter lane =
                partition == ProducerRecord.ANY_PARTITION ? lanes.writer(record.key()) : lanes.writer(partition);
        add(lane, timestampMs, record, outcome, (int) sizeMax);
    }

    private void add(
            ProducerPartitionWriter lane,
            long timestampMs,
            ProducerRecord record,
            SendResultNotifier outcome,
            int sizeMax) {
        Failure failure = stops == null ? null : stops.of(lane.partition());
        if (failure == null) {
            failure = lane.append(timestampMs, record.key(), record.value(), record.headers(), outcome, sizeMax);
            if (failure != null && stops != null && NamedProducerFailureTracker.blocksLaterRecords(failure.code())) {
                stops.stop(lane.partition(), failure);
            }
        }
        if (failure != null) {
            outcome.failed(failure);
        }
    }

    private Failure noPartition(String topic, int partition, int count, long sequence) {
        Failure failure = new Failure(
                ErrorCode.UNKNOWN_PARTITION,
                "topic '" + topic + "' has " + Amount.of(count, "partition") + ", no " + partition);
        if (stops == null || partition < 0) {
            return failure;
        }
        // The topic may be given more partitions.
        TopicPartition missing = new TopicPartition(topic, partition);
        stops.stop(missing, NamedProducerFailureTracker.explain(failure, missing, sequence));
        return stops.of(missing);
    }

    /**
     * Stops a named producer in a topic after application code, such as an interceptor, threw for a record. The
     * application may resend that record, so no later one may be written.
     */
    void stop(String topic, long sequence) {
        stops.stop(
                topic,
                sequence,
                new Failure(
                        ErrorCode.UNAVAILABLE, "sending the record of sequence " + sequence + " threw an exception"));
    }

    /** Returns the topic's partition writers, or fails the outcome and returns null. */
    private ProducerTopicWriters writersOf(String topic, SendResultNotifier outcome) {
        Failure stopped = stops == null ? null : stops.of(topic);
        if (stopped != null) {
            outcome.failed(stopped);
            return null;
        }
        ProducerTopicWriters lanes = runtime.topic(topic);
        Failure failure = null;
        if (lanes == null) {
            awaitedTopics.add(topic);
            try {
                failure = awaitTopic(topic);
            } finally {
                awaitedTopics.remove(topic);
            }
            lanes = runtime.topic(topic);
        }
        if (lanes != null && lanes.stoppedBy() == null) {
            return lanes;
        }
        failure = lanes == null ? failure : lanes.stoppedBy();
        outcome.failed(stops == null ? failure : stops.stop(topic, outcome.sequence(), failure));
        return null;
    }

    private int partition(ProducerRecord record, int partitionCount) {
        if (record.partition() != ProducerRecord.ANY_PARTITION) {
            return record.partition();
        }
        try {
            return options.partitioner().partition(record, partitionCount);
        } catch (RuntimeException e) {
            counts.addFailed(ErrorCode.INVALID_REQUEST);
            throw e;
        }
    }

    /** Waits for the topic's metadata, and returns the failure to report if the topic is still unknown. */
    private Failure awaitTopic(String topic) {
        long silentMs = session.isInLoop()
                ? 0
                : Math.min(
                        options.blockTimeout().toMillis(),
                        options.deliveryTimeout().toMillis());
        long waitMs = Math.min(TOPIC_WAIT_MS_MAX, silentMs);
        if (waitMs > 0) {
            CompletableFuture<ClientRpcSender.Reply<ClientMetadataSnapshot>> known =
                    session.awaitTopic(topic, waitMs, silentMs);
            if (known.copy()
                            .completeOnTimeout(null, QUIET_WAIT_MS, TimeUnit.MILLISECONDS)
                            .join()
                    == null) {
                session.metadata()
                        .outage()
                        .ifPresent(why -> LOG.warn("no broker can be reached, waiting up to {} ms: {}", silentMs, why));
            }
            ClientRpcSender.Reply<ClientMetadataSnapshot> reply = known.join();
            if (reply.failure() != null && reply.response().isEmpty()) {
                return reply.failure();
            }
        }
        return new Failure(ErrorCode.UNKNOWN_TOPIC, "no topic '" + topic + "' within " + waitMs + " ms");
    }

    int partitionCount() {
        return runtime.writerCount();
    }

    private static long sizeBytesMax(ProducerRecord record) {
        long keyAndValue = length(record.key()) + length(record.value());
        List<RecordHeader> headers = record.headers();
        long headerBytes = 0;
        for (int i = 0; i < headers.size(); i++) {
            headerBytes +=
                    3L * headers.get(i).key().length() + length(headers.get(i).value());
        }
        return BatchBuilder.recordSizeBytesMax(keyAndValue, headerBytes, headers.size());
    }

    private static long length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
