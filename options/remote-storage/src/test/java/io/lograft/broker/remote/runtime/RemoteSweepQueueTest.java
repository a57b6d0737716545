package io.lograft.broker.remote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.RemoteLogLimits;
import io.lograft.broker.remote.TieredBroker;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The sweeps of many partitions that are due together. */
final class RemoteSweepQueueTest {
    private final TieredBroker clock = new TieredBroker();
    private final RemoteSweepQueue queue = new RemoteSweepQueue(clock.loop(), RemoteLogLimits.of(1, 4));
    private final List<Long> begunMs = new ArrayList<>();

    @Test
    void onlyAFewTurnsRunAtATime() {
        for (int partition = 0; partition < 500; partition++) {
            queue.add(() -> begunMs.add(clock.nowMs()));
        }
        clock.pass(10_000);
        assertThat(begunMs).hasSize(RemoteSweepQueue.RUNNING_MAX);

        queue.endTurn(1);
        clock.pass(10_000);
        assertThat(begunMs).hasSize(RemoteSweepQueue.RUNNING_MAX + 1);
    }

    @Test
    void aStoreThatAnswersAtOnceGetsAboutTwentyRequestsASecond() {
        for (int partition = 0; partition < 500; partition++) {
            queue.add(() -> {
                begunMs.add(clock.nowMs());
                queue.endTurn(10);
            });
        }
        clock.pass(100_000);

        assertThat(10 * begunMs.size()).isBetween(1_800, 2_400);
    }
}
