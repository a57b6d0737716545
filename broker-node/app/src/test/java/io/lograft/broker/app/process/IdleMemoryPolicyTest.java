package io.lograft.broker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.app.process.IdleMemoryPolicy.Usage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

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

    @Test
    void memoryIsReleasedOnceAfterEachBurst() {
        start();
        burst();
        run(600, PROBES);
        burst();
        run(600, 0);

        assertThat(releaseSeconds).containsExactly(60 + 20, 720 + 20);
    }

    @Test
    void shortPausesBetweenBurstsReleaseNothing() {
        start();
        for (int i = 0; i < 10; i++) {
            burst();
            run(19, 0);
        }

        assertThat(releaseSeconds).isEmpty();
    }

    @Test
    void lightTrafficIsNeverStopped() {
        start();
        burst();
        run(600, LIGHT);

        assertThat(releaseSeconds).isEmpty();
    }

    @Test
    void aHeapWithMuchStateIsNotStoppedUntilTheStateHasGone() {
        start();
        clientBytes = 300 * MIB;
        burst();
        run(600, 0);
        assertThat(releaseSeconds).isEmpty();

        clientBytes = MIB;
        run(20, 0);
        assertThat(releaseSeconds).hasSize(1);
    }

    @Test
    void aHeapOfFixedSizeIsNotCollected() {
        heldBytes = 1_000 * MIB;
        start();
        burst();
        run(600, 0);

        assertThat(releaseSeconds).isEmpty();
    }

    @Test
    void aCollectionThatFreedNothingIsRepeatedOnlyAfterTheHeapHasShrunkAndGrown() {
        heldBytesAfterRelease = 1_000 * MIB;
        start();
        burst();
        run(600, 0);
        assertThat(releaseSeconds).hasSize(1);

        heldBytes = 200 * MIB;
        run(1, BULK);
        burst();
        run(600, 0);
        assertThat(releaseSeconds).hasSize(2);
    }

    private void start() {
        policy = new IdleMemoryPolicy(0, usage());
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
