package io.lograft.it.mirror;

import io.lograft.it.fixtures.Eventually;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes transactions to {@code payments}, of which every third is aborted, and plain records to {@code latest}. */
final class SourceLoad implements AutoCloseable {
    private final KafkaProducer<String, String> plain;
    private final KafkaProducer<String, String> transactional;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> writing;
    private final AtomicInteger rounds = new AtomicInteger();

    SourceLoad(String address) {
        plain = MirrorChecks.producer(address, Map.of("compression.type", "lz4", "delivery.timeout.ms", "300000"));
        transactional = MirrorChecks.producer(
                address,
                Map.of(
                        "transactional.id",
                        "pay",
                        "compression.type",
                        "zstd",
                        "max.block.ms",
                        "300000",
                        "transaction.timeout.ms",
                        "300000",
                        "delivery.timeout.ms",
                        "300000"));
        transactional.initTransactions();
        writing = thread.scheduleWithFixedDelay(this::round, 0, 100, TimeUnit.MILLISECONDS);
    }

    private void round() {
        int round = rounds.get();
        transactional.beginTransaction();
        for (int i = 0; i < 10; i++) {
            var _ = transactional.send(new ProducerRecord<>("payments", "k" + i, round + "/" + i));
            var _ = plain.send(new ProducerRecord<>("latest", "k" + (round + i) % 25, round + "/" + i));
        }
        transactional.flush();
        if (round % 3 == 2) {
            transactional.abortTransaction();
        } else {
            transactional.commitTransaction();
        }
        rounds.incrementAndGet();
    }

    /** Fails with the cause if the load has ended. */
    void awaitRounds(int more) throws InterruptedException, ExecutionException {
        int goal = rounds.get() + more;
        Eventually.holds(MirrorChecks.PATIENCE, "the load goes on", () -> rounds.get() >= goal || writing.isDone());
        if (writing.isDone()) {
            writing.get();
        }
    }

    @Override
    public void close() {
        thread.close();
        plain.close();
        transactional.close();
    }
}
