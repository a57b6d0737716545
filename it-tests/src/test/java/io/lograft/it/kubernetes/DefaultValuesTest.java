package io.lograft.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import io.lograft.it.shipped.IsolatedHost;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart without any value. Its ports could collide, so Kubernetes runs in a process of its own on an isolated host. */
@Tag("packaging")
@Tag("kubernetes")
@Tag("root")
@Tag("long")
class DefaultValuesTest {
    @Test
    void eachPodWritesAndReadsThePartitionsOfAll(@TempDir Path directory) throws Exception {
        try (IsolatedHost host = new IsolatedHost(directory)) {
            String install = "cd '%s'; %s %s '%s'"
                    .formatted(Shell.ROOT, IsolatedHost.java(), getClass().getName(), directory);

            assertThat(host.run(install).lines())
                    .contains("lograft-0 read 30", "lograft-1 read 60", "lograft-2 read 90");
        }
    }

    public static void main(String[] directory) throws Exception {
        String keyed = IntStream.range(0, 30).mapToObj(key -> key + ":x").collect(Collectors.joining("\n"));
        try (ChartRelease release = new ChartRelease(Path.of(directory[0]))) {
            release.startKubernetes();
            release.install("").orFail();
            release.awaitRollout(3);
            release.lograft("topic create orders --partitions 3");
            for (String pod : List.of("lograft-0", "lograft-1", "lograft-2")) {
                release.kubelet
                        .exec(pod, "lograft produce orders --key-separator :", keyed)
                        .orFail();
                String read = release.kubelet
                        .exec(pod, "lograft consume orders --until-end")
                        .orFail();
                System.out.println(pod + " read " + read.lines().count());
            }
        }
    }
}
