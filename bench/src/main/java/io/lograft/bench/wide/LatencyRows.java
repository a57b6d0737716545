package io.lograft.bench.wide;

import static io.lograft.bench.wide.RowClients.VALUES;
import static io.lograft.bench.wide.RowFixtures.PARTITIONS;
import static io.lograft.bench.wide.WideRow.both;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.cases.BrokerFailureBenchmarks;
import io.lograft.bench.cases.LatencyBenchmarks;
import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchTrial;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The rows that write at a fixed rate, and measure the latency or count what a record costs. */
final class LatencyRows {
    private static final String SWITCHES = "context switches a record";
    private static final String FSYNCS = "fsyncs a record";

    private LatencyRows() {}

    static List<WideRow> all() {
        return List.of(
                both("keyed records, 5,000/s to one partition", BenchSample.P99, keyed(1)),
                both("keyed records, 5,000/s to 100 partitions", BenchSample.P99, keyed(100)),
                both("keyed records, 5,000/s to 1,000 partitions", BenchSample.P99, keyed(1_000)),
                both("keyed records, 5,000/s to 1,000 partitions in the simulated cloud", BenchSample.P99, keyed(1_000))
                        .on(BenchClusterSpec.CLOUD)
                        .needing(OutsideProgram.CC),
                both("200 producers with ten records/s each", BenchSample.P50, LatencyRows::smallProducers),
                both(
                        "the brokers' context switches at 2,000 records/s",
                        SWITCHES,
                        trial -> count(
                                trial,
                                SWITCHES,
                                () -> BenchProcessUsage.contextSwitches(
                                        trial.brokers().pids()))),
                own(
                        "the brokers' fsyncs at 2,000 records/s",
                        FSYNCS,
                        trial -> count(
                                trial, FSYNCS, () -> (long) trial.lograft().metric("lograft_flush_seconds_count"))),
                own(
                                "a light producer while 300 connections write at full speed",
                                BenchSample.P50,
                                LatencyRows::overload)
                        .lengthy());
    }

    private static BenchCase.Steps keyed(int partitions) {
        return trial -> LatencyBenchmarks.keyed(trial, 5_000, trial.options().scaled(partitions), 2);
    }

    /** Starts to write so many records a second, and to read them. */
    static FixedRateLoad start(BenchTrial trial, String topic, int rate) throws Exception {
        return LatencyBenchmarks.start(
                trial, topic, new FixedRateLoad.Workload(rate, VALUES, BenchClientAdapter.Batching.NO_LINGER));
    }

    /** The latency is the time until the acknowledgement. */
    private static void smallProducers(BenchTrial trial) throws Exception {
        String topic = trial.sharedTopic(24, Map.of(), _ -> {});
        Histogram micros = new ConcurrentHistogram(3);
        RowLoads.repeat(trial, trial.options().scaled(200), _ -> {
            KafkaProducer<byte[], byte[]> producer = RowClients.producer(trial, Map.of());
            // These records open the connections to all brokers.
            for (int partition = 0; partition < 3; partition++) {
                producer.send(new ProducerRecord<>(topic, partition, null, VALUES.value(0)));
            }
            producer.flush();
            return RowLoads.call(() -> {
                Thread.sleep(ThreadLocalRandom.current().nextInt(200));
                long startNs = System.nanoTime();
                producer.send(RowClients.anyRecord(topic)).get();
                micros.recordValue((System.nanoTime() - startNs) / 1000);
            });
        });
        trial.figure(BenchSample.P50, micros.getValueAtPercentile(50) / 1e3);
    }

    /** Counts vary much less than times, so they show what a change of the design gains. */
    private static void count(BenchTrial trial, String figure, BenchTrial.Work counter) throws Exception {
        FixedRateLoad load = start(trial, RowFixtures.topic(trial), 2_000);
        BrokerFailureBenchmarks.measureWithoutLoss(
                load,
                () -> trial.meter(() -> {
                    long countBefore = counter.run();
                    long recordsBefore = load.dueCount();
                    Thread.sleep(RowLoads.roundTime(trial));
                    long count = counter.run() - countBefore;
                    long records = load.dueCount() - recordsBefore;
                    trial.figure(figure, count / (double) records);
                    return records;
                }));
    }

    /** Each connection keeps 2 MiB in flight. */
    private static void overload(BenchTrial trial) throws Exception {
        String topic = trial.newTopic(PARTITIONS, Map.of());
        List<Producer> producers = new ArrayList<>();
        while (producers.size() < trial.options().scaled(300)) {
            producers.add(RowClients.sdk(trial)
                    .producer(ProducerOptions.builder().bufferBytes(2 << 20).build()));
        }
        FixedRateLoad probe = start(trial, RowFixtures.topic(trial), 20);
        long endNs = System.nanoTime() + trial.options().time(8).toNanos();
        List<Callable<Void>> floods = producers.stream()
                .<Callable<Void>>map(producer -> () -> {
                    for (long number = 0; number == 0 || System.nanoTime() - endNs < 0; number++) {
                        producer.send(io.lograft.client.ProducerRecord.of(topic, BenchPayload.KIB.value(number)));
                    }
                    producer.flush();
                    RowLoads.expect("failed records", 0, producer.stats().failed());
                    return null;
                })
                .toList();
        trial.figure(
                BenchSample.P50,
                BrokerFailureBenchmarks.measureWithoutLoss(probe, () -> MaxThroughputLoad.runInParallel(floods))
                        .p50Ms());
    }
}
