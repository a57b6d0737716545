package io.lograft.client;

import io.lograft.client.core.ClusterView;
import io.lograft.client.core.produce.NamedStops;
import io.lograft.client.core.produce.SenderConfig;
import io.lograft.client.transport.Calls;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.PartitionLane;
import io.lograft.client.transport.ProducerRuntime;
import io.lograft.client.transport.ProducerSettings;
import io.lograft.client.transport.SendCounts;
import io.lograft.client.transport.Session;
import io.lograft.client.transport.TopicLanes;
import io.lograft.client.transport.queue.HandlerSends;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes records: gathers them into batches per partition, sends those to the partitions' leaders, and sends them again
 * through failures until they are acknowledged or {@link ProducerOptions#deliveryTimeout} is over. By default a record
 * that was acknowledged is committed, records of one partition keep the order in which they were sent, and retries
 * leave no duplicates.
 *
 * <pre>{@code
 * Producer producer = cluster.producer();
 * CompletableFuture<RecordMetadata> written = producer.send(ProducerRecord.of("orders", "key", "value"));
 * producer.flush();
 * }</pre>
 *
 * <p>May be used by many threads at once. {@link #send} may wait: for memory, where {@link ProducerOptions#bufferBytes}
 * are waiting to be acknowledged, and for metadata of a topic it has not met before. Callbacks, and stages that depend
 * on a future of {@code send}, run on the client's network thread and must not block. {@link #close} sends the waiting
 * records; closing the {@link Lograft} that made the producer does so, too.
 */
public final class Producer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Producer.class);

    /** The last record sent is decided when its delivery timeout is over; closing must not be there before. */
    private static final Duration CLOSE_GRACE = Duration.ofSeconds(2);

    private static final long TOPIC_WAIT_MS_MAX = 10_000;
    /** A first record that waits longer for a broker says so. */
    private static final long QUIET_WAIT_MS = 3_000;

    private static final long SUSPECT_AFTER_MS = 2_000;
    private static final int REQUEST_TIMEOUT_MS = 30_000;

    private final Session session;
    private final ProducerOptions options;
    private final long namedId;
    /** Where a producer with a name writes nothing more; null without a name. Owned by the thread that sends. */
    private final NamedStops stops;

    private final ProducerRuntime runtime;
    private final SendCounts counts;
    private final DelayLimits delays;
    private volatile boolean isClosed;

    Producer(Session session, ProducerOptions options) {
        this(session, options, "");
    }

    /** With a name, unless it is empty; its records bring their sequences along. */
    Producer(Session session, ProducerOptions options, String name) {
        this(session, options, name, "");
    }

    /** With a transactional id, unless it is empty. */
    Producer(Session session, ProducerOptions options, String name, String transactionalId) {
        options.compression().whyUnusable().ifPresent(why -> {
            throw new LograftException(ErrorCode.UNSUPPORTED_COMPRESSION, why);
        });
        this.session = session;
        this.options = options;
        this.namedId = name.isEmpty() ? SenderConfig.NO_NAME : NamedProducerId.of(name);
        this.stops = namedId == SenderConfig.NO_NAME ? null : new NamedStops();
        this.delays = new DelayLimits(session);
        this.counts = new SendCounts(session.observers());
        this.runtime = session.producer(settings(options, name, namedId, transactionalId));
    }

    private static ProducerSettings settings(
            ProducerOptions options, String name, long namedId, String transactionalId) {
        boolean isAnswered = options.acks() != Acks.NONE;
        SenderConfig sender = new SenderConfig(
                options.inFlightMax(),
                options.linger().toMillis(),
                options.deliveryTimeout().toMillis(),
                SUSPECT_AFTER_MS,
                options.isIdempotent() && isAnswered && namedId == SenderConfig.NO_NAME,
                isAnswered,
                namedId,
                options.lingerMin().toMillis());
        io.lograft.proto.v1.Acks acks = switch (options.acks()) {
            case ALL -> io.lograft.proto.v1.Acks.ACKS_ALL;
            case LEADER -> io.lograft.proto.v1.Acks.ACKS_LEADER;
            case NONE -> io.lograft.proto.v1.Acks.ACKS_NONE;
        };
        return new ProducerSettings(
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

    /** Sends a record; the future has its outcome, a failure as {@link LograftException}. */
    public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
        SendOutcome.Future outcome = new SendOutcome.Future();
        append(record, outcome);
        return HandlerSends.note(outcome);
    }

    /** Sends a record; the callback gets its outcome. */
    public void send(ProducerRecord record, SendCallback callback) {
        append(record, new SendOutcome.Callback(callback));
    }

    /**
     * Sends everything that is waiting and returns once all of it is acknowledged or failed, which the records' futures
     * tell. Throws IllegalStateException on the thread that runs callbacks.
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

    /** The same; a record that is not acknowledged within the time fails. */
    public void close(Duration timeout) {
        checkMayBlock();
        // Also where another thread is closing it: this one may end the connection next.
        isClosed = true;
        long startMs = ClientLoop.nowMs();
        runtime.flush()
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        runtime.close(timeout.toMillis() - (ClientLoop.nowMs() - startMs)).join();
    }

    /** How many records were sent so far, and their outcomes. */
    public Stats stats() {
        // The outcomes are read first, so that they never exceed the count of sent records.
        long acknowledged = counts.acknowledged();
        long failed = counts.failed();
        return new Stats(counts.sent(), acknowledged, failed);
    }

    /**
     * Why records are not acknowledged yet: per partition that has waiting ones, a broker's last refusal. They are sent
     * again until {@link ProducerOptions#deliveryTimeout}. Empty while all goes well. Throws IllegalStateException on
     * the thread that runs callbacks.
     */
    public Map<TopicPartition, LograftException> holdUps() {
        checkMayBlock();
        Map<TopicPartition, LograftException> reasons = new HashMap<>();
        runtime.holdUps()
                .completeOnTimeout(Map.of(), 1, TimeUnit.SECONDS)
                .join()
                .forEach((partition, why) -> reasons.put(partition, new LograftException(why)));
        return reasons;
    }

    /**
     * Records since the producer was made. Records that are neither acknowledged nor failed are waiting.
     *
     * @param sent handed to {@link #send}
     * @param acknowledged written, as {@link ProducerOptions#acks} asks
     * @param failed given up
     */
    public record Stats(long sent, long acknowledged, long failed) {
        /** Records whose outcome is not known yet. */
        public long waiting() {
            return Math.max(0, sent - acknowledged - failed);
        }
    }

    /** True once closing is over; until then the connection has to stay. */
    boolean hasEnded() {
        return runtime.hasEnded();
    }

    ProducerRuntime runtime() {
        return runtime;
    }

    void checkMayBlock() {
        if (session.isInLoop()) {
            throw new IllegalStateException("a callback must not wait for the producer that runs it");
        }
    }

    void append(ProducerRecord given, SendOutcome outcome) {
        ProducerRecord record = options.interceptor().onSend(given);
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
        TopicLanes lanes = lanes(record.topic(), outcome);
        if (lanes == null) {
            return;
        }
        long timestampMs =
                record.timestampMs() == ProducerRecord.NOW ? System.currentTimeMillis() : record.timestampMs();
        Failure tooLate = record.deliverAtMs() > timestampMs ? delays.refusal(record, timestampMs) : null;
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
                add(lanes.laneOfSequence(namedId, outcome.sequence()), timestampMs, record, outcome, (int) sizeMax);
                return;
            }
            if (lanes.sticky().appendIfSticky(timestampMs, record.value(), record.headers(), outcome, (int) sizeMax)) {
                return;
            }
            add(lanes.nextSticky(runtime.view(), record.topic()), timestampMs, record, outcome, (int) sizeMax);
            return;
        }
        PartitionLane lane =
                partition == ProducerRecord.ANY_PARTITION ? lanes.lane(record.key()) : lanes.lane(partition);
        add(lane, timestampMs, record, outcome, (int) sizeMax);
    }

    private void add(PartitionLane lane, long timestampMs, ProducerRecord record, SendOutcome outcome, int sizeMax) {
        Failure failure = stops == null ? null : stops.of(lane.partition());
        if (failure == null) {
            failure = lane.append(timestampMs, record.key(), record.value(), record.headers(), outcome, sizeMax);
            if (failure != null && stops != null && NamedStops.isCausedBy(failure.code())) {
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
        stops.stop(missing, NamedStops.explain(failure, missing, sequence));
        return stops.of(missing);
    }

    /**
     * A record of a producer with a name did not get through the application's own code, such as an interceptor: it may
     * be wanted after all, so nothing of its topic is written behind it.
     */
    void stop(String topic, long sequence) {
        stops.stop(
                topic,
                sequence,
                new Failure(
                        ErrorCode.UNAVAILABLE, "sending the record of sequence " + sequence + " threw an exception"));
    }

    /** The topic's partitions; null once the outcome was told why there are none for it. */
    private TopicLanes lanes(String topic, SendOutcome outcome) {
        Failure stopped = stops == null ? null : stops.of(topic);
        if (stopped != null) {
            outcome.failed(stopped);
            return null;
        }
        TopicLanes lanes = runtime.topic(topic);
        Failure failure = null;
        if (lanes == null) {
            failure = awaitTopic(topic);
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

    /** Waits until the topic is known; answers the failure if it still is not. */
    private Failure awaitTopic(String topic) {
        long silentMs = session.isInLoop()
                ? 0
                : Math.min(
                        options.blockTimeout().toMillis(),
                        options.deliveryTimeout().toMillis());
        long waitMs = Math.min(TOPIC_WAIT_MS_MAX, silentMs);
        if (waitMs > 0) {
            CompletableFuture<Calls.Reply<ClusterView>> known = session.awaitTopic(topic, waitMs, silentMs);
            if (known.copy()
                            .completeOnTimeout(null, QUIET_WAIT_MS, TimeUnit.MILLISECONDS)
                            .join()
                    == null) {
                session.metadata()
                        .outage()
                        .ifPresent(why -> LOG.warn("no broker can be reached, waiting up to {} ms: {}", silentMs, why));
            }
            Calls.Reply<ClusterView> reply = known.join();
            if (reply.failure() != null && reply.answer().isEmpty()) {
                return reply.failure();
            }
        }
        return new Failure(ErrorCode.UNKNOWN_TOPIC, "no topic '" + topic + "' within " + waitMs + " ms");
    }

    int partitionCount() {
        return runtime.laneCount();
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
