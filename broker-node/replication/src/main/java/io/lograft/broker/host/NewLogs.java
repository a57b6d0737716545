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
 * Makes the logs of new replicas, several at a time: each waits for the disk a few times, and a topic may have
 * thousands. Owned by: storage thread, which waits for a few logs at a time and does its other tasks in between.
 */
final class NewLogs {
    /** More would take the disk from the metadata quorum, and the cores from the broker's heartbeats. */
    static final int THREADS = 8;

    private static final int AT_ONCE = 64;

    private record Order(FileWork<PartitionLog> making, Consumer<PartitionLog> made, Consumer<IOException> failed) {}

    private final Executor storage;
    private final Executor helpers;
    private final Deque<Order> orders = new ArrayDeque<>();

    NewLogs(Executor storage, Executor helpers) {
        this.storage = storage;
        this.helpers = helpers;
    }

    /** Has the log made soon; the outcome comes on the storage thread. */
    void make(FileWork<PartitionLog> making, Consumer<PartitionLog> made, Consumer<IOException> failed) {
        if (orders.isEmpty()) {
            // Behind the tasks that wait by now, such as the other partitions of the topic.
            storage.execute(this::makeSome);
        }
        orders.add(new Order(making, made, failed));
    }

    private void makeSome() {
        List<CompletableFuture<PartitionLog>> logs = orders.stream()
                .limit(AT_ONCE)
                .map(order -> FileWork.supply(helpers, order.making()))
                .toList();
        // The storage thread must leave the directory alone while helpers work on it.
        logs.forEach(log -> log.exceptionally(reportedBelow -> null).join());
        for (CompletableFuture<PartitionLog> log : logs) {
            Order order = orders.remove();
            if (log.isCompletedExceptionally()) {
                order.failed().accept((IOException) log.exceptionNow());
            } else {
                order.made().accept(log.resultNow());
            }
        }
        if (!orders.isEmpty()) {
            storage.execute(this::makeSome);
        }
    }
}
