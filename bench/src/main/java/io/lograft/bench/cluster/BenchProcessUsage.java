package io.lograft.bench.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The CPU time of a set of processes, read from {@code /proc} for benchmarks. Static methods read their memory and
 * context switches.
 *
 * @param workMicros the CPU time without that of the JIT compilers
 */
public record BenchProcessUsage(long workMicros, long compilerMicros) {
    public static final BenchProcessUsage NONE = new BenchProcessUsage(0, 0);

    private static final long MICROS_PER_TICK = 10_000;
    private static final int OWN_TIME_FIELD = 11;

    public static BenchProcessUsage of(List<Long> pids) throws IOException {
        long all = 0;
        long compilers = 0;
        for (long pid : pids) {
            all += micros(Files.readString(proc(pid, "stat")));
            compilers += threadFiles(pid, "stat").stream()
                    .filter(stat -> stat.contains("CompilerThre"))
                    .mapToLong(stat -> micros(stat))
                    .sum();
        }
        return new BenchProcessUsage(all - compilers, compilers);
    }

    /**
     * Returns the usage since an earlier reading. The time of a compiler thread that has exited looks like work, and is
     * subtracted as far as it can be detected.
     */
    public BenchProcessUsage since(BenchProcessUsage earlier) {
        long compilers = compilerMicros - earlier.compilerMicros;
        return new BenchProcessUsage(workMicros - earlier.workMicros + Math.min(0, compilers), Math.max(0, compilers));
    }

    public BenchProcessUsage plus(BenchProcessUsage other) {
        return new BenchProcessUsage(workMicros + other.workMicros, compilerMicros + other.compilerMicros);
    }

    /** The share of the CPU time that the JIT compilers took. */
    public double compilingShare() {
        return compilerMicros / (double) Math.max(1, compilerMicros + workMicros);
    }

    /** The greatest resident memory among the processes: {@code VmRSS} is the present one, {@code VmHWM} the peak. */
    public static double memoryMib(List<Long> pids, String field) throws IOException {
        long kib = 0;
        for (long pid : pids) {
            kib = Math.max(kib, sum(Files.readString(proc(pid, "status")), field));
        }
        return kib / 1024.0;
    }

    public static long contextSwitches(List<Long> pids) throws IOException {
        long count = 0;
        for (long pid : pids) {
            count += sum(String.join("\n", threadFiles(pid, "status")), "ctxt_switches");
        }
        return count;
    }

    private static long sum(String text, String field) {
        return text.lines()
                .filter(line -> line.contains(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    private static List<String> threadFiles(long pid, String name) throws IOException {
        List<String> texts = new ArrayList<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(proc(pid, "task"))) {
            for (Path thread : threads) {
                try {
                    texts.add(Files.readString(thread.resolve(name), StandardCharsets.ISO_8859_1));
                } catch (IOException e) {
                    // The thread has ended since the directory was listed.
                }
            }
        }
        return texts;
    }

    /** The user time is followed by the system time. Fields are counted from the end of the name. */
    private static long micros(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[OWN_TIME_FIELD]) + Long.parseLong(fields[OWN_TIME_FIELD + 1])) * MICROS_PER_TICK;
    }

    private static Path proc(long pid, String name) {
        return Path.of("/proc", Long.toString(pid), name);
    }
}
