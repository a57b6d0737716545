package io.lograft.it.speed;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Prometheus;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * What all brokers have spent so far, from Linux's counters and their metrics.
 *
 * @param cpuMicros without the JIT compilers, whose work ends in a broker that runs long
 * @param wakeUps how often a thread has gone to sleep, and so had to be woken
 * @param segments the TCP segments of the whole machine
 */
record BrokerCosts(long cpuMicros, long wakeUps, long segments, long fsyncs) {
    private static final long MICROS_PER_TICK = 10_000;

    static BrokerCosts of(ClusterProcesses brokers) throws IOException {
        long ticks = 0;
        long wakeUps = 0;
        long fsyncs = 0;
        for (int id : brokers.ids()) {
            Path process = process(brokers, id);
            ticks += ticks(Files.readString(process.resolve("stat")));
            for (File task : process.resolve("task").toFile().listFiles()) {
                try {
                    String stat = Files.readString(task.toPath().resolve("stat"));
                    if (stat.contains("CompilerThre")) {
                        ticks -= ticks(stat);
                    } else {
                        wakeUps += status(task.toPath(), "voluntary_ctxt_switches");
                    }
                } catch (IOException failed) {
                    // A thread may end while it is read.
                    if (task.exists()) {
                        throw failed;
                    }
                }
            }
            fsyncs += (long) Prometheus.value(
                    Prometheus.get("http://" + brokers.httpAddress(id) + "/metrics"), "lograft_flush_seconds_count");
        }
        return new BrokerCosts(ticks * MICROS_PER_TICK, wakeUps, sentSegments(), fsyncs);
    }

    /** The most that any of the brokers has had. */
    static long residentMegabytesMax(ClusterProcesses brokers) throws IOException {
        long kib = 0;
        for (int id : brokers.ids()) {
            kib = Math.max(kib, status(process(brokers, id), "VmHWM"));
        }
        return kib * 1024 / 1_000_000;
    }

    String forEachSince(BrokerCosts before, double count) {
        return String.format(
                Locale.ROOT,
                "%.1f us of CPU time, %.2f wake-ups, %.2f TCP segments, %.2f fsyncs",
                (cpuMicros - before.cpuMicros) / count,
                (wakeUps - before.wakeUps) / count,
                (segments - before.segments) / count,
                (fsyncs - before.fsyncs) / count);
    }

    private static Path process(ClusterProcesses brokers, int id) {
        return Path.of("/proc", Long.toString(brokers.pid(id)));
    }

    /** The sum of user and system time. */
    private static long ticks(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
    }

    private static long status(Path task, String name) throws IOException {
        return Long.parseLong(lines(task.resolve("status"), name).getFirst().replaceAll("\\D", ""));
    }

    private static long sentSegments() throws IOException {
        List<String> table = lines(Path.of("/proc/net/snmp"), "Tcp");
        return Long.parseLong(table.getLast()
                .split(" ", -1)[List.of(table.getFirst().split(" ", -1)).indexOf("OutSegs")]);
    }

    private static List<String> lines(Path file, String name) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith(name + ":"))
                .toList();
    }
}
