package io.lograft.broker.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventLoopCarrierThreadTest {
    private final ScheduledExecutorService network = Executors.newSingleThreadScheduledExecutor();
    private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();

    @AfterEach
    void endThread() {
        network.shutdownNow();
    }

    private SharedThreadEventLoop shared(Clock clock) {
        return new EventLoopThreadBalancer(List.of(network), () -> 0, fatal::complete).newLoop("test", clock, 100);
    }

    private static <T> T soon(CompletableFuture<T> result) throws Exception {
        return result.get(30, TimeUnit.SECONDS);
    }

    @Test
    void runsTheLoopOnTheNetworkThread() throws Exception {
        try (SharedThreadEventLoop shared = shared(Clock.SYSTEM)) {
            EventLoop loop = shared.loop();
            assertThat(soon(CompletableFuture.supplyAsync(Thread::currentThread, loop)))
                    .isSameAs(soon(CompletableFuture.supplyAsync(Thread::currentThread, network)));
            assertThat(soon(CompletableFuture.supplyAsync(loop::isInLoop, loop)))
                    .isTrue();
            assertThat(soon(CompletableFuture.supplyAsync(loop::isInLoop, network)))
                    .isFalse();
        }
    }

    @Test
    void losesNoTaskOfManySendersAndKeepsTheOrderOfEach() throws Exception {
        List<List<Integer>> seen = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        try (SharedThreadEventLoop shared = shared(Clock.SYSTEM)) {
            List<Thread> senders = seen.stream()
                    .map(own -> Thread.ofPlatform()
                            .start(() -> IntStream.range(0, 20_000)
                                    .forEach(number -> shared.loop().execute(() -> own.add(number)))))
                    .toList();
            for (Thread sender : senders) {
                sender.join();
            }
        }
        assertThat(seen).allSatisfy(own -> assertThat(own).hasSize(20_000).isSorted());
    }

    @Test
    void runsATimerThatIsDueBeforeAnOlderOne() throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        try (SharedThreadEventLoop shared = shared(Clock.SYSTEM)) {
            shared.loop().schedule(600_000, () -> first.complete("older"));
            soon(CompletableFuture.runAsync(() -> {}, shared.loop()));
            shared.loop().schedule(5, () -> first.complete("sooner"));
            assertThat(soon(first)).isEqualTo("sooner");
        }
    }

    @Test
    void letsTheNetworkWorkInTheMiddleOfALongBatch() throws Exception {
        AtomicLong nowMs = new AtomicLong();
        Clock clock = new ManualClock(nowMs);
        List<String> seen = new ArrayList<>();
        try (SharedThreadEventLoop shared = shared(clock)) {
            Runnable sendBatch = () -> {
                shared.loop().afterEachBatch(() -> seen.add("end"));
                shared.loop().execute(() -> {
                    seen.add("slow");
                    network.execute(() -> seen.add("network"));
                    shared.loop().execute(() -> seen.add("later"));
                    nowMs.addAndGet(EventLoopCarrierThread.TURN_MS);
                });
                shared.loop().execute(() -> seen.add("rest"));
            };
            CompletableFuture<Void> done = new CompletableFuture<>();
            network.execute(() -> {
                sendBatch.run();
                shared.loop().execute(() -> shared.loop().execute(() -> done.complete(null)));
            });
            soon(done);
        }
        assertThat(seen).startsWith("slow", "end", "network", "rest", "end", "later");
    }

    @Test
    void aTaskThatThrowsEndsTheLoopButNotTheThread() throws Exception {
        IllegalStateException broken = new IllegalStateException("broken");
        try (SharedThreadEventLoop shared = shared(Clock.SYSTEM)) {
            shared.loop().execute(() -> {
                throw broken;
            });
            assertThat(soon(fatal)).isSameAs(broken);
            assertThat(shared.loop().tryExecute(() -> {})).isFalse();
            assertThat(soon(CompletableFuture.supplyAsync(() -> "alive", network)))
                    .isEqualTo("alive");
        }
    }

    @Test
    void dropsTasksOnceItIsClosedAndItsThreadHasEnded() {
        SharedThreadEventLoop shared = shared(Clock.SYSTEM);
        shared.close();
        network.shutdownNow();
        shared.loop().execute(() -> fatal.complete(new AssertionError("it ran")));
        assertThat(shared.loop().tryExecute(() -> {})).isFalse();
        assertThat(fatal).isNotDone();
    }
}
