import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Fills the topics {@code jobs} (three partitions) and {@code single} (one), and times three share consumers at their
 * default settings on the first. Prints the case, a tab and the records per second. Arguments: the brokers' addresses,
 * the records for each of the two topics, and the milliseconds that a case takes at most.
 */
public final class KafkaQueues {
    private static final String TOPIC = "jobs";
    private static final int WORKERS = 3;
    private static final int KEYS = 10_000;
    private static final byte[] VALUE = new byte[100];
    private static final Duration POLL = Duration.ofMillis(50);
    private static final long PATIENCE_S = 120;

    private final AtomicLong taken = new AtomicLong();
    private final AtomicLong begunNs = new AtomicLong(Long.MIN_VALUE);
    private final AtomicLong endedNs = new AtomicLong(Long.MIN_VALUE);
    /** The clock starts when each worker has its first records, so that the time to join does not count. */
    private final Phaser joined = new Phaser(WORKERS);

    public static void main(String[] arguments) throws Exception {
        String bootstrap = arguments[0];
        long records = Long.parseLong(arguments[1]);
        long caseNs = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(arguments[3]));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.createTopics(List.of(topic(TOPIC, WORKERS), topic("single", 1))).all().get();
            List<AlterConfigOp> fromTheStart = List.of(
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET));
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, "warm-up"), fromTheStart,
                            new ConfigResource(ConfigResource.Type.GROUP, "measured"), fromTheStart))
                    .all()
                    .get();
        }
        fill(bootstrap, TOPIC, records);
        fill(bootstrap, "single", Long.parseLong(arguments[2]));
        new KafkaQueues().measure(bootstrap, "warm-up", records, caseNs);
        long rate = new KafkaQueues().measure(bootstrap, "measured", records, caseNs);
        System.out.println("3 workers on 3 partitions, Kafka's client\t" + rate);
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) 3).configs(Map.of("min.insync.replicas", "2"));
    }

    private static void fill(String bootstrap, String topic, long records) throws Exception {
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (long number = 0; number < records; number++) {
                byte[] key = Long.toString(number % KEYS).getBytes(StandardCharsets.UTF_8);
                producer.send(new ProducerRecord<>(topic, key, VALUE), (written, failed) -> failure.compareAndSet(null, failed));
            }
        }
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    private long measure(String bootstrap, String group, long records, long caseNs) throws Exception {
        List<Future<?>> workers = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            workers.add(CompletableFuture.runAsync(
                    () -> work(bootstrap, group, records, caseNs),
                    task -> Thread.ofPlatform().daemon().start(task)));
        }
        for (Future<?> worker : workers) {
            worker.get(PATIENCE_S, TimeUnit.SECONDS);
        }
        return Math.round(taken.get() * 1e9 / (endedNs.get() - begunNs.get()));
    }

    private void work(String bootstrap, String group, long records, long caseNs) {
        try (KafkaShareConsumer<byte[], byte[]> consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", group),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            int first = 0;
            while (first == 0) {
                first = consumer.poll(POLL).count();
            }
            taken.addAndGet(first);
            joined.arriveAndAwaitAdvance();
            begunNs.compareAndSet(Long.MIN_VALUE, System.nanoTime());
            while (taken.get() < records && System.nanoTime() - begunNs.get() < caseNs) {
                taken.addAndGet(consumer.poll(POLL).count());
            }
            consumer.commitSync().values().forEach(failure -> failure.ifPresent(cause -> {
                throw cause;
            }));
            endedNs.accumulateAndGet(System.nanoTime(), Math::max);
        }
    }
}
