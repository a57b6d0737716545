package io.lograft.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.CommittedEnds;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.LoggerFactory;

/**
 * Kafka's Java producers, which are idempotent, and a group of its consumers, on a topic of their own. In the end each record
 * must be in the log once, in order and where it was acknowledged, and the group must have read it. The order of its life:
 * {@link #start}, the faults, {@link #finish}, {@link #close}. The methods are for one thread.
 */
public final class KafkaLoad implements AutoCloseable {
    public static final String TOPIC = "kafka-load";

    private static final int PARTITIONS = 6;
    private static final int PRODUCERS = 2;
    private static final int READERS = 2;
    private static final int RECORDS_PER_SECOND = 500;
    /** Faults are shorter, so no record may fail. */
    private static final int TIMEOUT_MS = 600_000;

    private final Lograft cluster;
    private final int recordsPerSecond;
    private final Ledger ledger = new Ledger(PARTITIONS);
    private final List<Thread> writers = new ArrayList<>();
    private final List<KafkaReader> readers = new ArrayList<>();
    private final AtomicReference<Throwable> broken = new AtomicReference<>();
    private UnservedClientCheck unserved;
    private volatile boolean isEnding;

    private KafkaLoad(Lograft cluster, int recordsPerSecond) {
        this.cluster = cluster;
        this.recordsPerSecond = recordsPerSecond;
    }

    /** Creates the topic, and starts to write and to read. */
    public static KafkaLoad start(Lograft cluster, String address) {
        return start(cluster, Map.of("bootstrap.servers", address));
    }

    /** Creates the topic, and starts producers and consumers that all use these client settings. */
    public static KafkaLoad start(Lograft cluster, Map<String, Object> settings) {
        return start(cluster, settings, RECORDS_PER_SECOND);
    }

    /**
     * Creates the topic, and starts producers and consumers with these client settings. The rate is the total for all
     * producers.
     */
    public static KafkaLoad start(Lograft cluster, Map<String, Object> settings, int recordsPerSecond) {
        ReplicatedTopics.create(
                cluster.admin(), NewTopic.of(TOPIC).withPartitions(PARTITIONS).withReplication(3));
        // Each attempt that a fault makes fail would be a warning.
        ((Logger) LoggerFactory.getLogger("org.apache.kafka")).setLevel(Level.ERROR);
        KafkaLoad load = new KafkaLoad(cluster, recordsPerSecond);
        for (int lane = 0; lane < PRODUCERS; lane++) {
            int first = lane;
            load.writers.add(new Thread(() -> load.write(settings, first), "kafka-load-" + lane));
        }
        load.writers.forEach(Thread::start);
        for (int i = 0; i < READERS; i++) {
            load.readers.add(KafkaReader.start(settings, TOPIC, load.ledger, load::broke));
        }
        // The readers are left out, because after a fault their group may wait for a member's whole session timeout.
        load.unserved = UnservedClientCheck.start(cluster, TOPIC, load.ledger::waitingWrites, load::broke);
        return load;
    }

    private void broke(Throwable cause) {
        broken.compareAndSet(null, cause);
    }

    /** Records {@code first}, {@code first + PRODUCERS}, … */
    private void write(Map<String, Object> settings, int first) {
        Properties properties = new Properties();
        properties.putAll(settings);
        properties.put("delivery.timeout.ms", TIMEOUT_MS);
        properties.put("max.block.ms", TIMEOUT_MS);
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            long startedNs = System.nanoTime();
            for (int number = first; !isEnding; number += PRODUCERS) {
                send(producer, number);
                long dueNs = startedNs + number * 1_000_000_000L / recordsPerSecond;
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
        } catch (RuntimeException | Error e) {
            broke(e);
        }
    }

    private void send(KafkaProducer<byte[], byte[]> producer, int number) {
        ledger.sending(number);
        producer.send(new ProducerRecord<>(TOPIC, Payload.key(number), Payload.value(number)), (written, failure) -> {
            if (failure == null) {
                ledger.acknowledged(number, written.partition(), written.offset());
            } else {
                ledger.failed(number, failure.toString());
            }
        });
    }

    /** Fails if a client could not go on, or saw what must not be. */
    public void check() {
        Throwable cause = broken.get();
        if (cause != null) {
            throw new AssertionError("the load of Kafka's clients stopped: " + cause.getMessage(), cause);
        }
    }

    /** Waits until the group has read all that is committed now. A later fault could free a consumer that is stuck. */
    public void awaitReaders(Duration timeout) {
        Map<Integer, Long> ends = CommittedEnds.of(cluster, TOPIC);
        Eventually.holds(timeout, () -> "Kafka's consumers read up to " + ends + ", but stand at " + readers, () -> {
            check();
            return ledger.isSeenUpTo(ends);
        });
    }

    /** Ends the writing, waits until the group has read all, and looks for what is lost, doubled or out of order. */
    public Audit.Report finish(Duration timeout) {
        isEnding = true;
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Thread writer : writers) {
            join(writer, deadline);
        }
        awaitReaders(Duration.ofNanos(deadline - System.nanoTime()));
        assertThat(ledger.seenCount())
                .as("records that Kafka's consumers have read")
                .isEqualTo(CommittedEnds.total(cluster, TOPIC));
        Audit.Report report = Audit.run(cluster, TOPIC, ledger);
        report.assertClean();
        assertThat(report.failed())
                .as("records that failed, the first with: %s", ledger.firstFailure())
                .isZero();
        return report;
    }

    private static void join(Thread writer, long deadline) {
        try {
            TimeUnit.NANOSECONDS.timedJoin(writer, Math.max(1, deadline - System.nanoTime()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
        assertThat(writer.isAlive()).as("%s still writes", writer.getName()).isFalse();
    }

    @Override
    public void close() {
        isEnding = true;
        unserved.close();
        readers.forEach(KafkaReader::close);
        writers.forEach(Thread::interrupt);
    }
}
