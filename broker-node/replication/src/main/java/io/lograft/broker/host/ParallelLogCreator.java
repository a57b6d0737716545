package io.lograft.broker.host;

import io.lograft.broker.log.PartitionLog;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Creates the logs of new replicas in parallel, because each waits for the disk several times and a topic may have
 * thousands. Owned by: storage thread, which waits for one batch of logs at a time and runs its other tasks in between.
 */
final class ParallelLogCreator {
    /** More threads would starve the metadata quorum of disk time, and the broker's heartbeats of CPU. */
    static final int THREADS = 8;

    private static final int AT_ONCE = 64;

    private record Order(
            FileIoTask<PartitionLog> making, Consumer<PartitionLog> created, Consumer<IOException> failed) {}

    private final Executor storage;
    private final Executor helpers;
    private final Deque<Order> orders = new ArrayDeque<>();

    ParallelLogCreator(Executor storage, Executor helpers) {
        this.storage = storage;
        this.helpers = helpers;
    }

    /** Queues the creation of a log. The callbacks run on the storage thread. */
    void create(FileIoTask<PartitionLog> making, Consumer<PartitionLog> created, Consumer<IOException> failed) {
        if (orders.isEmpty()) {
            // This runs after the tasks already queued, so that the topic's other partitions join the batch.
            storage.execute(this::createBatch);
        }
        orders.add(new Order(making, created, failed));
    }

    private void createBatch() {
        List<CompletableFuture<PartitionLog>> logs = orders.stream()
                .limit(AT_ONCE)
                .map(order -> FileIoTask.supply(helpers, order.making()))
                .toList();
        // The storage thread must leave the directory alone while helpers work on it.
        logs.forEach(log -> log.exceptionally(reportedBelow -> null).join());
        for (CompletableFuture<PartitionLog> log : logs) {
            Order order = orders.remove();
            if (log.isCompletedExceptionally()) {
                order.failed().accept((IOException) log.exceptionNow());
            } else {
                order.created().accept(log.resultNow());
            }
        }
        if (!orders.isEmpty()) {
            storage.execute(this::createBatch);
        }
    }
}
