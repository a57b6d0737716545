package io.lograft.bench.run;

import io.lograft.bench.cluster.BenchCluster;
import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.cluster.BenchProfiler;
import io.lograft.bench.cluster.BenchTopicAdmin;
import io.lograft.bench.cluster.LograftBenchCluster;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.KafkaLoadDriver;
import io.lograft.bench.load.SdkLoadDriver;
import io.lograft.bench.report.BenchSample;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One round of a benchmark case against either Kafka or Lograft. It provides the brokers, client and topics, and
 * collects the measurements.
 */
public final class BenchTrial {
    private static final AtomicInteger NAMES = new AtomicInteger();

    /** Brokers delete a topic's files after they have responded, which must not affect the next trial. */
    private static final Duration DELETION = Duration.ofMillis(550);

    private static final Duration DELETION_PER_PARTITION = Duration.ofMillis(8);

    /** An idle broker whose memory falls by this much has collected its garbage. */
    private static final double RELEASE_MIB_MIN = 64;

    private final BenchEnvironment workbench;
    private final BenchOptions options;
    private final RunningBenchClusters clusters;
    private final BenchmarkedSystem contender;
    private final Optional<Profile> profile;
    private final Map<String, Double> figures = new LinkedHashMap<>();
    private final Deque<Closeable> resources = new ConcurrentLinkedDeque<>();
    private final Set<String> ownTopics = new HashSet<>();
    private int ownPartitions;
    private BenchClientAdapter driver;

    /** Work whose cost is measured. It returns the number of its records. */
    public interface Work {
        long run() throws Exception;
    }

    /** Fills a new topic. */
    public interface Filling {
        void fill(String topic) throws Exception;
    }

    /** The profiler that samples one broker during the measured work, and the title of its files. */
    record Profile(BenchProfiler profiler, String title) {}

    BenchTrial(
            BenchEnvironment workbench,
            BenchOptions options,
            RunningBenchClusters clusters,
            BenchmarkedSystem contender,
            Optional<Profile> profile) {
        this.profile = profile;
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

    public BenchmarkedSystem contender() {
        return contender;
    }

    public BenchCluster brokers() throws Exception {
        return clusters.of(contender);
    }

    public LograftBenchCluster lograft() throws Exception {
        return (LograftBenchCluster) clusters.of(contender.usesSdk() ? contender : BenchmarkedSystem.SDK);
    }

    /** Returns the cluster of the system that is not being measured. */
    public BenchCluster otherBrokers() throws Exception {
        return clusters.of(contender.hasKafkaBrokers() ? BenchmarkedSystem.SDK : BenchmarkedSystem.KAFKA);
    }

    /** Deletes the cluster, so that the next use starts a new one. */
    public void discardBrokers() throws IOException {
        closeResources();
        ownTopics.clear();
        clusters.discard(contender);
    }

    public BenchClientAdapter driver() throws Exception {
        if (driver == null) {
            driver = closeAtEnd(contender.usesSdk() ? sdk() : kafkaClient());
        }
        return driver;
    }

    /** Returns a driver for Kafka's client, whichever client is being measured. */
    public KafkaLoadDriver kafkaClient() throws Exception {
        return new KafkaLoadDriver(brokers().kafkaClientSettings());
    }

    /** Returns a new driver for Lograft's SDK, which the caller closes. */
    public SdkLoadDriver sdk() throws Exception {
        return new SdkLoadDriver(lograft().grpcAddresses(), lograft().credentials());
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
        createTopic(name, partitions, settings);
        deleteAtEnd(name, partitions);
        return name;
    }

    /** Deletes a topic at the end of the trial, and waits for its files to go. */
    public void deleteAtEnd(String topic, int partitions) {
        ownTopics.add(topic);
        ownPartitions += partitions;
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
        createTopic(name, partitions, settings);
        filling.fill(name);
        return name;
    }

    private void createTopic(String name, int partitions, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>();
        if (options.has("MODE")) {
            all.putAll(brokers().flushModeSettings(options.text("MODE", "")));
        }
        if (contender == BenchmarkedSystem.KAFKA_FSYNC) {
            all.put("flush.messages", "1");
        }
        all.putAll(settings);
        brokers().topics().create(name, partitions, all);
    }

    public void figure(String name, double value) {
        figures.put(name, value);
    }

    /** Notes the rate of the work, and the CPU time that brokers and client take for each of its records. */
    public void meter(Work work) throws Exception {
        List<Long> pids = brokers().pids();
        List<Long> self = List.of(ProcessHandle.current().pid());
        if (profile.isPresent()) {
            profile.get().profiler().start(pids.getLast());
        }
        Map<Long, Double> othersBefore = clusters.memoryOfOthers(contender);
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
        figure(BenchSample.COMPILING, brokers.plus(client).compilingShare());
        noteReleaseSince(othersBefore);
        if (profile.isPresent()) {
            profile.get().profiler().stop(pids.getLast(), profile.get().title());
        }
    }

    /** Notes how warm the client and the brokers are during a phase. A broker that ends in the phase does not count. */
    public <T> T watchCompilers(Callable<T> phase) throws Exception {
        Map<Long, Double> othersBefore = clusters.memoryOfOthers(contender);
        Map<Long, BenchProcessUsage> before = usageByProcess();
        T result = phase.call();
        BenchProcessUsage all = usageByProcess().entrySet().stream()
                .map(now -> now.getValue().since(before.getOrDefault(now.getKey(), BenchProcessUsage.NONE)))
                .reduce(BenchProcessUsage.NONE, BenchProcessUsage::plus);
        figure(BenchSample.COMPILING, all.compilingShare());
        noteReleaseSince(othersBefore);
        return result;
    }

    private void noteReleaseSince(Map<Long, Double> othersBefore) throws IOException {
        if (clusters.memoryOfOthers(contender).entrySet().stream()
                .anyMatch(now -> othersBefore.getOrDefault(now.getKey(), 0.0) - now.getValue() >= RELEASE_MIB_MIN)) {
            figure(BenchSample.DISTURBED, 1);
        }
    }

    private Map<Long, BenchProcessUsage> usageByProcess() throws Exception {
        List<Long> pids = new ArrayList<>(brokers().pids());
        pids.add(ProcessHandle.current().pid());
        Map<Long, BenchProcessUsage> usage = new HashMap<>();
        for (long pid : pids) {
            usage.put(pid, BenchProcessUsage.of(List.of(pid)));
        }
        return usage;
    }

    /** Leaves out figures of {@link #meter} that mean nothing in this case. */
    public void omit(String... names) {
        List.of(names).forEach(figures::remove);
    }

    /** The figures so far, which the case may change. */
    public Map<String, Double> figures() {
        return figures;
    }

    /** Closes the clients, and deletes the trial's topics. */
    void end() throws Exception {
        closeResources();
        if (!ownTopics.isEmpty()) {
            brokers().topics().delete(ownTopics);
            Thread.sleep(DELETION.plus(DELETION_PER_PARTITION.multipliedBy(ownPartitions)));
            brokers().awaitDeletionOf(ownTopics);
            // The file system would otherwise free the deleted blocks while the next system is measured.
            workbench.run("sync", "-f", brokers().directory().toString());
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
