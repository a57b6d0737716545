package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The heap, threads and open files of all brokers together, which a moving leader does not change. For one thread. */
final class ResourceUse {
    /** Until then, pools and the states of idle producers fill up to their bounds. */
    private static final Duration FILLING = Duration.ofMinutes(15);
    /** The median of so many samples stands for the beginning, and for the end. */
    private static final int COMPARED = 3;

    private static final double GROWTH_MAX = 1.1;

    private record Sample(Duration age, long heapKib, long threads, long files) {
        @Override
        public String toString() {
            return "minute %2d: %d KiB of live heap, %d threads, %d open files"
                    .formatted(age.toMinutes(), heapKib, threads, files);
        }
    }

    private final ClusterProcesses brokers;
    private final Path reports;
    private final long startedNs = System.nanoTime();
    private final List<Sample> samples = new ArrayList<>();

    /** Each sample leaves the brokers' objects by class in {@code reports}, which show what has grown. */
    ResourceUse(ClusterProcesses brokers, Path reports) {
        this.brokers = brokers;
        this.reports = reports;
    }

    /** Takes a sample, and returns it in words. */
    String sample() throws IOException {
        Duration age = Duration.ofNanos(System.nanoTime() - startedNs);
        long heapBytes = 0;
        long threads = 0;
        long files = 0;
        for (int id : brokers.ids()) {
            String objects = brokers.liveObjects(id);
            Files.writeString(reports.resolve("heap-%d-minute-%02d.txt".formatted(id, age.toMinutes())), objects);
            heapBytes += ClusterProcesses.totalBytes(objects) - fillerBytes(objects);
            threads += countIn(id, "task");
            files += countIn(id, "fd");
        }
        samples.add(new Sample(age, heapBytes / 1024, threads, files));
        return samples.getLast().toString();
    }

    /** The collector leaves some garbage in place, and lists it as this class. */
    private static long fillerBytes(String objects) {
        return objects.lines()
                .filter(line -> line.contains("jdk.internal.vm.FillerElement"))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +", -1)[2]))
                .sum();
    }

    private long countIn(int id, String directory) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(brokers.pid(id)), directory))) {
            return entries.count();
        }
    }

    /** Fails if anything has grown by a tenth since the bounds were reached. Returns all samples. */
    String audit() {
        String all = samples.stream().map(Sample::toString).collect(Collectors.joining("\n"));
        List<Sample> filled = samples.stream()
                .filter(sample -> sample.age().compareTo(FILLING) >= 0)
                .toList();
        if (filled.size() < 2 * COMPARED) {
            return all + "\nThe run was too short to tell whether anything grows.";
        }
        assertSteady("heap", filled, Sample::heapKib);
        assertSteady("threads", filled, Sample::threads);
        assertSteady("open files", filled, Sample::files);
        return all;
    }

    private static void assertSteady(String what, List<Sample> filled, ToLongFunction<Sample> figure) {
        long first = median(filled, figure);
        assertThat(median(filled.reversed(), figure))
                .as("%s at the end, after %d at first, in %s", what, first, filled)
                .isLessThanOrEqualTo((long) (first * GROWTH_MAX));
    }

    private static long median(List<Sample> from, ToLongFunction<Sample> figure) {
        return from.stream().limit(COMPARED).mapToLong(figure).sorted().toArray()[COMPARED / 2];
    }
}
