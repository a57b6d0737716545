package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.cluster.BenchWait;
import io.lograft.bench.cluster.LograftBenchCluster;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.load.SdkLoadDriver;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchTrial;
import java.io.Closeable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The benchmark case that compares a tiered topic with a local one, on three dedicated brokers. The object store is
 * S3Proxy on loopback.
 */
final class TieredStorageBenchmark {
    private TieredStorageBenchmark() {}

    static void compare(BenchTrial trial) throws Exception {
        LograftBenchCluster brokers = trial.closeAtEnd(new LograftBenchCluster(
                trial.workbench(),
                new BenchClusterSpec(
                        3, BenchClusterSpec.Hardware.LOCAL, BenchClusterSpec.Security.PLAINTEXT, startStore(trial))));
        brokers.start();
        BenchClientAdapter driver = trial.closeAtEnd(new SdkLoadDriver(brokers.grpcAddresses(), brokers.credentials()));
        int count = trial.options().scaled(trial.options().number("RECORDS", 1_000_000));
        // The second pass is warm, and its figures replace those of the first.
        for (String kind : List.of("local", "tiered", "local", "tiered")) {
            boolean isTiered = kind.equals("tiered");
            String topic = trial.newName();
            brokers.topics()
                    .create(
                            topic,
                            ThroughputBenchmarks.PARTITIONS,
                            isTiered
                                    ? Map.of("remote.storage.enable", "true", "remote.upload.interval.ms", "1000")
                                    : Map.of());
            BenchProcessUsage before = BenchProcessUsage.of(brokers.pids());
            MaxThroughputLoad.fill(driver, topic, BenchPayload.KIB, count);
            if (isTiered) {
                BenchWait.await("all records are uploaded", () -> total(brokers, topic, "remoteEnd") >= count);
            }
            trial.figure(
                    kind + " writes: " + BenchSample.BROKER_CPU,
                    (double) BenchProcessUsage.of(brokers.pids()).since(before).workMicros() / count);
            if (isTiered) {
                brokers.commandLine("topic", "alter", topic, "-c", "local.retention.ms=1");
                BenchWait.await("no record is local", () -> total(brokers, topic, "localStart") >= count);
            }
            try (BenchClientAdapter.Reader reader = driver.replay(topic, trial.newName())) {
                long startNs = System.nanoTime();
                MaxThroughputLoad.read(reader, count);
                trial.figure(kind + " reads: " + BenchSample.RATE, count * 1e6 / (System.nanoTime() - startNs));
            }
            brokers.topics().delete(Set.of(topic));
        }
    }

    /** The sum of a field over the topic's partitions. */
    private static long total(LograftBenchCluster brokers, String topic, String field) throws Exception {
        return Pattern.compile("\"" + field + "\":(\\d+)")
                .matcher(brokers.commandLine("--output", "json", "topic", "describe", topic))
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
    }

    /** Returns the settings with which brokers use the store. */
    private static Map<String, String> startStore(BenchTrial trial) throws Exception {
        BenchEnvironment workbench = trial.workbench();
        if (!Files.isDirectory(Path.of(workbench.source("target/s3proxy")))) {
            workbench.run("mvn", "-B", "-q", "generate-test-resources", "-pl", "it-tests/s3proxy");
        }
        Path directory = workbench.newDirectory("store");
        Files.createDirectories(directory.resolve("data/bench"));
        int port = workbench.freePort();
        String endpoint = "http://127.0.0.1:" + port;
        Path credentials = Files.writeString(directory.resolve("credentials"), "bench:secret-of-the-benchmark\n");
        Path settings = Files.write(
                directory.resolve("s3proxy.conf"),
                List.of(
                        "s3proxy.endpoint=" + endpoint,
                        "s3proxy.authorization=aws-v2-or-v4",
                        "s3proxy.identity=bench",
                        "s3proxy.credential=secret-of-the-benchmark",
                        "jclouds.provider=filesystem",
                        "jclouds.filesystem.basedir=" + directory.resolve("data")));
        Process store = workbench.start(
                "store",
                Map.of(),
                List.of(
                        BenchEnvironment.jdk("java"),
                        "-Xmx1g",
                        "-XX:+UseSerialGC",
                        "-cp",
                        workbench.source("target/s3proxy") + "/*",
                        "org.gaul.s3proxy.Main",
                        "--properties",
                        settings.toString()));
        trial.<Closeable>closeAtEnd(() -> {
            store.destroyForcibly().onExit().join();
            BenchEnvironment.delete(directory);
        });
        BenchWait.await("the store listens", () -> BenchEnvironment.listens(store, port));
        return Map.of(
                "remote.storage.url",
                "s3://bench/lograft",
                "remote.storage.endpoint",
                endpoint,
                "remote.storage.credentials",
                "file:" + credentials,
                "log.retention.check.interval.ms",
                "1000");
    }
}
