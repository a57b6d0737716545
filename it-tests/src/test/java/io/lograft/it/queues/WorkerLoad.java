package io.lograft.it.queues;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.lograft.client.Lograft;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.QueueKeys;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.load.UnservedClientCheck;
import io.lograft.it.queues.QueueHistory.Job;
import io.lograft.it.queues.QueueHistory.Turn;
import io.lograft.it.queues.QueuePromises.BrokenPromise;
import io.lograft.record.Murmur2;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.slf4j.LoggerFactory;

/**
 * Jobs at a steady rate, and four workers on one queue with key order: two of the SDK and two of Kafka's client. One key
 * fails until the end. The order of its life: {@link #start}, the faults, {@link #finish}, {@link #close}. The methods
 * are for one thread.
 */
public final class WorkerLoad implements AutoCloseable {
    static final String QUEUE = "jobs";

    private static final String DEAD_LETTERS = "dlq.jobs";
    private static final int KEYS = 100;
    private static final int ATTEMPTS = 5;
    private static final Duration BACKOFF = Duration.ofMillis(200);
    private static final int DELAY_MS_MAX = 10_000;
    private static final int SHIFT_SECONDS_MIN = 30;
    /** Faults are shorter, so no record may fail. */
    private static final int PRODUCE_TIMEOUT_MS = 600_000;

    private final Lograft cluster;
    private final Map<String, Object> kafkaSettings;
    private final String topic;
    private final Path journal;
    private final JobBoard board = new JobBoard();
    private final Map<String, Thread> workers = new LinkedHashMap<>();
    private final AtomicReference<Throwable> broken = new AtomicReference<>();
    /** The writes without an outcome, by the number of their job. */
    private final NavigableMap<Integer, UnservedClientCheck.Wait> writes = new ConcurrentSkipListMap<>();

    private Optional<UnservedClientCheck> unserved = Optional.empty();
    private Thread writer;
    private volatile boolean isWriting = true;
    private volatile boolean isWorking = true;

    /** All turns are written to {@code journal} in the end. */
    public WorkerLoad(Lograft cluster, String kafkaAddress, Path journal) {
        this(cluster, Map.of("bootstrap.servers", kafkaAddress), TestTopic.NAME, journal);
    }

    /**
     * Creates a workload whose jobs are in {@code topic}, and whose Kafka clients all use {@code kafkaSettings}. Its
     * history is written to {@code journal} at the end.
     */
    public WorkerLoad(Lograft cluster, Map<String, Object> kafkaSettings, String topic, Path journal) {
        this.cluster = cluster;
        this.kafkaSettings = kafkaSettings;
        this.topic = topic;
        this.journal = journal;
    }

    /** Creates the topic and the queue, and starts the clients. */
    public void start(long seed, int jobsPerSecond) {
        // Each attempt that a fault makes fail would be a warning.
        ((Logger) LoggerFactory.getLogger("org.apache.kafka")).setLevel(Level.ERROR);
        TestTopic.create(cluster, topic);
        cluster.queues()
                .create(NewQueue.of(QUEUE, topic)
                        .withKeyOrder()
                        .withAttempts(ATTEMPTS)
                        .withBackoff(BACKOFF, Duration.ofSeconds(1))
                        .withDeadLetterTopic(DEAD_LETTERS)
                        .withSetting(QueueKeys.LEASE, Long.toString(JobBoard.LEASE.toMillis())));
        WorkerShifts shifts = new WorkerShifts(cluster, kafkaSettings, topic, board);
        hire("sdk-process", seed + 1, shifts::process);
        hire("sdk-receive", seed + 2, shifts::receive);
        hire("kafka-1", seed + 3, shifts::pollWithKafka);
        hire("kafka-2", seed + 4, shifts::pollWithKafka);
        writer = thread("job-writer", () -> write(new Random(seed), jobsPerSecond));
        unserved = Optional.of(
                UnservedClientCheck.start(cluster, topic, this::waits, cause -> broken.compareAndSet(null, cause)));
    }

    /** One worker alone may get no job for a while. But as long as jobs are written, some worker must get on. */
    private List<UnservedClientCheck.Wait> waits() {
        List<UnservedClientCheck.Wait> waits = new ArrayList<>();
        Optional.ofNullable(writes.firstEntry()).ifPresent(oldest -> waits.add(oldest.getValue()));
        if (isWriting) {
            waits.add(new UnservedClientCheck.Wait(
                    UnservedClientCheck.ANYWHERE, "the next verdict after " + confirmedCounts()));
        }
        return waits;
    }

    private void hire(String name, long seed, BiConsumer<String, BooleanSupplier> shift) {
        Random random = new Random(seed);
        workers.put(name, thread(name, () -> {
            while (isWorking) {
                long endMs =
                        System.currentTimeMillis() + 1_000L * random.nextInt(SHIFT_SECONDS_MIN, 3 * SHIFT_SECONDS_MIN);
                shift.accept(name, () -> isWorking && System.currentTimeMillis() < endMs);
            }
        }));
    }

    private Thread thread(String name, Runnable work) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .uncaughtExceptionHandler((thread, cause) -> broken.compareAndSet(null, cause))
                .start(work);
    }

    private void write(Random random, int jobsPerSecond) {
        Map<String, Object> settings = new HashMap<>(kafkaSettings);
        settings.put("delivery.timeout.ms", PRODUCE_TIMEOUT_MS);
        settings.put("max.block.ms", PRODUCE_TIMEOUT_MS);
        settings.put("linger.ms", 200);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int number = 0; isWriting; number++) {
                int key = random.nextInt(KEYS);
                long dueMs = random.nextInt(20) == 0 ? System.currentTimeMillis() + random.nextInt(DELAY_MS_MAX) : 0;
                send(producer, new Job(number, key == 0 ? JobBoard.STUCK_KEY : "key-" + key, dueMs));
                LockSupport.parkNanos(1_000_000_000L / jobsPerSecond);
            }
        }
    }

    private void send(KafkaProducer<String, String> producer, Job job) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, job.key(), JobBoard.valueOf(job));
        if (job.dueMs() != 0) {
            record.headers()
                    .add("lograft-deliver-at", Long.toString(job.dueMs()).getBytes(StandardCharsets.UTF_8));
        }
        int partition = Murmur2.partition(job.key().getBytes(StandardCharsets.UTF_8), TestTopic.PARTITIONS);
        writes.put(job.number(), new UnservedClientCheck.Wait(partition, "the write of job " + job.number()));
        producer.send(record, (written, failure) -> {
            writes.remove(job.number());
            if (failure == null) {
                board.acknowledged(job);
            } else {
                broken.compareAndSet(null, failure);
            }
        });
    }

    /** Returns once each worker has had another verdict confirmed. */
    public void awaitProgress(Duration timeout) {
        Map<String, Long> before = confirmedCounts();
        await(
                timeout,
                () -> "all workers go on from " + before + ": " + confirmedCounts(),
                () -> before.keySet().stream().allMatch(worker -> board.confirmedCount(worker) > before.get(worker)));
    }

    /** The number of confirmed verdicts, by worker. */
    public Map<String, Long> confirmedCounts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        workers.keySet().forEach(worker -> counts.put(worker, board.confirmedCount(worker)));
        return counts;
    }

    /** Ends the writing, lets the queue run empty, and fails if a promise is broken. Returns a summary. */
    public String finish(Duration timeout) {
        isWriting = false;
        await(timeout, () -> "the last job is written", () -> !writer.isAlive());
        await(
                timeout,
                () -> "all keys but the stuck one are finished: "
                        + cluster.queues().explain(QUEUE),
                () -> isQuiet(cluster.queues().describe(QUEUE))
                        && unfinishedKeys().stream().allMatch(JobBoard.STUCK_KEY::equals));
        long stuckCount = cluster.queues().describe(QUEUE).lag();
        board.fixKey();
        await(timeout, () -> "nothing is open: " + cluster.queues().explain(QUEUE), () -> {
            cluster.queues().retry(QUEUE, JobBoard.STUCK_KEY.getBytes(StandardCharsets.UTF_8));
            QueueDescription queue = cluster.queues().describe(QUEUE);
            return isQuiet(queue) && queue.lag() == 0;
        });
        isWorking = false;
        await(
                timeout,
                () -> "the workers have left",
                () -> workers.values().stream().noneMatch(Thread::isAlive));
        return judge(board.history(deadLetters())) + ", " + stuckCount + " jobs waited behind the stuck key";
    }

    private static boolean isQuiet(QueueDescription queue) {
        return queue.partitions().stream()
                .allMatch(partition ->
                        partition.startOffset() >= 0 && partition.lag() == partition.waiting() + partition.behind());
    }

    private Set<String> unfinishedKeys() {
        Set<Job> dead = Set.copyOf(deadLetters());
        Set<String> keys = new HashSet<>();
        board.unaccepted().stream().filter(job -> !dead.contains(job)).forEach(job -> keys.add(job.key()));
        return keys;
    }

    private List<Job> deadLetters() {
        List<Job> letters = new ArrayList<>();
        Map<String, Object> settings = new HashMap<>(kafkaSettings);
        settings.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(consumer.partitionsFor(DEAD_LETTERS).stream()
                    .map(partition -> new TopicPartition(DEAD_LETTERS, partition.partition()))
                    .toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            Eventually.holds(Duration.ofMinutes(1), "the dead letters are read", () -> {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(letter -> letters.add(JobBoard.jobOf(letter.key(), letter.value())));
                return ends.keySet().stream()
                        .allMatch(partition -> consumer.position(partition) >= ends.get(partition));
            });
        }
        return letters;
    }

    private String judge(QueueHistory history) {
        List<BrokenPromise> found = QueuePromises.check(history, BACKOFF.toMillis());
        assertThat(found.stream().limit(10).toList())
                .as("the first of %d broken promises; %s has all turns", found.size(), journal)
                .isEmpty();
        assertThat(history.deadLetters()).as("dead letters").isNotEmpty();
        return "no promise is broken: %d jobs, %d turns (%d not confirmed), %d dead letters, confirmed by worker %s"
                .formatted(
                        history.jobs().size(),
                        history.turns().size(),
                        history.turns().stream()
                                .filter(turn -> !turn.isConfirmed())
                                .count(),
                        history.deadLetters().size(),
                        confirmedCounts());
    }

    /** Fails at once if a client has stopped. */
    private void await(Duration timeout, Supplier<String> what, Callable<Boolean> condition) {
        Eventually.holds(timeout, what, () -> broken.get() != null || condition.call());
        if (broken.get() != null) {
            throw new AssertionError("a client of the queue has stopped", broken.get());
        }
    }

    @Override
    public void close() throws IOException {
        unserved.ifPresent(UnservedClientCheck::close);
        isWriting = false;
        isWorking = false;
        Files.write(
                journal,
                board.history(List.of()).turns().stream().map(Turn::toString).toList());
    }
}
