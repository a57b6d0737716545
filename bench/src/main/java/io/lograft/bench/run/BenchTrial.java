package io.lograft.bench.run;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.cluster.BenchTopicAdmin;
import io.lograft.bench.cluster.LograftBenchCluster;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.FixedRateLoad;
import io.lograft.bench.load.KafkaLoadDriver;
import io.lograft.bench.load.SdkLoadDriver;
import io.lograft.bench.report.BenchSample;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One round of a benchmark case against either Kafka or Lograft. It provides the brokers, client and topics, and
 * collects the measurements.
 */
public final class BenchTrial {
    private static final AtomicInteger NAMES = new AtomicInteger();

    /** Brokers delete a topic's files after they have responded, which must not affect the next trial. */
    private static final Duration DELETION = Duration.ofMillis(600);

    private final BenchEnvironment workbench;
    private final BenchOptions options;
    private final RunningBenchClusters clusters;
    private final BenchmarkedSystem contender;
    private final Map<String, Double> figures = new LinkedHashMap<>();
    private final Deque<Closeable> resources = new ConcurrentLinkedDeque<>();
    private final Set<String> ownTopics = new HashSet<>();
    private BenchClientAdapter driver;

    /** Work whose cost is measured. It returns the number of its records. */
    public interface Work {
        long run() throws Exception;
    }

    /** Fills a new topic. */
    public interface Filling {
        void fill(String topic) throws Exception;
    }

    BenchTrial(
            BenchEnvironment workbench,
            BenchOptions options,
            RunningBenchClusters clusters,
            BenchmarkedSystem contender) {
        this.workbench = workbench;
        this.options = options;
        this.clusters = clusters;
        this.contender = contender;
    }

    public BenchEnvironment workbench() {
        return workbench;
    }

    public BenchOptions options() {
        return options;
    }

    public BenchCluster brokers() throws Exception {
        return clusters.of(contender);
    }

    public LograftBenchCluster lograft() throws Exception {
        return (LograftBenchCluster) clusters.of(BenchmarkedSystem.SDK);
    }

    public BenchCluster kafka() throws Exception {
        return clusters.of(BenchmarkedSystem.KAFKA);
    }

    /** Deletes the cluster, so that the next use starts a new one. */
    public void discardBrokers() throws IOException {
        closeResources();
        ownTopics.clear();
        clusters.discard(contender);
    }

    public BenchClientAdapter driver() throws Exception {
        if (driver == null) {
            driver = closeAtEnd(
                    contender == BenchmarkedSystem.SDK
                            ? new SdkLoadDriver(lograft().grpcAddresses())
                            : kafkaClient());
        }
        return driver;
    }

    /** Returns a driver for Kafka's client, whichever client is being measured. */
    public KafkaLoadDriver kafkaClient() throws Exception {
        return new KafkaLoadDriver(brokers().kafkaAddresses());
    }

    /** Closes the resource at the end of the trial. */
    public <T extends Closeable> T closeAtEnd(T resource) {
        resources.push(resource);
        return resource;
    }

    /** A name that no other topic or group of the run has. */
    public String newName() {
        return "bench-" + NAMES.incrementAndGet();
    }

    /** Creates a topic, which is deleted at the end of the trial. */
    public String newTopic(int partitions, Map<String, String> settings) throws Exception {
        String name = newName();
        brokers().topics().create(name, partitions, settings);
        ownTopics.add(name);
        return name;
    }

    /** A topic that all rounds of the case use. The first of them creates and fills it. */
    public String sharedTopic(int partitions, Map<String, String> settings, Filling filling) throws Exception {
        BenchTopicAdmin topics = brokers().topics();
        Optional<String> existing = topics.names().stream()
                .filter(name -> name.startsWith("shared-"))
                .findFirst();
        if (existing.isPresent()) {
            return existing.get();
        }
        String name = "shared-" + newName();
        topics.create(name, partitions, settings);
        filling.fill(name);
        return name;
    }

    public void figure(String name, double value) {
        figures.put(name, value);
    }

    /** Notes how many milliseconds a phase takes. */
    public void time(String name, FixedRateLoad.Phase phase) throws Exception {
        long startNs = System.nanoTime();
        phase.run();
        figure(name + ", ms", (System.nanoTime() - startNs) / 1e6);
    }

    /** Notes the rate of the work, and the CPU time that brokers and client take for each of its records. */
    public void meter(Work work) throws Exception {
        List<Long> pids = brokers().pids();
        List<Long> self = List.of(ProcessHandle.current().pid());
        BenchProcessUsage brokersBefore = BenchProcessUsage.of(pids);
        BenchProcessUsage clientBefore = BenchProcessUsage.of(self);
        long startNs = System.nanoTime();
        double records = (double) work.run();
        double ms = (System.nanoTime() - startNs) / 1e6;
        BenchProcessUsage brokers = BenchProcessUsage.of(pids).since(brokersBefore);
        BenchProcessUsage client = BenchProcessUsage.of(self).since(clientBefore);
        figure(BenchSample.RATE, records / ms);
        figure(BenchSample.BROKER_CPU, brokers.workMicros() / records);
        figure(BenchSample.CLIENT_CPU, client.workMicros() / records);
        double compilers = (double) (brokers.compilerMicros() + client.compilerMicros());
        figure(BenchSample.COMPILING, compilers / Math.max(1, compilers + brokers.workMicros() + client.workMicros()));
    }

    /** Leaves out figures of {@link #meter} that mean nothing in this case. */
    public void omit(String... names) {
        List.of(names).forEach(figures::remove);
    }

    Map<String, Double> figures() {
        return figures;
    }

    /** Closes the clients, and deletes the trial's topics. */
    void end() throws Exception {
        closeResources();
        if (!ownTopics.isEmpty()) {
            brokers().topics().delete(ownTopics);
            Thread.sleep(DELETION);
        }
    }

    /** Closes the clients now. A later use gets a new driver. */
    public void closeResources() throws IOException {
        driver = null;
        for (Closeable resource = resources.poll(); resource != null; resource = resources.poll()) {
            resource.close();
        }
    }
}
