package io.lograft.broker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.app.process.IdleMemoryPolicy.Decision;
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
    private long cpuMs;
    private long cpuMsPerSecond = 20;
    private double pauseMs = 200;
    private int refusals;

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
    void aPauseThatCouldCostAnElectionIsRefused() {
        start();
        pauseMs = 201;
        burst();
        run(600, 0);
        assertThat(releaseSeconds).isEmpty();
        assertThat(refusals).isEqualTo(1);

        pauseMs = 100;
        run(20, 0);
        assertThat(releaseSeconds).hasSize(1);
    }

    @Test
    void aShortSessionLimitsThePauseToo() {
        assertThat(IdleMemoryPolicy.pauseMsMax(10_000, 1_000)).isEqualTo(500);
    }

    @Test
    void workWithoutCountedRecordsIsNeverStopped() {
        start();
        burst();
        cpuMsPerSecond = 150;
        run(600, 0);
        assertThat(releaseSeconds).isEmpty();

        cpuMsPerSecond = 20;
        run(60, 0);
        assertThat(releaseSeconds).hasSize(1);
    }

    @Test
    void memoryThatHasNotGrownIsNotCollected() {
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
        policy = new IdleMemoryPolicy(IdleMemoryPolicy.pauseMsMax(400, 3_000), 0, usage());
    }

    private void burst() {
        heldBytes = 1_000 * MIB;
        run(60, BULK);
    }

    private void run(int seconds, long bytesPerSecond) {
        for (int i = 0; i < seconds; i++) {
            second++;
            trafficBytes += bytesPerSecond;
            cpuMs += cpuMsPerSecond;
            Decision decision = policy.tick(second * 1_000L, usage());
            if (decision == Decision.REFUSE) {
                refusals++;
            } else if (decision == Decision.RELEASE) {
                releaseSeconds.add(second);
                heldBytes = heldBytesAfterRelease;
                policy.released(second * 1_000L, usage());
            }
        }
    }

    private Usage usage() {
        return new Usage(trafficBytes, cpuMs, heldBytes, pauseMs);
    }
}
