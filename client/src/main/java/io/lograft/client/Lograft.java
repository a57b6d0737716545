package io.lograft.client;

import io.lograft.client.core.ServerAddress;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.queue.QueueOptions;
import io.lograft.client.queue.Queues;
import io.lograft.client.serde.Deserializer;
import io.lograft.client.serde.Serializer;
import io.lograft.client.serde.TypedConsumer;
import io.lograft.client.serde.TypedProducer;
import io.lograft.client.transport.ClientChannelSecurity;
import io.lograft.client.transport.ClientMetricsObservers;
import io.lograft.client.transport.ClientTracer;
import io.lograft.client.transport.Session;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The entry point of the SDK: a connection to a Lograft cluster. It creates producers, consumers and the admin client,
 * which share its network thread and its one connection to each broker.
 *
 * <pre>{@code
 * try (Lograft cluster = Lograft.connect("localhost:7400")) {
 *     Producer producer = cluster.producer();
 *     producer.send(ProducerRecord.of("orders", "key", "value"));
 *     Consumer consumer = cluster.consumer("billing").subscribe("orders");
 *     for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) { … }
 *     consumer.commit();
 *     Admin admin = cluster.admin();
 * }
 * }</pre>
 *
 * <p>Thread-safe; one instance per application is enough. It connects on first use, so the first call reports a wrong
 * address. {@link #close} flushes and closes the producers, then closes the consumers and the connections.
 */
public final class Lograft implements AutoCloseable {
    /**
     * The system property that sets how many milliseconds an exiting JVM waits for the pending records of producers
     * that are still open. The default is 10,000. A warning counts the records that are left, on standard error if there
     * is no logger. 0 turns off both the wait and the warning. Open transactions are not waited for.
     */
    public static final String EXIT_TIMEOUT_PROPERTY = "lograft.exit.timeout.ms";

    private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(1);

    private final LograftOptions options;
    private final Session session;
    private final boolean flushesAtExit;
    private final ConcurrentLinkedQueue<Producer> producers = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<NamedProducer> namedProducers = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Consumer> consumers = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<TransactionalProducer> transactionalProducers = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<ExactlyOnceStage> stages = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<QueueConsumer> workers = new ConcurrentLinkedQueue<>();
    private final Admin admin;
    private final AtomicBoolean isClosing = new AtomicBoolean();
    /** Set once the running handlers have ended. Until then they may still create producers. */
    private volatile boolean isClosed;

    private Lograft(LograftOptions options, Credentials credentials, boolean flushesAtExit) {
        this(
                options,
                new Session(
                        ServerAddress.parseList(options.bootstrap()),
                        options.connectTimeout().toMillis(),
                        credentials.forChannels()),
                flushesAtExit);
    }

    private Lograft(LograftOptions options, Session session, boolean flushesAtExit) {
        this.flushesAtExit = flushesAtExit;
        this.options = options;
        this.session = session;
        this.admin = new Admin(session, options.requestTimeout());
    }

    /**
     * Connects with default options. {@code bootstrap} is {@code host:port,host:port,…}, and one live broker among them
     * is enough.
     */
    public static Lograft connect(String bootstrap) {
        return connect(LograftOptions.of(bootstrap));
    }

    /** Connects with these options and {@link Credentials#fromEnvironment}. */
    public static Lograft connect(LograftOptions options) {
        return connect(options, Credentials.fromEnvironment());
    }

    /** Connects with these options and credentials. The other overloads use {@link Credentials#fromEnvironment}. */
    public static Lograft connect(LograftOptions options, Credentials credentials) {
        return new Lograft(options, credentials, true);
    }

    /**
     * Connects a client that runs in the brokers' own network, as a broker's own clients do. It ignores {@code
     * advertised.external.addresses}, even if its bootstrap address is spelled like one of them. The JVM's exit does
     * not wait for its pending records.
     */
    public static Lograft connectInside(LograftOptions options, Credentials credentials) {
        Lograft client = new Lograft(options, credentials, false);
        client.session.connections().ignoreExternalAddresses();
        return client;
    }

    /**
     * Returns a client that adds a header to its calls, for a proxy that serves many callers. It shares this client's
     * thread, connections and metadata. Close it before this client; that closes only its own producers and consumers.
     */
    public Lograft withHeader(String name, String value) {
        return withHeaders(Map.of(name, value));
    }

    /** Returns a client that adds these headers to its calls, as {@link #withHeader} adds one. */
    public Lograft withHeaders(Map<String, String> headers) {
        Map<String, String> checked = Credentials.none().withHeaders(headers).headerValues();
        return withChangingHeaders(() -> checked);
    }

    /**
     * Like {@link #withHeaders}, for a caller whose rights can change. If the headers change, open streams take the new
     * ones within a second, or are opened again.
     *
     * @param headers invoked for each call on the client's network thread, so it must neither block nor throw
     */
    public Lograft withChangingHeaders(Supplier<Map<String, String>> headers) {
        checkOpen();
        return new Lograft(options, new Session(session, ClientChannelSecurity.delegated(headers)), flushesAtExit);
    }

    /**
     * Waits until the client has received its first metadata. Use it before a producer whose block timeout is too short
     * for a first connection. Throws {@link LograftException} if no broker responds within the request timeout.
     */
    public void awaitMetadata() {
        checkOpen();
        new BlockingOffsetLookup(session, options.requestTimeout().toMillis()).awaitFirstView();
    }

    /**
     * Waits until the client knows this partition. Throws {@link LograftException} with UNKNOWN_TOPIC or
     * UNKNOWN_PARTITION if it does not exist, which the offset lookups of {@link Admin} would report as a timeout.
     */
    public void awaitPartition(TopicPartition partition) {
        checkOpen();
        new BlockingOffsetLookup(session, options.requestTimeout().toMillis()).checkExists(partition);
    }

    /** Creates a producer with the safe defaults: idempotent, with acks from all in-sync replicas. */
    public Producer producer() {
        return producer(ProducerOptions.defaults());
    }

    /** Creates a producer. Several may be open at once. */
    public Producer producer(ProducerOptions producerOptions) {
        checkOpen();
        Producer producer = new Producer(session, producerOptions);
        producers.removeIf(Producer::hasEnded);
        producers.add(producer);
        flushAtExit(producer);
        return producer;
    }

    /** Creates a producer that serializes keys and values, with the safe defaults. */
    public <K, V> TypedProducer<K, V> producer(Serializer<K> keys, Serializer<V> values) {
        return producer(keys, values, ProducerOptions.defaults());
    }

    /** Creates a producer that serializes keys and values. */
    public <K, V> TypedProducer<K, V> producer(
            Serializer<K> keys, Serializer<V> values, ProducerOptions producerOptions) {
        return new TypedProducer<>(producer(producerOptions), keys, values);
    }

    /** Creates a {@linkplain NamedProducer named producer} with the default options. */
    public NamedProducer namedProducer(String name) {
        return namedProducer(name, ProducerOptions.defaults());
    }

    /**
     * Creates a producer whose records are deduplicated by its name and their sequences, even if another process sends
     * them again.
     */
    public NamedProducer namedProducer(String name, ProducerOptions producerOptions) {
        checkOpen();
        NamedProducer producer = new NamedProducer(session, name, producerOptions);
        namedProducers.removeIf(NamedProducer::hasEnded);
        namedProducers.add(producer);
        flushAtExit(producer.producer());
        return producer;
    }

    /**
     * Returns the last sequence of a {@link #namedProducer named producer} in each partition of a topic, or 0 if a
     * partition has none.
     *
     * <p>That partition has all of its records up to the sequence, but other partitions may lack earlier ones. So
     * resume from it only if the topic has one partition, or if you know the partition of each record. Otherwise, store
     * the sequence up to which all records were acknowledged.
     */
    public Map<TopicPartition, Long> lastSequences(String name, String topic) {
        checkOpen();
        return new BlockingOffsetLookup(session, options.requestTimeout().toMillis()).lastSequences(name, topic);
    }

    /**
     * Creates a transactional producer with a transaction timeout of one minute. Fences earlier producers with this id,
     * and waits until their open transaction is aborted.
     */
    public TransactionalProducer transactionalProducer(String transactionalId) {
        return transactionalProducer(transactionalId, TRANSACTION_TIMEOUT, ProducerOptions.defaults());
    }

    /**
     * Creates a transactional producer, and fences earlier ones with this id. A transaction that is open for longer
     * than {@code timeout} is aborted.
     */
    public TransactionalProducer transactionalProducer(
            String transactionalId, Duration timeout, ProducerOptions producerOptions) {
        checkOpen();
        TransactionalProducer producer = new TransactionalProducer(
                session,
                transactionalId,
                timeout,
                producerOptions,
                options.requestTimeout().toMillis());
        transactionalProducers.removeIf(TransactionalProducer::isClosed);
        transactionalProducers.add(producer);
        return producer;
    }

    /**
     * Creates an exactly-once stage with the new transactional id {@code GROUP-UUID}, for processes that have no stable
     * name. On a secure cluster, it needs write on {@code transactional-id:GROUP-*}.
     *
     * <p>No later process takes this id over. So after a crash, the open transaction ends only by its timeout of one
     * minute, and the readers of its output partitions wait for that. The cluster keeps each id for
     * {@code transactional.id.expiration.ms} after its last use.
     */
    public ExactlyOnceStage stage(String group) {
        return stage(group, Objects.requireNonNull(group, "group") + "-" + UUID.randomUUID());
    }

    /**
     * Creates an exactly-once consume-transform-produce stage. Each running instance needs its own transactional id,
     * and should keep it across restarts.
     */
    public ExactlyOnceStage stage(String group, String transactionalId) {
        checkNotClosing();
        TransactionalProducer producer = transactionalProducer(transactionalId);
        ExactlyOnceStage stage = new ExactlyOnceStage(
                consumer(
                        group,
                        ConsumerOptions.builder().autoCommit(Duration.ZERO).build()),
                producer);
        stages.removeIf(ExactlyOnceStage::isClosed);
        stages.add(stage);
        return stage;
    }

    /** Creates a consumer with default options and no group. Assign its partitions yourself. */
    public Consumer consumer() {
        return consumer(ConsumerOptions.defaults());
    }

    /** Creates a consumer without a group. Assign its partitions yourself. Several may be open at once. */
    public Consumer consumer(ConsumerOptions consumerOptions) {
        return newConsumer(null, consumerOptions, ReadMemory.UNBOUNDED);
    }

    /** Creates a consumer with default options, which joins the group when it subscribes. */
    public Consumer consumer(String group) {
        return consumer(group, ConsumerOptions.defaults());
    }

    /**
     * Creates a consumer that starts at the group's committed offsets, and joins the group when it subscribes. With
     * {@link Consumer#assign} it does not join, and can commit only while the group has no members.
     */
    public Consumer consumer(String group, ConsumerOptions consumerOptions) {
        return newConsumer(Objects.requireNonNull(group, "group"), consumerOptions, ReadMemory.UNBOUNDED);
    }

    /**
     * Creates a group consumer that deserializes keys and values, with default options. For other options, use the
     * constructor of {@link TypedConsumer}.
     */
    public <K, V> TypedConsumer<K, V> consumer(String group, Deserializer<K> keys, Deserializer<V> values) {
        return new TypedConsumer<>(consumer(group), keys, values);
    }

    /** Creates a consumer, with or without a group, whose batches stay within the given memory. */
    public Consumer consumerWithin(ReadMemory memory, Optional<String> group, ConsumerOptions consumerOptions) {
        return newConsumer(group.orElse(null), consumerOptions, memory);
    }

    private Consumer newConsumer(String group, ConsumerOptions consumerOptions, ReadMemory memory) {
        checkNotClosing();
        consumers.removeIf(consumer -> consumer.lifecycle().isClosed());
        Consumer consumer = new Consumer(session, group, consumerOptions, options.requestTimeout(), memory);
        consumers.add(consumer);
        return consumer;
    }

    /**
     * Creates a queue worker with default options. It joins the queue when it subscribes, or first requests records.
     */
    public QueueConsumer queue(String name) {
        return queue(name, QueueOptions.defaults());
    }

    /** Creates a queue worker. Several may be open at once. */
    public QueueConsumer queue(String name, QueueOptions queueOptions) {
        checkNotClosing();
        workers.removeIf(QueueConsumer::isClosed);
        QueueConsumer worker = new QueueConsumer(session, queues(), ConsumerRecord::new, name, queueOptions);
        workers.add(worker);
        return worker;
    }

    /** Returns the admin API for queues. */
    public Queues queues() {
        return admin.queues();
    }

    /** Returns the shared admin client. */
    public Admin admin() {
        return admin;
    }

    /**
     * Lets the running handlers of workers, stages and {@link Consumer#process} finish, sends the producers' waiting
     * records, and ends all connections. A shutdown hook may call it, for a clean stop on SIGTERM.
     */
    @Override
    public void close() {
        if (isClosing.compareAndSet(false, true)) {
            // Handlers that are still running may need the producers.
            workers.forEach(QueueConsumer::close);
            stages.forEach(ExactlyOnceStage::close);
            consumers.forEach(consumer -> consumer.lifecycle().stopProcessing());
            isClosed = true;
            transactionalProducers.forEach(TransactionalProducer::close);
            producers.forEach(Producer::close);
            namedProducers.forEach(NamedProducer::close);
            consumers.forEach(consumer -> consumer.lifecycle().closeNow());
            session.close();
        }
    }

    ClientMetricsObservers observers() {
        return session.observers();
    }

    void traceWith(ClientTracer tracer) {
        session.traceWith(tracer);
    }

    /** Returns the number of pending records of all producers. */
    long waitingRecords() {
        return Stream.concat(
                        producers.stream().map(Producer::stats),
                        namedProducers.stream().map(NamedProducer::stats))
                .mapToLong(Producer.Stats::waiting)
                .sum();
    }

    /** The lag of the open consumers of a group, each as of its last poll. */
    long lagRecords(String group) {
        return consumers.stream()
                .filter(consumer -> !consumer.lifecycle().isClosed())
                .map(Consumer::telemetry)
                .filter(telemetry -> telemetry.groupName().equals(group))
                .mapToLong(ConsumerTelemetry::observedLag)
                .sum();
    }

    private void flushAtExit(Producer producer) {
        if (flushesAtExit) {
            ProducerExitFlusher.register(producer);
        }
    }

    private void checkNotClosing() {
        if (isClosing.get()) {
            throw new IllegalStateException("the connection is closed");
        }
    }

    private void checkOpen() {
        if (isClosed) {
            throw new IllegalStateException("the connection is closed");
        }
    }
}
