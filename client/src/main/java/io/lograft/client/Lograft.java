package io.lograft.client;

import io.lograft.client.core.ServerAddress;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.queue.QueueOptions;
import io.lograft.client.queue.Queues;
import io.lograft.client.serde.Deserializer;
import io.lograft.client.serde.Serializer;
import io.lograft.client.serde.TypedConsumer;
import io.lograft.client.serde.TypedProducer;
import io.lograft.client.transport.ClientObservers;
import io.lograft.client.transport.Session;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * A connection to a Lograft cluster: makes producers, consumers and the admin client, which all share its network
 * thread and its connections, one per broker.
 *
 * <pre>{@code
 * try (Lograft cluster = Lograft.connect("localhost:7400")) {
 *     Producer producer = cluster.producer();
 *     producer.send(ProducerRecord.of("orders", "key", "value"));
 *     Consumer consumer = cluster.consumer("billing").subscribe("orders");
 *     for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) { … }
 *     Admin admin = cluster.admin();
 * }
 * }</pre>
 *
 * <p>May be used by many threads at once; one per application is enough. Connects on first use, so an address without a
 * broker is reported by the first call. {@link #close} closes the producers, which sends their waiting records, then
 * the consumers, then the connections.
 */
public final class Lograft implements AutoCloseable {
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(1);

    private final LograftOptions options;
    private final Session session;
    private final ConcurrentLinkedQueue<Producer> producers = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<NamedProducer> namedProducers = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Consumer> consumers = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<TransactionalProducer> transactionalProducers = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<ExactlyOnceStage> stages = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<QueueConsumer> workers = new ConcurrentLinkedQueue<>();
    private final Admin admin;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private Lograft(LograftOptions options, Credentials credentials) {
        this(
                options,
                new Session(
                        ServerAddress.parseList(options.bootstrap()),
                        options.connectTimeout().toMillis(),
                        credentials.forChannels()));
    }

    private Lograft(LograftOptions options, Session session) {
        this.options = options;
        this.session = session;
        this.admin = new Admin(session, options.requestTimeout());
    }

    /** Connects with defaults; {@code bootstrap} is {@code host:port,host:port,…}, of which one live one is enough. */
    public static Lograft connect(String bootstrap) {
        return connect(LograftOptions.of(bootstrap));
    }

    /** Connects. */
    public static Lograft connect(LograftOptions options) {
        return connect(options, Credentials.fromEnvironment());
    }

    /** The same with these credentials; the other two take {@link Credentials#fromEnvironment}. */
    public static Lograft connect(LograftOptions options, Credentials credentials) {
        return new Lograft(options, credentials);
    }

    /**
     * Connects a client that runs in the brokers' own network, as a broker's own clients do. It ignores {@code
     * advertised.external.addresses}, even if its bootstrap address is spelled like one of them.
     */
    public static Lograft connectInside(LograftOptions options, Credentials credentials) {
        Lograft client = new Lograft(options, credentials);
        client.session.connections().ignoreExternalAddresses();
        return client;
    }

    /**
     * For a proxy that serves many callers: a client whose calls carry one more header. It shares the thread, the
     * connections and the metadata of this one. Close it first, which closes only its own producers and consumers.
     */
    public Lograft withHeader(String name, String value) {
        checkOpen();
        return new Lograft(
                options,
                new Session(session, Credentials.none().withHeader(name, value).forChannels()));
    }

    /**
     * Returns once a broker has described the cluster, and at once after that. Use it before a producer whose block timeout is
     * too short for a first connection. Throws {@link LograftException} if no broker answers within the request timeout.
     */
    public void awaitMetadata() {
        checkOpen();
        new OffsetQuestions(session, options.requestTimeout().toMillis()).awaitFirstView();
    }

    /** A producer with the safe defaults: idempotent, acks from all in-sync replicas. */
    public Producer producer() {
        return producer(ProducerOptions.defaults());
    }

    /** A producer; several may be open at once. */
    public Producer producer(ProducerOptions producerOptions) {
        checkOpen();
        Producer producer = new Producer(session, producerOptions);
        producers.removeIf(Producer::hasEnded);
        producers.add(producer);
        return producer;
    }

    /** A producer of objects, with the safe defaults. */
    public <K, V> TypedProducer<K, V> producer(Serializer<K> keys, Serializer<V> values) {
        return producer(keys, values, ProducerOptions.defaults());
    }

    /** A producer of objects. */
    public <K, V> TypedProducer<K, V> producer(
            Serializer<K> keys, Serializer<V> values, ProducerOptions producerOptions) {
        return new TypedProducer<>(producer(producerOptions), keys, values);
    }

    /**
     * A producer whose records are written once by its name and their sequences, even if another process sends them
     * again.
     */
    public NamedProducer namedProducer(String name, ProducerOptions producerOptions) {
        checkOpen();
        NamedProducer producer = new NamedProducer(session, name, producerOptions);
        namedProducers.removeIf(NamedProducer::hasEnded);
        namedProducers.add(producer);
        return producer;
    }

    /**
     * How far {@link #namedProducer producers of a name} have come: the last sequence that each partition of a topic
     * has of it, 0 where none is remembered. All records up to there are written in that partition; in another one some
     * of them may be missing. So it tells where to go on for a topic of one partition, or an application that knows the
     * partition of each record; others keep the sequence up to which all records were acknowledged.
     */
    public Map<TopicPartition, Long> lastSequences(String name, String topic) {
        checkOpen();
        return new OffsetQuestions(session, options.requestTimeout().toMillis()).lastSequences(name, topic);
    }

    /**
     * A producer of transactions, which may stay open for a minute. Fences earlier producers of the id, and waits until
     * their open transaction is aborted.
     */
    public TransactionalProducer transactionalProducer(String transactionalId) {
        return transactionalProducer(transactionalId, TRANSACTION_TIMEOUT, ProducerOptions.defaults());
    }

    /** The same; a transaction that is open for longer than {@code timeout} is aborted. */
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
     * A stage that reads in a group, processes and writes exactly once. Each running instance needs a transactional id of
     * its own, and should keep it across restarts.
     */
    public ExactlyOnceStage stage(String group, String transactionalId) {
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

    /** A consumer with defaults, without partitions yet. */
    public Consumer consumer() {
        return consumer(ConsumerOptions.defaults());
    }

    /** A consumer without partitions yet; several may be open at once. */
    public Consumer consumer(ConsumerOptions consumerOptions) {
        return newConsumer(null, consumerOptions, ReadMemory.UNBOUNDED);
    }

    /** A consumer for a group, with defaults; joins it when it subscribes. */
    public Consumer consumer(String group) {
        return consumer(group, ConsumerOptions.defaults());
    }

    /**
     * A consumer for a group: its committed offsets are where reading starts. Joins it when it subscribes; one that is
     * given its partitions by {@link Consumer#assign} commits without being a member, while the group has none.
     */
    public Consumer consumer(String group, ConsumerOptions consumerOptions) {
        return newConsumer(Objects.requireNonNull(group, "group"), consumerOptions, ReadMemory.UNBOUNDED);
    }

    /** A consumer of objects for a group, with defaults. Others are made by {@link TypedConsumer}'s constructor. */
    public <K, V> TypedConsumer<K, V> consumer(String group, Deserializer<K> keys, Deserializer<V> values) {
        return new TypedConsumer<>(consumer(group), keys, values);
    }

    /** A consumer whose batches stay within the given memory; for a group, if one is given. */
    public Consumer consumerWithin(ReadMemory memory, Optional<String> group, ConsumerOptions consumerOptions) {
        return newConsumer(group.orElse(null), consumerOptions, memory);
    }

    private Consumer newConsumer(String group, ConsumerOptions consumerOptions, ReadMemory memory) {
        checkOpen();
        consumers.removeIf(Consumer::isClosed);
        Consumer consumer = new Consumer(session, group, consumerOptions, options.requestTimeout(), memory);
        consumers.add(consumer);
        return consumer;
    }

    /** A worker of a queue, with defaults. It joins the queue when it subscribes, or first asks for records. */
    public QueueConsumer queue(String name) {
        return queue(name, QueueOptions.defaults());
    }

    /** A worker of a queue; several may be open at once. */
    public QueueConsumer queue(String name, QueueOptions queueOptions) {
        checkOpen();
        workers.removeIf(QueueConsumer::isClosed);
        QueueConsumer worker = new QueueConsumer(session, queues(), ConsumerRecord::new, name, queueOptions);
        workers.add(worker);
        return worker;
    }

    /** The operations on queues. */
    public Queues queues() {
        return admin.queues();
    }

    /** The admin client, always the same one. */
    public Admin admin() {
        return admin;
    }

    /** Sends the producers' waiting records, and ends all connections. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            // Handlers that are still running may need the producers.
            workers.forEach(QueueConsumer::close);
            stages.forEach(ExactlyOnceStage::close);
            transactionalProducers.forEach(TransactionalProducer::close);
            producers.forEach(Producer::close);
            namedProducers.forEach(NamedProducer::close);
            consumers.forEach(Consumer::close);
            session.close();
        }
    }

    ClientObservers observers() {
        return session.observers();
    }

    /** Records of all producers whose outcome is not known yet. */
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
                .filter(consumer -> !consumer.isClosed() && consumer.groupName().equals(group))
                .mapToLong(Consumer::observedLag)
                .sum();
    }

    private void checkOpen() {
        if (isClosed.get()) {
            throw new IllegalStateException("the connection is closed");
        }
    }
}
