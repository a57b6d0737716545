package io.lograft.broker.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimeSlicedIterationTest {
    private final List<String> seen = new ArrayList<>();
    private long nowMs;
    private final EventLoop loop = EventLoop.withoutThread(
            "test",
            new Clock() {
                @Override
                public long nowMs() {
                    return nowMs;
                }

                @Override
                public long wallMs() {
                    return nowMs;
                }
            },
            () -> {});

    private TimeSlicedIteration<String> sweep(long visitMs) {
        return new TimeSlicedIteration<>(loop, List.of("a", "b", "c"), item -> {
            seen.add(item);
            nowMs += visitMs;
        });
    }

    @Test
    void aQuickSweepIsOneTask() {
        sweep(0).begin();
        assertThat(seen).containsExactly("a", "b", "c");
    }

    @Test
    void aSlowSweepLetsOtherWorkPassAndIsNotBegunAgainMeanwhile() {
        TimeSlicedIteration<String> sweep = sweep(EventLoopCarrierThread.TURN_MS);
        loop.execute(() -> seen.add("other"));
        sweep.begin();
        loop.runBatch();
        sweep.begin();
        loop.runBatch();
        assertThat(seen).containsExactly("a", "other", "b", "c");

        sweep.begin();
        assertThat(seen).endsWith("c", "a");
    }
}
