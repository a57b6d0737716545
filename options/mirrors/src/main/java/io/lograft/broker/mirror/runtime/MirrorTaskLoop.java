package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A {@link MirrorLoop} that runs one procedure as a {@link Task}, and ends with it. The task may use the loop's
 * connection to the source. The loop that copies records is another one, so it never waits for a task.
 */
final class MirrorTaskLoop implements MirrorLoop.Work {
    private final MirrorLoop loop;
    private final EventLoop tasks;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Creates a loop that is not started yet. */
    MirrorTaskLoop(MirrorContext context, String kind, Mirror mirror) {
        this.loop = context.loop(kind, mirror, this);
        this.tasks = EventLoop.withoutThread(loop.name(), context.clock(), () -> loop.execute(() -> {}))
                .allowTasks();
    }

    /** Runs a procedure for a request, whose thread serves as the loop. Throws {@link RequestFailedException}. */
    static <T> T runHere(MirrorContext context, Mirror mirror, Function<MirrorLoop, T> procedure) {
        MirrorTaskLoop here = new MirrorTaskLoop(context, "mirror-request", mirror);
        CompletableFuture<T> result = here.supply(() -> {
            try {
                return procedure.apply(here.loop);
            } catch (RuntimeException failure) {
                throw MirrorFailures.of(failure);
            }
        });
        here.loop.run();
        return MirrorContext.await(result);
    }

    MirrorLoop loop() {
        return loop;
    }

    /**
     * Sets the procedure, which begins with the loop. The future fails with its {@link RequestFailedException}, or if the
     * loop is closed before it has ended. Any other exception is a bug, which the loop throws.
     */
    <T> CompletableFuture<T> supply(Supplier<T> procedure) {
        CompletableFuture<T> result = new CompletableFuture<>();
        execute(() -> {
            try {
                T value = procedure.get();
                loop.close();
                result.complete(value);
            } catch (RequestFailedException failure) {
                loop.close();
                result.completeExceptionally(failure);
            }
        });
        ended.thenRun(() -> result.completeExceptionally(
                new RequestFailedException(ErrorCode.UNAVAILABLE, "the broker is stopping")));
        return result;
    }

    /** Sets a procedure that runs until the loop is closed, and handles its own failures. */
    void execute(Runnable procedure) {
        new TaskQueue(tasks, 1).execute(procedure);
    }

    @Override
    public long turn() {
        return Math.min(MirrorLoop.TURN_MS, tasks.runBatch());
    }

    @Override
    public void end() {
        tasks.close();
        ended.complete(null);
    }
}
