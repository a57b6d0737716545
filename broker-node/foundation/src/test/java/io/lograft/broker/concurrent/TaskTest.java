package io.lograft.broker.concurrent;

import static io.lograft.broker.concurrent.Task.await;
import static io.lograft.broker.concurrent.TestTasks.inTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.invariant.Check;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class TaskTest {
    private final ManualLoop manual = new ManualLoop();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private final PlatformThreadSource threads = new PlatformThreadSource(fatal::add);

    @AfterEach
    void stopLoops() {
        manual.loop().close();
        threads.close();
    }

    @Test
    void theLoopRunsItsOtherWorkOnlyWhileATaskWaits() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<Boolean> isInLoop = new TaskQueue(manual.loop(), 1).supply(() -> {
            manual.loop().execute(() -> events.add("other work"));
            events.add("before");
            events.add(await(answer));
            return manual.loop().isInLoop();
        });
        manual.pass(1);
        answer.complete("answer");
        assertThat(events).containsExactly("before", "other work");

        manual.pass(1);

        assertThat(events).containsExactly("before", "other work", "answer");
        assertThat(isInLoop).isCompletedWithValue(true);
    }

    @Test
    void aFailedFutureThrowsItsOwnException() {
        RuntimeException refusal = new IllegalArgumentException("refused");

        assertThatThrownBy(() -> inTask(
                        () -> await(CompletableFuture.failedFuture(refusal).thenApply(same -> same))))
                .isSameAs(refusal);
    }

    @Test
    void aLoopThatCompletesAnAwaitedFutureDoesNotWaitForTheTask() {
        EventLoop tasks = threads.taskLoop("tasks", Clock.SYSTEM);
        EventLoop records = threads.loop("records", Clock.SYSTEM);
        CompletableFuture<Void> appended = new CompletableFuture<>();
        CompletableFuture<Void> nextRecord = new CompletableFuture<>();
        CompletableFuture<Void> busy = new TaskQueue(tasks, 1).run(() -> {
            tasks.execute(() -> records.execute(() -> {
                appended.complete(null);
                nextRecord.complete(null);
            }));
            await(appended);
            nextRecord.join();
        });

        busy.join();

        assertThat(nextRecord).isCompleted();
    }

    @Test
    void onlyALoopThatAllowsTasksRunsThem() {
        assertThatThrownBy(() -> new TaskQueue(threads.loop("heartbeats", Clock.SYSTEM), 1))
                .hasMessage("the loop heartbeats must not wait for tasks");
        assertThatThrownBy(() -> await(CompletableFuture.completedFuture(1))).hasMessage("only a task may wait");
    }

    @Test
    void aTaskRunsWhileAllVirtualThreadsAreBusy() throws InterruptedException {
        int carrierCount = Runtime.getRuntime().availableProcessors();
        AtomicBoolean isOver = new AtomicBoolean();
        CountDownLatch spinning = new CountDownLatch(carrierCount);
        try {
            for (int i = 0; i < 2 * carrierCount; i++) {
                Thread.ofVirtual().start(() -> {
                    spinning.countDown();
                    while (!isOver.get()) {
                        Thread.onSpinWait();
                    }
                });
            }
            spinning.await();

            assertThat(inTask(() -> Task.each(List.of(1, 2), 2, number -> {
                        Task.sleep(1);
                        return -number;
                    })))
                    .containsExactly(-1, -2);
        } finally {
            isOver.set(true);
        }
    }

    @Test
    void aQueueRunsOnlySoManyTasksAndKeepsTheirOrder() {
        TaskQueue queue = new TaskQueue(manual.loop(), 2);
        for (String name : List.of("a", "b", "c", "d", "e")) {
            queue.execute(() -> {
                events.add(name);
                Task.sleep(10);
            });
        }

        manual.pass(5);
        assertThat(events).containsExactly("a", "b");
        assertThat(queue.waitingCount()).isEqualTo(3);

        manual.pass(50);
        assertThat(events).containsExactly("a", "b", "c", "d", "e");
        assertThat(queue.isIdle()).isTrue();
    }

    @Test
    @Tag("slow")
    void manyTasksThatNeverWaitDoNotDeepenTheStack() {
        TaskQueue queue = new TaskQueue(manual.loop(), 1);
        queue.execute(() -> Task.sleep(1));
        List<CompletableFuture<Void>> all =
                Stream.generate(() -> queue.run(() -> {})).limit(3_000).toList();

        manual.pass(5);

        assertThat(Futures.all(all)).isCompleted();
    }

    @Test
    void eachBeginsNoItemAfterAFailureAndWaitsForThoseThatHaveBegun() {
        CompletableFuture<List<Integer>> all = new TaskQueue(manual.loop(), 1)
                .supply(() -> Task.each(List.of(9, 1, 5), 2, ms -> {
                    Task.sleep(ms);
                    events.add("slept " + ms);
                    return 1 / (ms - 1);
                }));

        manual.pass(5);
        assertThat(all).isNotDone();
        manual.pass(20);

        assertThat(all.exceptionNow()).isInstanceOf(ArithmeticException.class);
        assertThat(events).containsExactly("slept 1", "slept 9");
    }

    @Test
    void aWaitWithALimitSaysWhetherTheFutureIsDone() {
        CompletableFuture<Void> soon = manual.loop().delay(15);
        CompletableFuture<List<Boolean>> areDone = new TaskQueue(manual.loop(), 1)
                .supply(() -> List.of(Task.awaitUpTo(10, soon), Task.awaitUpTo(1_000, soon)));

        manual.pass(20);

        assertThat(areDone).isCompletedWithValue(List.of(false, true));
    }

    @Test
    void aStoppedBrokerEndsItsTasksAndTheirThreads() throws InterruptedException {
        TaskQueue queue = new TaskQueue(threads.taskLoop("tasks", Clock.SYSTEM), 1);
        List<Thread> started = new CopyOnWriteArrayList<>();
        queue.execute(() -> Task.each(List.of("one", "other"), 2, name -> {
            started.add(Thread.currentThread());
            try {
                return await(new CompletableFuture<>());
            } catch (RuntimeException failure) {
                return events.add("retried");
            } finally {
                events.add("ended");
            }
        }));
        queue.execute(() -> events.add("next"));

        threads.close();

        assertThat(events).containsExactly("ended", "ended");
        for (Thread thread : started) {
            thread.join();
        }
        assertThat(fatal).isEmpty();
    }

    @Test
    void aBrokenInvariantOrAnUnhandledFailureStopsTheLoop() {
        TaskQueue queue = new TaskQueue(manual.loop(), 1);
        CompletableFuture<Void> broken = queue.run(() -> Check.that(false, "a bug"));
        assertThatThrownBy(() -> manual.pass(1)).hasMessage("a bug");
        assertThat(broken).isNotDone();

        new TaskQueue(manual.loop(), 1).execute(() -> Integer.parseInt("unhandled"));
        assertThatThrownBy(() -> manual.pass(1)).isInstanceOf(NumberFormatException.class);
    }
}
