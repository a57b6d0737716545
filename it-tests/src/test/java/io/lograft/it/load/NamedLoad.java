package io.lograft.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.NamedProducer;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Applications that write under a name, each in one run after the other: a run ends some records after one that failed, or
 * when some seconds have passed, and the next one sends everything again from the first record on that has no answer. Buffers are small, and
 * now and then records go to a topic that is made a little later. Readers of one group come and go meanwhile. In the end each
 * record must be in the log once, and in order, and the group must have seen it. The order of its life: {@link #start}, the faults, {@link #finish}, {@link #audit}, {@link #close}.
 */
public final class NamedLoad implements AutoCloseable {
    private static final int APPLICATIONS = 2;
    private static final int RECORDS_PER_SECOND = 400;
    /** One record of so many goes to a topic that is made late; so many records in a row share one. */
    private static final int LATE_EVERY = 10;

    private static final int RECORDS_PER_LATE_TOPIC = 20_000;
    private static final int KEYS = 50;
    private static final int LATE_MS_MAX = 3_000;
    /** So many records at most are sent behind one that failed, before the application looks. */
    private static final int UNNOTICED_MAX = 500;

    private static final Duration READING_MAX = Duration.ofMinutes(2);

    private final Lograft cluster;
    private final int recordsPerSecond;
    private final List<Application> applications = new ArrayList<>();
    private final GroupRuns group;
    private final AtomicReference<Throwable> broken = new AtomicReference<>();
    private volatile boolean isEnding;
    private volatile boolean isClosed;

    private NamedLoad(Lograft cluster, long seed, int recordsPerSecond) {
        this.cluster = cluster;
        this.recordsPerSecond = recordsPerSecond;
        this.group = GroupRuns.start(cluster, Pattern.compile("named.*"), seed);
    }

    /** Makes the topic and starts to write. */
    public static NamedLoad start(Lograft cluster, long seed) {
        return start(cluster, seed, RECORDS_PER_SECOND);
    }

    /**
     * Creates the topic, and starts applications that each write at this rate. With an even seed, the broker assigns
     * the group's partitions.
     */
    public static NamedLoad start(Lograft cluster, long seed, int recordsPerSecond) {
        NamedLoad load = new NamedLoad(cluster, seed, recordsPerSecond);
        load.create(topicOf("named", 1));
        for (int i = 0; i < APPLICATIONS; i++) {
            load.applications.add(load.new Application("named-" + i, new Random(seed + i)));
        }
        load.applications.forEach(application -> application.thread.start());
        return load;
    }

    /** No more new records; returns once all are answered as written. */
    public void finish(Duration timeout) throws InterruptedException {
        isEnding = true;
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Application application : applications) {
            application.thread.join(Math.max(1, (deadline - System.nanoTime()) / 1_000_000));
            if (broken.get() != null) {
                throw new AssertionError("a named producer's load broke", broken.get());
            }
            assertThat(application.thread.isAlive())
                    .as(application + " still has records without an answer")
                    .isFalse();
        }
    }

    /** Reads all that was written; throws where a record is missing, there twice, or out of order. Returns a summary. */
    public String audit() {
        Map<TopicPartition, Long> ends = new HashMap<>();
        applications.forEach(application -> ends.putAll(application.audit()));
        group.awaitAll(ends, READING_MAX);
        return "names         "
                + applications.stream().map(Application::toString).collect(Collectors.joining(", "))
                + ": each written once, in order, and seen by the group\n";
    }

    @Override
    public void close() {
        isClosed = true;
        group.close();
        applications.forEach(application -> application.thread.interrupt());
    }

    private void create(String topic) {
        while (!isClosed) {
            try {
                cluster.admin()
                        .createTopic(NewTopic.of(topic)
                                .withPartitions(3)
                                .withReplication(3)
                                .withConfig("min.insync.replicas", "2")
                                .withConfig("flush.mode", "commit"));
                return;
            } catch (LograftException e) {
                if (e.code() == ErrorCode.TOPIC_ALREADY_EXISTS) {
                    return;
                }
                // Brokers are down at the moment.
                LockSupport.parkNanos(200_000_000);
            }
        }
    }

    /** Where a record goes, each time that it is sent. */
    private static String topicOf(String name, int number) {
        return number % LATE_EVERY == 0 ? name + "-late-" + number / RECORDS_PER_LATE_TOPIC : "named";
    }

    private final class Application {
        private final String name;
        private final Random random;
        private final Thread thread;
        private final BitSet written = new BitSet();
        private final TreeSet<String> topics = new TreeSet<>();
        private int reached = 1;
        private int runs;

        Application(String name, Random random) {
            this.name = name;
            this.random = random;
            this.thread = new Thread(this::work, name);
            written.set(0);
        }

        private synchronized int firstWithoutAnswer() {
            return written.nextClearBit(0);
        }

        private synchronized void answered(int number) {
            written.set(number);
        }

        private void work() {
            try {
                while (!isClosed && (!isEnding || firstWithoutAnswer() < reached)) {
                    run();
                }
            } catch (RuntimeException | Error e) {
                broken.compareAndSet(null, e);
            }
        }

        private void run() {
            runs++;
            AtomicBoolean hasFailed = new AtomicBoolean();
            long endNs = System.nanoTime() + random.nextLong(10_000_000_000L);
            ProducerOptions options = ProducerOptions.builder()
                    .batchBytes(1_024 + random.nextInt(8_192))
                    .bufferBytes(16_384L + random.nextInt(50_000))
                    .blockTimeout(Duration.ofMillis(20 + random.nextInt(1_000)))
                    .deliveryTimeout(Duration.ofSeconds(2 + random.nextInt(20)))
                    .lingerMin(Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(50)))
                    .build();
            try (NamedProducer producer = cluster.namedProducer(name, options)) {
                int next = firstWithoutAnswer();
                int sentBehindFailure = 0;
                int unnoticed = random.nextInt(UNNOTICED_MAX);
                while (!isClosed
                        && sentBehindFailure <= unnoticed
                        && System.nanoTime() < endNs
                        && (!isEnding || next < reached)) {
                    int number = next++;
                    sentBehindFailure += hasFailed.get() ? 1 : 0;
                    String topic = topicOf(name, number);
                    if (topics.add(topic) && !topic.equals("named")) {
                        createLater(topic);
                    }
                    producer.send(record(topic, number), number, (metadata, failure) -> {
                        if (failure == null) {
                            answered(number);
                        } else {
                            hasFailed.set(true);
                        }
                    });
                    if (next > reached) {
                        reached = next;
                        LockSupport.parkNanos(1_000_000_000L / recordsPerSecond);
                    }
                }
                if (random.nextBoolean()) {
                    producer.close(Duration.ofMillis(random.nextInt(200)));
                }
            }
        }

        private void createLater(String topic) {
            int lateMs = random.nextInt(LATE_MS_MAX);
            Thread creator = new Thread(
                    () -> {
                        LockSupport.parkNanos(lateMs * 1_000_000L);
                        create(topic);
                    },
                    "create-" + topic);
            creator.setDaemon(true);
            creator.start();
        }

        private ProducerRecord record(String topic, int number) {
            return ProducerRecord.of(topic, name + number % KEYS, name + " " + number);
        }

        /** Returns the ends of all partitions. */
        private Map<TopicPartition, Long> audit() {
            Map<TopicPartition, Long> ends = new HashMap<>();
            BitSet found = new BitSet();
            found.set(0);
            try (Consumer consumer = cluster.consumer(ConsumerOptions.defaults())) {
                for (String topic : topics) {
                    for (int partition = 0; partition < 3; partition++) {
                        TopicPartition audited = new TopicPartition(topic, partition);
                        ends.put(audited, audit(consumer, audited, found));
                    }
                }
            }
            assertThat(found.nextClearBit(0))
                    .as("first record that " + this + " has not in the log")
                    .isEqualTo(reached);
            return ends;
        }

        private long audit(Consumer consumer, TopicPartition partition, BitSet found) {
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            consumer.assign(partition);
            consumer.seek(partition, 0);
            int last = 0;
            long next = 0;
            while (next < end) {
                for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
                    next = record.offset() + 1;
                    String text = new String(record.value(), StandardCharsets.UTF_8);
                    if (text.startsWith(name + " ")) {
                        int number = Integer.parseInt(text.substring(name.length() + 1));
                        assertThat(number)
                                .as(name + " in " + partition + " at offset " + record.offset())
                                .isGreaterThan(last);
                        last = number;
                        found.set(number);
                    }
                }
            }
            return end;
        }

        @Override
        public String toString() {
            return name + " with " + (reached - 1) + " records in " + runs + " runs";
        }
    }
}
