package io.lograft.broker.gateway;

import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantByteBudget;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.Lazy;
import io.lograft.broker.gateway.read.BatchSource;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.proto.v1.TransactResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * Implements the reads and writes of the simple API. It does so by running the Java SDK inside the broker. The SDK
 * connects to this broker on first use, and finds leaders like any client.
 *
 * <p>A client that supplies a producer name, to avoid duplicates across its restarts, gets its own producer. Writes
 * without a name share producers, and therefore batches. Each stream that reads has its own
 * consumer. A single read needs none; see {@link FetchOneReader}.
 */
final class EmbeddedSdkSimpleApiBackend implements SimpleApiBackend {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(30);
    /** Short, to refuse a missing topic soon. A busy broker may need longer to connect to itself, so writers await that first. */
    private static final Duration BLOCK_TIMEOUT = Duration.ofSeconds(2);

    private static final int STREAM_BYTES_MAX = 48 << 20;
    private static final ProducerOptions OPTIONS = options().build();

    /**
     * A named producer sends long runs of records to one partition, and five of its batches must fill a high-latency
     * link.
     */
    private static final ProducerOptions NAMED_OPTIONS =
            options().batchBytes(512 << 10).build();

    private final HeapAccount heap;
    private final TenantByteBudget streamBytes;
    private final EmbeddedClientPool userClients;
    private final Lazy<Connection> connection;
    private final SimpleApiTransactionRunnerCache runners;
    private final ForwardedRequestTracker forwarded;
    private final FetchOneReader reads;
    private final String rack;
    private volatile boolean isClosed;

    /** One producer for single records, one for those of streams, which must not hold up single ones. */
    private record Connection(Lograft cluster, Producer producer, Producer streams) {}

    /** Will connect to this broker's own address, {@code host:port}. */
    EmbeddedSdkSimpleApiBackend(
            EmbeddedClientFactory clients, BatchSource batches, UnservedRequestTracker unserved, HeapAccount heap) {
        this.heap = heap;
        this.streamBytes = TenantByteBudget.countingOnlyWaits(STREAM_BYTES_MAX, heap);
        this.forwarded = new ForwardedRequestTracker(unserved);
        this.userClients = new EmbeddedClientPool(() -> clients.charged().asBroker(REQUEST_TIMEOUT));
        this.rack = clients.rack();
        this.connection = new Lazy<>(() -> connect(clients.asBroker(REQUEST_TIMEOUT)));
        this.runners = new SimpleApiTransactionRunnerCache(
                id -> new SimpleApiTransactionRunner(connection.value().cluster(), id, OPTIONS));
        this.reads = new FetchOneReader(new SdkOffsets(), batches, forwarded, Clock.SYSTEM);
    }

    private final class SdkOffsets implements FetchOneReader.Offsets {
        @Override
        public long logStart(TopicPartition partition) {
            return adminFor(partition).beginningOffsets(List.of(partition)).get(partition);
        }

        @Override
        public long end(TopicPartition partition, Isolation isolation) {
            return adminFor(partition).endOffsets(List.of(partition), isolation).get(partition);
        }

        private Admin adminFor(TopicPartition partition) {
            Lograft cluster = connection.value().cluster();
            cluster.awaitPartition(partition);
            return cluster.admin();
        }
    }

    private static ProducerOptions.Builder options() {
        return ProducerOptions.builder()
                .linger(Duration.ZERO)
                // More than the streams' bytes, so that a record of theirs never finds the buffer full.
                .bufferBytes(96L << 20)
                .blockTimeout(BLOCK_TIMEOUT)
                .deliveryTimeout(DELIVERY_TIMEOUT);
    }

    private static Connection connect(Lograft cluster) {
        return new Connection(cluster, cluster.producer(OPTIONS), cluster.producer(OPTIONS));
    }

    @Override
    public PublishStreamWriter writer(String producerName, Optional<RenewableCaller> user, Tenant tenant) {
        checkOpen();
        if (producerName.isEmpty()) {
            return EmbeddedSdkPublishWriter.plain(
                    streamBytes,
                    tenant,
                    forwarded,
                    connection.value().cluster(),
                    connection.value().streams());
        }
        EmbeddedClientPool.Lease lease = clientOf(user);
        try {
            return EmbeddedSdkPublishWriter.named(
                    TenantByteBudget.countingOnlyWaits(STREAM_BYTES_MAX, heap),
                    tenant,
                    forwarded,
                    lease.cluster(),
                    lease.cluster().namedProducer(producerName, NAMED_OPTIONS),
                    lease::close);
        } catch (RuntimeException refused) {
            lease.close();
            throw refused;
        }
    }

    /**
     * Returns a client that acts for the user, if any. Leaders need the user, because they track named producers'
     * sequences by user.
     */
    EmbeddedClientPool.Lease clientOf(Optional<RenewableCaller> user) {
        checkOpen();
        return user.map(userClients::lease)
                .orElseGet(() -> new EmbeddedClientPool.Lease(connection.value().cluster(), () -> {}));
    }

    @Override
    public List<Long> lastSequences(String producerName, String topic, Optional<RenewableCaller> user) {
        checkOpen();
        Map<TopicPartition, Long> found;
        try (EmbeddedClientPool.Lease lease = clientOf(user)) {
            found = lease.cluster().lastSequences(producerName, topic);
        }
        return IntStream.range(0, found.size())
                .mapToObj(partition -> found.get(new TopicPartition(topic, partition)))
                .toList();
    }

    @Override
    public SubscribeStreamReader reader(
            SubscribeRequest.Start start,
            SimpleApiMemberIdentity client,
            EmbeddedConsumerMemoryBudget.ConsumerMemory memory) {
        checkOpen();
        // The interceptor cannot know which topics a group will assign, so a member reads with its client's
        // permissions.
        EmbeddedClientPool.Lease theirs = clientOf(start.getGroup().isEmpty() ? Optional.empty() : client.user());
        try {
            return new EmbeddedSdkSubscribeReader(
                    theirs,
                    start,
                    EmbeddedSdkSubscribeReader.options(start, rack, client.clientId(), memory),
                    memory,
                    forwarded);
        } catch (RuntimeException refused) {
            theirs.close();
            throw refused;
        }
    }

    @Override
    public Written write(ProducerRecord record) {
        checkOpen();
        return forwarded.writeAndWait(record.topic(), () -> writeAndWait(record));
    }

    private Written writeAndWait(ProducerRecord record) {
        connection.value().cluster().awaitMetadata();
        try {
            RecordMetadata written = connection.value().producer().send(record).join();
            return new Written(written.partition(), written.offset(), written.timestampMs(), written.isDuplicate());
        } catch (CompletionException e) {
            if (FutureErrors.unwrap(e) instanceof LograftException failure) {
                throw failure;
            }
            throw e;
        }
    }

    @Override
    public TransactResponse transact(TransactRequest request) {
        checkOpen();
        return runners.transact(request);
    }

    @Override
    public Read read(
            TopicPartition partition, long offset, Limits limits, EmbeddedConsumerMemoryBudget.ConsumerMemory memory) {
        checkOpen();
        return reads.read(partition, offset, limits, memory);
    }

    private void checkOpen() {
        if (isClosed) {
            throw new LograftException(ErrorCode.UNAVAILABLE, "this broker is stopping");
        }
    }

    @Override
    public void close() {
        isClosed = true;
        reads.close();
        connection.ifCreated().ifPresent(created -> {
            created.producer().close(Duration.ZERO);
            created.streams().close(Duration.ZERO);
            created.cluster().close();
        });
    }
}
