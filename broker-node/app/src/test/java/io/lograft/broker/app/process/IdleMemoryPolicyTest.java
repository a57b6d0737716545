package io.lograft.broker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.app.process.IdleMemoryPolicy.Collector;
import io.lograft.broker.app.process.IdleMemoryPolicy.Usage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class IdleMemoryPolicyTest {
    private static final long MIB = 1 << 20;
    private static final long BULK = 50 * MIB;
    private static final long LIGHT = 200_000;
    private static final long PROBES = 1_000;

    private final List<Integer> releaseSeconds = new ArrayList<>();
    private IdleMemoryPolicy policy;
    private int second;
    private long trafficBytes;
    private long heldBytes = 32 * MIB;
    private long heldBytesAfterRelease = 150 * MIB;
    private long clientBytes;

    @ParameterizedTest
    @EnumSource
    void memoryIsReleasedOnceAfterEachBurst(Collector collector) {
        start(collector);
        burst();
        run(600, PROBES);
        burst();
        run(600, 0);

        assertThat(releaseSeconds).containsExactly(60 + 20, 720 + 20);
    }

    @ParameterizedTest
    @EnumSource
    void shortPausesBetweenBurstsReleaseNothing(Collector collector) {
        start(collector);
        for (int i = 0; i < 10; i++) {
            burst();
            run(19, 0);
        }

        assertThat(releaseSeconds).isEmpty();
    }

    @Test
    void lightTrafficIsNeverStopped() {
        start(Collector.STOP_THE_WORLD);
        burst();
        run(600, LIGHT);

        assertThat(releaseSeconds).isEmpty();
    }

    @Test
    void aHeapWithMuchStateIsNotStoppedUntilTheStateHasGone() {
        start(Collector.STOP_THE_WORLD);
        clientBytes = 300 * MIB;
        burst();
        run(600, 0);
        assertThat(releaseSeconds).isEmpty();

        clientBytes = MIB;
        run(20, 0);
        assertThat(releaseSeconds).hasSize(1);
    }

    @Test
    void aConcurrentCollectorReleasesUnderLightTrafficAndWithMuchState() {
        start(Collector.CONCURRENT);
        clientBytes = 300 * MIB;
        burst();
        run(600, LIGHT);

        assertThat(releaseSeconds).containsExactly(80);
    }

    @Test
    void aHeapOfFixedSizeIsNotCollected() {
        heldBytes = 1_000 * MIB;
        start(Collector.STOP_THE_WORLD);
        burst();
        run(600, 0);

        assertThat(releaseSeconds).isEmpty();
    }

    @Test
    void aCollectionThatFreedNothingIsRepeatedOnlyAfterTheHeapHasShrunkAndGrown() {
        heldBytesAfterRelease = 1_000 * MIB;
        start(Collector.STOP_THE_WORLD);
        burst();
        run(600, 0);
        assertThat(releaseSeconds).hasSize(1);

        heldBytes = 200 * MIB;
        run(1, BULK);
        burst();
        run(600, 0);
        assertThat(releaseSeconds).hasSize(2);
    }

    private void start(Collector collector) {
        policy = new IdleMemoryPolicy(collector, 0, usage());
    }

    private void burst() {
        heldBytes = 1_000 * MIB;
        run(60, BULK);
    }

    private void run(int seconds, long bytesPerSecond) {
        for (int i = 0; i < seconds; i++) {
            second++;
            trafficBytes += bytesPerSecond;
            if (policy.tick(second * 1_000L, usage())) {
                releaseSeconds.add(second);
                heldBytes = heldBytesAfterRelease;
                policy.released(second * 1_000L, usage());
            }
        }
    }

    private Usage usage() {
        return new Usage(trafficBytes, heldBytes, clientBytes);
    }
}
