package io.lograft.it.faults;

import io.lograft.client.Lograft;
import io.lograft.it.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The course of a soak whose clients must go on after each fault.
 *
 * @param reports the directory for its summary and logs
 */
record FaultSoak(ClusterProcesses brokers, Duration time, Path reports) {
    static final Duration HEALING_MAX = Duration.ofMinutes(5);

    /** Even a short run has every coordinator and partition recover its state. */
    private static final RandomFault FIRST_FAULT =
            new RandomFault(FaultKind.KILL_ALL, Faults.duration(FaultKind.KILL_ALL), false);

    /** Takes its time from {@code -Dsoak.minutes}, and deletes the reports of an earlier run. */
    static FaultSoak prepare(ClusterProcesses brokers, String name) throws IOException {
        Integer minutes = Integer.getInteger("soak.minutes");
        Path reports = Files.createDirectories(Path.of("target", name).toAbsolutePath());
        List<Path> old;
        try (Stream<Path> files = Files.list(reports)) {
            old = files.toList();
        }
        for (Path file : old) {
            Files.delete(file);
        }
        return new FaultSoak(brokers, minutes == null ? Duration.ofSeconds(25) : Duration.ofMinutes(minutes), reports);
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
            int victim = fault.inject(faults);
            journal.accept("end of the fault of broker " + victim);
            if (!fault.isHasty()) {
                Faults.awaitHealth(cluster, HEALING_MAX);
                awaitProgress.run();
            }
            Faults.pause(RandomFault.extraTime(random));
        }
        Faults.awaitHealth(cluster, HEALING_MAX);
        awaitProgress.run();
        return "seed %d, %d faults in %d s, %s faults of the network%n"
                .formatted(seed, count, time.toSeconds(), brokers.isOnHosts() ? "with" : "without");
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
