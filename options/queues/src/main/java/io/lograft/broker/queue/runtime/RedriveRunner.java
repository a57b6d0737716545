package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.queue.redrive.DeadLetterRedrive;
import io.lograft.broker.queue.redrive.RedriveActions;
import io.lograft.broker.queue.redrive.RedriveCursor;
import io.lograft.broker.queue.redrive.RedriveOutcome;
import io.lograft.broker.queue.redrive.SelectiveRedrive;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Runs the calls of redrives, which deliver a queue's dead-lettered records again, as tasks. Thread-safe. A failure of
 * the cluster is a part of the outcome.
 */
public final class RedriveRunner {
    /** Further calls fail with BUSY, which clients retry. */
    private static final int CALLS_MAX = 256;

    private final Clock clock;
    private final TaskQueue calls;
    private final Semaphore room = new Semaphore(CALLS_MAX);

    /** The loop must not be one of the queues', which carry records. */
    public RedriveRunner(EventLoop loop) {
        this.clock = loop.clock();
        this.calls = new TaskQueue(loop, CALLS_MAX);
    }

    /** Runs one call of a redrive over this dead-letter topic. */
    public CompletableFuture<RedriveOutcome> redrive(
            RedriveActions actions, TopicImage letters, Optional<RedriveCursor> resume) {
        return runIfRoom(
                resume,
                () -> new DeadLetterRedrive(
                                actions, letters.id(), letters.partitions().size(), resume)
                        .run(clock::nowMs));
    }

    /** Redrives the letters at these offsets of the dead-letter topic's partitions. */
    public CompletableFuture<RedriveOutcome> redriveChosen(
            RedriveActions actions, Map<PartitionId, Set<Long>> letters) {
        return runIfRoom(Optional.empty(), () -> new SelectiveRedrive(actions, letters).run());
    }

    private CompletableFuture<RedriveOutcome> runIfRoom(Optional<RedriveCursor> resume, Supplier<RedriveOutcome> call) {
        if (!room.tryAcquire()) {
            Failure busy = new Failure(ErrorCode.BUSY, CALLS_MAX + " redrives are running on this broker");
            return CompletableFuture.completedFuture(new RedriveOutcome(Optional.of(busy), resume, 0, 0, 0));
        }
        return calls.supply(call).whenComplete((outcome, failure) -> room.release());
    }
}
