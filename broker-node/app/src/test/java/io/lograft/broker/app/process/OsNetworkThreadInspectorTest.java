package io.lograft.broker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.vitals.NetworkThreadInspector.State;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class OsNetworkThreadInspectorTest {
    private final ExecutorService network = Executors.newSingleThreadExecutor();
    private final OsNetworkThreadInspector inspector = new OsNetworkThreadInspector(List.of(network));
    private final CountDownLatch started = new CountDownLatch(1);
    private final Object lock = new Object();
    private volatile boolean isOver;

    @AfterEach
    void end() {
        isOver = true;
        network.shutdownNow();
    }

    private void spin() {
        started.countDown();
        while (!isOver) {
            Thread.onSpinWait();
        }
    }

    private void awaitState(State state) {
        while (!inspector.states().equals(List.of(state))) {
            Thread.onSpinWait();
        }
    }

    private void assertNeverBlocked() {
        for (int i = 0; i < 20; i++) {
            assertThat(inspector.states()).containsExactly(State.RUNNABLE);
        }
    }

    @Test
    void aThreadInASystemCallIsBlockedAndItsStackIsShown() throws Exception {
        Pipe pipe = Pipe.open();
        try (Pipe.SourceChannel source = pipe.source();
                Pipe.SinkChannel sink = pipe.sink()) {
            Future<Integer> read = network.submit(() -> readOneByte(source));
            started.await();
            awaitState(State.BLOCKED);
            assertThat(inspector.stalledStacks()).contains("readOneByte");
            sink.write(ByteBuffer.allocate(1));
            assertThat(read.get()).isOne();
        }
    }

    private int readOneByte(Pipe.SourceChannel source) throws IOException {
        started.countDown();
        return source.read(ByteBuffer.allocate(1));
    }

    @Test
    void aThreadInALongTaskIsRunnable() throws InterruptedException {
        network.execute(this::spin);
        started.await();
        assertNeverBlocked();
    }

    @Test
    void aThreadThatWaitsForTheLockOfARunningOneIsRunnable() throws Exception {
        Thread waiter = network.submit(Thread::currentThread).get();
        Thread.ofPlatform().daemon().start(() -> {
            synchronized (lock) {
                spin();
            }
        });
        started.await();
        network.execute(() -> {
            synchronized (lock) {
                isOver = true;
            }
        });
        while (waiter.getState() != Thread.State.BLOCKED) {
            Thread.onSpinWait();
        }
        assertNeverBlocked();
    }
}
