package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchWait;
import io.lograft.bench.cluster.LograftBenchCluster;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.KafkaLoadDriver;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchTrial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The benchmark cases for consumer group joins, queues, transactions and mirrors. */
final class FeatureBenchmarks {
    private FeatureBenchmarks() {}

    static void join(BenchTrial trial) throws Exception {
        String topic = trial.sharedTopic(
                ThroughputBenchmarks.PARTITIONS,
                Map.of(),
                name -> MaxThroughputLoad.fill(trial.driver(), name, BenchPayload.SMALL, 60));
        trial.time(
                "until the first record",
                () -> MaxThroughputLoad.read(trial.closeAtEnd(trial.driver().member(topic, trial.newName())), 1));
    }

    /** Workers that do nothing take records from three partitions. The time begins with the first record. */
    static void queue(BenchTrial trial) throws Exception {
        int count = trial.options().scaled(trial.options().number("RECORDS", 1_000_000));
        String topic = trial.sharedTopic(
                3, Map.of(), name -> MaxThroughputLoad.fill(trial.kafkaClient(), name, BenchPayload.SMALL, count));
        String queue = trial.newName();
        trial.driver().createQueue(topic, queue);
        AtomicLong taken = new AtomicLong();
        AtomicLong firstNs = new AtomicLong();
        long timeNs = trial.options().time(5).toNanos();
        List<Callable<Void>> workers = new ArrayList<>();
        while (workers.size() < trial.options().number("WORKERS", 3)) {
            BenchClientAdapter.Reader worker = trial.closeAtEnd(trial.driver().worker(topic, queue));
            workers.add(() -> {
                while (taken.get() < count && (firstNs.get() == 0 || System.nanoTime() - firstNs.get() < timeNs)) {
                    worker.poll(value -> {
                        if (taken.getAndIncrement() == 0) {
                            firstNs.set(System.nanoTime());
                        }
                    });
                }
                return null;
            });
        }
        trial.meter(() -> {
            MaxThroughputLoad.runInParallel(workers);
            trial.figure("taken, " + BenchSample.RATE, taken.get() * 1e6 / (System.nanoTime() - firstNs.get()));
            return taken.get();
        });
        trial.omit(BenchSample.RATE);
    }

    /** Transactions follow each other without a pause. Each writes one record to each partition. */
    static void transactions(BenchTrial trial, int partitions) throws Exception {
        String topic = trial.sharedTopic(partitions, Map.of(), name -> {});
        KafkaProducer<byte[], byte[]> producer =
                trial.closeAtEnd(trial.kafkaClient().producer(Map.of("transactional.id", trial.newName())));
        producer.initTransactions();
        Histogram micros = new Histogram(3);
        trial.meter(() -> {
            long endNs = System.nanoTime() + trial.options().time(3).toNanos();
            for (long startNs = System.nanoTime(); startNs - endNs < 0; startNs = System.nanoTime()) {
                producer.beginTransaction();
                for (int partition = 0; partition < partitions; partition++) {
                    producer.send(new ProducerRecord<>(topic, partition, null, BenchPayload.SMALL.value(partition)));
                }
                producer.commitTransaction();
                micros.recordValue((System.nanoTime() - startNs) / 1000);
            }
            return micros.getTotalCount() * partitions;
        });
        trial.figure(BenchSample.P50, micros.getValueAtPercentile(50) / 1e3);
        trial.figure(BenchSample.P99, micros.getValueAtPercentile(99) / 1e3);
    }

    /** A new Lograft broker copies a backlog from a Kafka broker. The time includes the command's start. */
    static void mirror(BenchTrial trial) throws Exception {
        int count = trial.options().scaled(trial.options().number("RECORDS", 5_000_000));
        BenchCluster source = trial.kafka();
        String addresses = source.kafkaAddresses();
        String topic = "backlog";
        if (!source.topics().names().contains(topic)) {
            source.topics().create(topic, ThroughputBenchmarks.PARTITIONS, Map.of());
            BenchClientAdapter.Batching batching =
                    BenchClientAdapter.Batching.LARGE.with(trial.options().text("CODEC", "lz4"));
            MaxThroughputLoad.write(
                    trial.closeAtEnd(
                            new KafkaLoadDriver(Map.of("bootstrap.servers", addresses)).writer(topic, batching)),
                    BenchPayload.SMALL::value,
                    count,
                    Duration.ofDays(1));
        }
        LograftBenchCluster target = trial.lograft();
        trial.meter(() -> {
            target.commandLine("mirror", "create", "bench", "--from", addresses, "--topic", topic);
            BenchWait.await("the target has every record", () -> target.topics().recordCount(topic) >= count);
            return count;
        });
        trial.omit(BenchSample.CLIENT_CPU);
        trial.discardBrokers();
    }
}
