package io.lograft.broker.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class NonOverlappingTaskTest {
    @Test
    void oneRunWaitsForAThreadThatHangs() {
        List<Runnable> waiting = new ArrayList<>();
        Runnable periodic = NonOverlappingTask.on(waiting::add, () -> {});
        periodic.run();
        periodic.run();
        assertThat(waiting).hasSize(1);

        waiting.removeFirst().run();
        periodic.run();
        assertThat(waiting).hasSize(1);
    }

    @Test
    void aFailedRunIsFollowedByAnother() {
        AtomicInteger runs = new AtomicInteger();
        Runnable periodic = new NonOverlappingTask(() -> {
            runs.incrementAndGet();
            return CompletableFuture.failedFuture(new IOException("the disk is full"));
        });
        periodic.run();
        periodic.run();
        assertThat(runs).hasValue(2);
    }
}
