package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.load.TailReadingLoad;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchTrial;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.LongFunction;

/** The benchmark cases that produce or consume at full speed. */
final class ThroughputBenchmarks {
    static final int PARTITIONS = 6;
    static final BenchClusterSpec RETAINING = new BenchClusterSpec(
            3,
            BenchClusterSpec.Hardware.LOCAL,
            BenchClusterSpec.Security.PLAINTEXT,
            Map.of("log.retention.check.interval.ms", "5000"));

    private static final int KEYED_PARTITIONS = 48;

    /** Lograft waits for 20 idle seconds, and the JVM trims the C library's memory every ten. */
    private static final int REST_SECONDS = 33;

    /** How long a round of writes lasts. */
    enum Round {
        /** Kafka's records need not reach the disk in this time. */
        SHORT(3, 4, 1L << 30),

        /** The kernel has to write Kafka's records during the round, as it does in production. */
        SUSTAINED(25, 25, 6L << 30);

        private final int largeBatchSeconds;
        private final int keyedSeconds;

        /** It bounds what a round puts on the disk for each replica, however fast the machine is. */
        private final long bytesMax;

        Round(int largeBatchSeconds, int keyedSeconds, long bytesMax) {
            this.largeBatchSeconds = largeBatchSeconds;
            this.keyedSeconds = keyedSeconds;
            this.bytesMax = bytesMax;
        }
    }

    private ThroughputBenchmarks() {}

    static void write(BenchTrial trial, BenchPayload payload, String codec, Round round) throws Exception {
        String topic = trial.newTopic(PARTITIONS, Map.of());
        BenchClientAdapter.Writer writer =
                trial.closeAtEnd(trial.driver().writer(topic, BenchClientAdapter.Batching.LARGE.with(codec)));
        writer.sendAndWait(payload.value(0));
        trial.meter(() -> MaxThroughputLoad.write(
                writer,
                payload::value,
                round.bytesMax / payload.value(0).length,
                trial.options().time(round.largeBatchSeconds)));
    }

    /** Writes as most applications do: with keys, to many partitions, and with the defaults of Kafka's producer. */
    static void writeKeyed(BenchTrial trial, Map<String, String> settings, Round round) throws Exception {
        String topic = trial.newTopic(KEYED_PARTITIONS, settings);
        BenchClientAdapter.Writer writer =
                trial.closeAtEnd(trial.driver().writer(topic, BenchClientAdapter.Batching.DEFAULT));
        LongFunction<byte[]> keys = number -> ("k" + number).getBytes(StandardCharsets.UTF_8);
        // Kafka's followers need up to half a second to begin fetching a new partition, which must not count.
        MaxThroughputLoad.write(writer, keys, BenchPayload.KIB::value, 20 * KEYED_PARTITIONS, Duration.ofMinutes(1));
        trial.meter(() -> MaxThroughputLoad.write(
                writer,
                keys,
                BenchPayload.KIB::value,
                round.bytesMax >> 10,
                trial.options().time(round.keyedSeconds)));
    }

    /**
     * Measures consume throughput. Kafka's client fills the topic for all systems. A single group reads it three times,
     * so that a round lasts long enough.
     */
    static void read(BenchTrial trial, int groups) throws Exception {
        int count = trial.options().scaled(trial.options().number("RECORDS", 500_000));
        String topic = trial.sharedTopic(PARTITIONS, Map.of(), name -> {
            MaxThroughputLoad.fill(trial.kafkaClient(), name, BenchPayload.KIB, count);
            // Kafka has left the records for the kernel to write, which must not happen during the reads.
            trial.workbench().run("sync", "-f", trial.brokers().directory().toString());
        });
        int passes = groups == 1 ? 3 : 1;
        List<List<Callable<Void>>> reads = new ArrayList<>();
        for (int pass = 0; pass < passes; pass++) {
            List<Callable<Void>> together = new ArrayList<>();
            for (int group = 0; group < groups; group++) {
                BenchClientAdapter.Reader reader =
                        trial.closeAtEnd(trial.driver().replay(topic, trial.newName()));
                together.add(() -> {
                    MaxThroughputLoad.read(reader, count);
                    return null;
                });
            }
            reads.add(together);
        }
        trial.meter(() -> {
            for (List<Callable<Void>> together : reads) {
                MaxThroughputLoad.runInParallel(together);
            }
            return (long) count * groups * passes;
        });
    }

    /** Measures how many records a second one producer writes and three groups read, at the same time. */
    static void writeAndReadTail(BenchTrial trial) throws Exception {
        String topic = trial.newTopic(PARTITIONS, Map.of());
        List<BenchClientAdapter.Reader> groups = new ArrayList<>();
        while (groups.size() < 3) {
            groups.add(trial.closeAtEnd(trial.driver().replay(topic, trial.newName())));
        }
        BenchClientAdapter.Writer writer =
                trial.closeAtEnd(trial.driver().writer(topic, BenchClientAdapter.Batching.LARGE));
        TailReadingLoad load = new TailReadingLoad(writer, groups);
        trial.meter(() -> load.run(Round.SHORT.bytesMax >> 10, trial.options().time(4)));
    }

    /** Measures the resident memory: its peak so far, after a fixed number of records, and after a rest. */
    static void memoryAfterBulk(BenchTrial trial) throws Exception {
        String topic = trial.newTopic(PARTITIONS, Map.of());
        int count = trial.options().scaled(trial.options().number("RECORDS", 750_000));
        MaxThroughputLoad.fill(trial.driver(), topic, BenchPayload.KIB, count);
        MaxThroughputLoad.read(trial.closeAtEnd(trial.driver().replay(topic, trial.newName())), count);
        List<Long> pids = trial.brokers().pids();
        trial.figure(BenchSample.MEMORY_PEAK, BenchProcessUsage.memoryMib(pids, "VmHWM"));
        trial.figure("a broker's resident memory as the traffic ends, MiB", BenchProcessUsage.memoryMib(pids, "VmRSS"));
        Thread.sleep(trial.options().time(REST_SECONDS));
        trial.figure(BenchSample.MEMORY_AT_REST, BenchProcessUsage.memoryMib(pids, "VmRSS"));
    }

    /** Writes for a minute to a topic whose retention keeps deleting. */
    static void endure(BenchTrial trial) throws Exception {
        String topic = trial.sharedTopic(
                PARTITIONS, Map.of("segment.bytes", "134217728", "retention.bytes", "268435456"), name -> {});
        BenchClientAdapter.Writer writer =
                trial.closeAtEnd(trial.driver().writer(topic, BenchClientAdapter.Batching.LARGE));
        trial.meter(() -> MaxThroughputLoad.write(
                writer,
                BenchPayload.KIB::value,
                Integer.MAX_VALUE,
                trial.options().time(60)));
        trial.figure(
                "memory of a broker, MiB",
                BenchProcessUsage.memoryMib(trial.brokers().pids(), "VmRSS"));
        trial.figure(
                "disk of all brokers, MiB",
                BenchEnvironment.sizeMib(trial.brokers().directory()));
    }
}
