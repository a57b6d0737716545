package io.lograft.broker.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class BlockingTaskPoolTest {
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    @Test
    void oneWorkerKeepsTheOrderAndFinishesBeforeItCloses() {
        List<Integer> done = new ArrayList<>();
        try (BlockingTaskPool workers = new BlockingTaskPool("test", 1, failures::add)) {
            IntStream.range(0, 10_000).forEach(number -> workers.execute(() -> done.add(number)));
        }
        assertThat(done).isEqualTo(IntStream.range(0, 10_000).boxed().toList());
    }

    @Test
    void aTaskBeyondTheCountWaitsForTheThreadOfAnother() throws InterruptedException {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        Semaphore begun = new Semaphore(0);
        Semaphore mayEnd = new Semaphore(0);
        try (BlockingTaskPool workers = new BlockingTaskPool("test", 2, failures::add)) {
            for (int i = 0; i < 3; i++) {
                workers.execute(() -> {
                    threads.add(Thread.currentThread());
                    begun.release();
                    mayEnd.acquireUninterruptibly();
                });
            }
            begun.acquire(2);
            mayEnd.release(3);
        }
        assertThat(threads).hasSize(3);
        assertThat(threads.stream().distinct()).hasSize(2);
    }

    @Test
    void aFailureGoesToTheHandlerAndClosedWorkersRefuse() {
        IllegalStateException broken = new IllegalStateException("broken");
        BlockingTaskPool workers = new BlockingTaskPool("test", 1, failures::add);
        workers.execute(() -> {
            throw broken;
        });
        workers.close();

        assertThat(failures).containsExactly(broken);
        assertThatThrownBy(() -> workers.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
