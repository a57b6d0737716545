package io.lograft.broker.queue.service;

import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.model.Failure;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Checks whether a queue exists, which only the group coordinator for the queue's name knows. Thread-safe.
 *
 * @param coordinator finds the broker that is the group coordinator for a name
 * @param check looks a name up, and must run on the coordinator's broker. Its future never fails. The result is empty
 *     for a queue, UNKNOWN_GROUP for an unused name, and INCONSISTENT_GROUP_PROTOCOL for a consumer group
 */
public record QueueExistenceChecker(
        Function<String, LeaderLookupResult> coordinator,
        Function<String, CompletableFuture<Optional<Failure>>> check) {

    /** {@code offsets} is the topic whose leaders coordinate the groups. */
    public static QueueExistenceChecker of(GroupCoordinatorService groups, CoordinatorTopic offsets) {
        return new QueueExistenceChecker(
                offsets::locate,
                queue -> ShareGroupService.describe(groups, queue).thenApply(QueueExistenceChecker::absence));
    }

    private static Optional<Failure> absence(GroupReply reply) {
        return reply instanceof GroupReply.Refused refused ? Optional.of(refused.failure()) : Optional.empty();
    }
}
