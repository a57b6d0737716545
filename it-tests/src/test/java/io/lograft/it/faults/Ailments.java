package io.lograft.it.faults;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.DiskFaults;
import io.lograft.it.fixtures.DiskFaults.Affected;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Random faults of disks and links that every broker lives through, so that what it leaks adds up. For one thread. */
final class Ailments {
    private static final List<FaultKind> OF_LINKS_AND_PAUSES = List.of(
            FaultKind.PAUSE_LEADER,
            FaultKind.PAUSE_CONTROLLER,
            FaultKind.MINORITY,
            FaultKind.DEAF,
            FaultKind.MUTE,
            FaultKind.NO_FOLLOWERS,
            FaultKind.NO_CONTROLLER,
            FaultKind.CONTROLLER_CUT,
            FaultKind.RESET,
            FaultKind.LOSS);
    private static final int DISK_SECONDS_MIN = 10;
    private static final int DISK_SECONDS_MAX = 30;
    private static final Duration SLOW_FSYNC = Duration.ofMillis(800);
    private static final Duration SLOW_CALL = Duration.ofMillis(20);

    private enum OfDisk {
        SLOW_FSYNCS("a log directory's fsyncs are slow"),
        SLOW("all of a broker's disk is slow"),
        HUNG_FSYNCS("a log directory's fsyncs hang"),
        HUNG("all of a broker's disk hangs");

        private final String text;

        OfDisk(String text) {
            this.text = text;
        }
    }

    private final ClusterProcesses brokers;
    private final Faults faults;
    private final Random random;
    private final Map<String, Integer> counts = new TreeMap<>();

    Ailments(ClusterProcesses brokers, Lograft cluster, long seed) {
        this.brokers = brokers;
        this.random = new Random(seed);
        this.faults = new Faults(brokers, cluster, random);
    }

    /** Begins a fault, lets it last and takes it back. Returns what it was. */
    String injectOne() {
        if (random.nextBoolean()) {
            OfDisk kind = OfDisk.values()[random.nextInt(OfDisk.values().length)];
            int victim = brokers.ids().get(random.nextInt(brokers.ids().size()));
            inject(kind, victim);
            return count(kind.text, victim);
        }
        FaultKind kind = OF_LINKS_AND_PAUSES.get(random.nextInt(OF_LINKS_AND_PAUSES.size()));
        Duration duration = Faults.duration(kind).plus(RandomFault.extraTime(random));
        return count(kind.text(), new RandomFault(kind, duration, false).inject(faults));
    }

    private void inject(OfDisk kind, int victim) {
        DiskFaults disk = brokers.disk(victim);
        Path logs = brokers.logDirectory(victim);
        switch (kind) {
            case SLOW_FSYNCS -> disk.slow(logs, Affected.FSYNCS, SLOW_FSYNC);
            case SLOW -> disk.slow(logs.getParent(), Affected.ALL, SLOW_CALL);
            case HUNG_FSYNCS -> disk.hang(logs, Affected.FSYNCS);
            case HUNG -> disk.hang(logs.getParent(), Affected.ALL);
        }
        Faults.pause(Duration.ofSeconds(random.nextInt(DISK_SECONDS_MIN, DISK_SECONDS_MAX)));
        disk.heal();
    }

    private String count(String kind, int victim) {
        counts.merge(kind, 1, Integer::sum);
        return kind + " (broker " + victim + ")";
    }

    /** A line for each kind of fault so far, with its count. */
    String counts() {
        return counts.entrySet().stream()
                .map(kind -> "%d times: %s%n".formatted(kind.getValue(), kind.getKey()))
                .collect(Collectors.joining());
    }
}
