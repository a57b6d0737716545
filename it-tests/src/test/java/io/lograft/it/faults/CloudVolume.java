package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.hosts.Commands;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The simulated cloud volume of the benchmarks, {@code bench/slow-disk.c}, for each broker. It needs {@code cc}. */
record CloudVolume(ClusterProcesses brokers, Path directory) {
    private static final int FSYNCS_PER_SECOND = 3_000;
    private static final int FSYNC_MICROS_MIN = 1_000;

    /** Applies from the brokers' next start on. */
    static CloudVolume attach(ClusterProcesses brokers, Path directory) throws IOException {
        CloudVolume volume = new CloudVolume(brokers, Files.createDirectories(directory));
        String library = directory.resolve("slow-disk.so").toString();
        String source = Shell.ROOT.resolve("bench/slow-disk.c").toString();
        Commands.run("cc", "-O2", "-shared", "-fPIC", "-o", library, source, "-ldl");
        for (int id : brokers.ids()) {
            brokers.surround(
                    id,
                    Map.of(
                            "LD_PRELOAD", library,
                            "SLOW_DISK_COUNTS",
                                    Files.createDirectory(volume.counts(id)).toString(),
                            "SLOW_DISK_IOPS", Integer.toString(FSYNCS_PER_SECOND),
                            "SLOW_DISK_MICROS", Integer.toString(FSYNC_MICROS_MIN)));
        }
        return volume;
    }

    private Path counts(int id) {
        return directory.resolve("counts-" + id);
    }

    /** Fails unless the fsyncs of every broker went through the volume. Returns a summary. */
    String audit() throws IOException {
        long sum = 0;
        for (int id : brokers.ids()) {
            long count = fsyncCount(id);
            assertThat(count).as("the slowed fsyncs of broker %d", id).isPositive();
            sum += count;
        }
        return "%d fsyncs of at least %d microseconds, at most %d a second for each broker"
                .formatted(sum, FSYNC_MICROS_MIN, FSYNCS_PER_SECOND);
    }

    /** Each process of the broker has a file. It is empty if the process was killed while it created it. */
    private long fsyncCount(int id) throws IOException {
        List<Path> files;
        try (Stream<Path> listed = Files.list(counts(id))) {
            files = listed.toList();
        }
        long count = 0;
        for (Path file : files) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
            count += bytes.hasRemaining() ? bytes.getLong() : 0;
        }
        return count;
    }
}
