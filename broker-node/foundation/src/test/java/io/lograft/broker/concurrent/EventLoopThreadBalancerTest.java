package io.lograft.broker.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventLoopThreadBalancerTest {
    private static final int COUNT = 15;

    private final List<ScheduledExecutorService> network = Stream.generate(Executors::newSingleThreadScheduledExecutor)
            .limit(COUNT)
            .toList();
    private final AtomicLong nowNs = new AtomicLong();
    private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
    private final EventLoopThreadBalancer scheduler = new EventLoopThreadBalancer(network, nowNs::get, fatal::complete);
    private final List<EventLoop> loops = Stream.generate(() -> scheduler
                    .newLoop("test", new ManualClock(new AtomicLong()), 100)
                    .loop())
            .limit(COUNT)
            .toList();

    @AfterEach
    void endThreads() {
        scheduler.close();
        network.forEach(ScheduledExecutorService::shutdownNow);
        assertThat(fatal).isNotDone();
    }

    @Test
    void aRequestForAllLoopsTakesNoHandOverAndLeavesAsOneMessage() throws Exception {
        List<Thread> used = new CopyOnWriteArrayList<>();
        CompletableFuture<List<Thread>> firstMessage = new CompletableFuture<>();
        network.get(7)
                .execute(() -> loops.forEach(loop -> loop.execute(() -> {
                    used.add(Thread.currentThread());
                    loop.sendTogether(() -> firstMessage.complete(List.copyOf(used)));
                })));
        assertThat(soon(firstMessage)).hasSize(COUNT).containsOnly(threadOf(network.get(7)));
    }

    @Test
    void theThreadsDoubleUnderLoadAndHalveAfterIt() throws Exception {
        List<Long> widths = new ArrayList<>();
        for (int busyPercent : List.of(40, 60, 60, 30, 60, 60, 60, 10, 10, 10, 10)) {
            long busyNs = EventLoopThreadBalancer.REVIEW_NS / 100 * busyPercent;
            soon(CompletableFuture.runAsync(() -> nowNs.addAndGet(busyNs), loops.getFirst()));
            threadOf(network.getFirst());
            nowNs.addAndGet(EventLoopThreadBalancer.REVIEW_NS - busyNs);
            scheduler.reviewIfDue();
            widths.add(IntStream.range(0, COUNT)
                    .mapToObj(scheduler::threadFor)
                    .distinct()
                    .count());
        }
        assertThat(widths).containsExactly(1L, 2L, 4L, 4L, 8L, 15L, 15L, 8L, 4L, 2L, 1L);
    }

    @Test
    void aLoopThatWaitsForItsDiskHoldsUpNeitherTheOthersNorTheirOutput() throws Exception {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        CompletableFuture<Void> behind = new CompletableFuture<>();
        network.get(3).execute(() -> {
            loops.get(0).execute(() -> loops.get(0).sendTogether(() -> sent.complete(null)));
            loops.get(1).execute(() -> {
                blocked.complete(null);
                disk.join();
            });
            loops.get(2).execute(() -> behind.complete(null));
        });
        try {
            soon(blocked);
            nowNs.addAndGet(EventLoopCarrierThread.STUCK_NS);
            threadOf(loops.get(4));
            soon(CompletableFuture.allOf(sent, behind));
        } finally {
            disk.complete(null);
        }
    }

    @Test
    void aLoopThatChangesThreadsLosesNoTaskAndKeepsTheOrderOfEachSender() throws Exception {
        int each = 2_000;
        List<Integer> seen = new ArrayList<>();
        for (int i = 0; i < COUNT * each; i++) {
            int number = i;
            network.get(i % COUNT)
                    .execute(() -> loops.getLast().execute(() -> {
                        seen.add(number);
                        nowNs.addAndGet(EventLoopThreadBalancer.REVIEW_NS / 100);
                    }));
        }
        for (Executor sender : network) {
            threadOf(sender);
        }
        threadOf(loops.getLast());
        IntStream.range(0, COUNT)
                .forEach(sender -> assertThat(seen.stream().filter(number -> number % COUNT == sender))
                        .hasSize(each)
                        .isSorted());
    }

    /** Waits for the earlier tasks, too. */
    private static Thread threadOf(Executor executor) throws Exception {
        return soon(CompletableFuture.supplyAsync(Thread::currentThread, executor));
    }

    private static <T> T soon(CompletableFuture<T> result) throws Exception {
        return result.get(30, TimeUnit.SECONDS);
    }
}
