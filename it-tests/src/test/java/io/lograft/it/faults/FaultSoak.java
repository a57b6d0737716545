package io.lograft.it.faults;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The course of a soak whose clients must go on after each fault. For one thread. */
final class FaultSoak {
    static final Duration HEALING_MAX = Duration.ofMinutes(5);

    /** Even a short run has every coordinator and partition recover its state. */
    private static final RandomFault FIRST_FAULT =
            new RandomFault(FaultKind.KILL_ALL, Faults.duration(FaultKind.KILL_ALL), false);

    private final ClusterProcesses brokers;
    private final Duration time;
    private final Path reports;
    private final Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);

    private FaultSoak(ClusterProcesses brokers, Duration time, Path reports) {
        this.brokers = brokers;
        this.time = time;
        this.reports = reports;
    }

    /** Takes its time from {@code -Dsoak.minutes}, and deletes the reports of an earlier run. */
    static FaultSoak prepare(ClusterProcesses brokers, String name) throws IOException {
        return prepare(brokers, name, Duration.ofSeconds(25));
    }

    /**
     * Prepares a soak test, and deletes the reports of an earlier run. The test lasts {@code usualTime} unless
     * {@code -Dsoak.minutes} is set.
     */
    static FaultSoak prepare(ClusterProcesses brokers, String name, Duration usualTime) throws IOException {
        Integer minutes = Integer.getInteger("soak.minutes");
        Path reports = Files.createDirectories(Path.of("target", name).toAbsolutePath());
        List<Path> old;
        try (Stream<Path> files = Files.list(reports)) {
            old = files.toList();
        }
        for (Path file : old) {
            Files.delete(file);
        }
        return new FaultSoak(brokers, minutes == null ? usualTime : Duration.ofMinutes(minutes), reports);
    }

    Duration time() {
        return time;
    }

    /** The directory for the summary and the logs. */
    Path reports() {
        return reports;
    }

    /** Returns a line for the summary, once the cluster has healed from the last fault. */
    String suffer(Lograft cluster, long seed, Consumer<String> journal, Runnable awaitProgress) {
        Random random = new Random(seed);
        Faults faults = new Faults(brokers, cluster, random);
        long endNs = System.nanoTime() + time.toNanos();
        int count = 0;
        for (; System.nanoTime() < endNs; count++) {
            RandomFault fault = count == 0 ? FIRST_FAULT : RandomFault.draw(brokers, random);
            journal.accept("fault: " + fault.kind().text());
            counts.merge(fault.kind(), 1, Integer::sum);
            int victim = fault.inject(faults);
            journal.accept("end of the fault of broker " + victim);
            if (!fault.isHasty()) {
                Faults.awaitHealth(cluster, brokers.remainingIds()::contains, HEALING_MAX);
                awaitProgress.run();
            }
            Faults.pause(RandomFault.extraTime(random));
        }
        Faults.awaitHealth(cluster, brokers.remainingIds()::contains, HEALING_MAX);
        awaitProgress.run();
        return "seed %d, %d faults in %d s, %s faults of the network%n"
                .formatted(seed, count, time.toSeconds(), brokers.isOnHosts() ? "with" : "without");
    }

    /** A line for each kind of fault so far, with its count. */
    String faultCounts() {
        return counts.entrySet().stream()
                .map(kind ->
                        "%5d  %s%n".formatted(kind.getValue(), kind.getKey().text()))
                .collect(Collectors.joining());
    }

    void keepBrokerLogs() throws IOException {
        for (int id : brokers.ids()) {
            Files.writeString(reports.resolve("broker-" + id + ".log"), brokers.said(id));
        }
    }

    void report(String summary) throws IOException {
        Files.writeString(reports.resolve("summary.txt"), summary);
        System.out.println(summary);
    }
}
