package io.lograft.broker.kafka.group;

import io.lograft.broker.group.GroupReply;
import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Repeats a query while the metadata name this broker as the group's coordinator, but its replica does not lead yet.
 * FindCoordinator answers from the metadata, so the first group of a cluster often asks that early. If its OffsetFetch
 * then gets NOT_COORDINATOR, librdkafka 2.0 never asks again for assigned partitions, and reads nothing.
 *
 * @param later runs a task after a pause
 */
record StartingCoordinatorWait(
        Supplier<CompletableFuture<GroupReply>> query, BooleanSupplier isNamedHere, Executor later) {
    static final Executor AFTER_PAUSE = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);
    static final int ATTEMPTS_MAX = 100;

    CompletableFuture<GroupReply> reply() {
        return attempt(1);
    }

    private CompletableFuture<GroupReply> attempt(int number) {
        return query.get()
                .thenCompose(reply -> reply instanceof GroupReply.Refused refused
                                && refused.code() == ErrorCode.NOT_COORDINATOR
                                && number < ATTEMPTS_MAX
                                && isNamedHere.getAsBoolean()
                        ? CompletableFuture.completedFuture(number + 1).thenComposeAsync(this::attempt, later)
                        : CompletableFuture.completedFuture(reply));
    }
}
