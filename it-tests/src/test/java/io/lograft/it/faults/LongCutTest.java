package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers on hosts of their own hear nothing of each other for long ({@code -Dcut.seconds=180}). TCP waits for as
 * long again before it tries a connection that was cut, so the voters need new ones.
 */
@Tag("faults")
@Tag("root")
@Tag("soak")
class LongCutTest {
    private static final Duration CUT = Duration.ofSeconds(Integer.getInteger("cut.seconds", 100));
    private static final Duration CONTROLLER_MAX = Duration.ofSeconds(Integer.getInteger("controller.seconds.max", 10));

    @RegisterExtension
    final ClusterProcesses brokers = ClusterProcesses.onHosts(3);

    @TempDir
    Path directory;

    @Test
    void votersFindEachOtherSoonAfterALongCut() throws Exception {
        brokers.start(directory);
        brokers.hosts().cut(1, 2);
        brokers.hosts().cut(1, 3);
        brokers.hosts().cut(2, 3);
        long cutNs = System.nanoTime();
        Eventually.holds(CUT.plusMinutes(1), "the time of the cut", () -> System.nanoTime() - cutNs > CUT.toNanos());
        assertThat(brokers.areReady()).isFalse();
        brokers.hosts().healAll();
        long healedNs = System.nanoTime();
        Eventually.holds(CONTROLLER_MAX, "a controller that all brokers hear", brokers::areReady);
        System.out.printf(
                "after a cut of %d s all brokers had a controller within %.1f s%n",
                CUT.toSeconds(), (System.nanoTime() - healedNs) / 1e9);
    }
}
