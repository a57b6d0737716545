package io.lograft.broker.group.service;

import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupSettings;
import io.lograft.broker.group.runtime.GroupCoordinators;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.transport.Destination;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Finds the coordinators of groups, and asks those that are here. Safe for use by several threads. */
public final class GroupCoordination {
    private final GroupCoordinators coordinators;
    private final CoordinatorTopic topic;
    private final LeadershipBarrier barrier;

    public GroupCoordination(GroupCoordinators coordinators, CoordinatorTopic topic, LeadershipBarrier barrier) {
        this.coordinators = coordinators;
        this.topic = topic;
        this.barrier = barrier;
    }

    public GroupSettings settings() {
        return coordinators.settings();
    }

    /** Finds the coordinator of a group, which may be a new one; never exceptionally. */
    public CompletableFuture<Destination> find(String groupId) {
        if (groupId.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new Destination.Missing(ErrorCode.INVALID_GROUP_ID, "the request names no group"));
        }
        return topic.find(groupId);
    }

    /**
     * Decides about a request of a group that is coordinated here, or refuses it.
     *
     * @param gone completes when the connection by which the request came is gone
     */
    public CompletableFuture<GroupReply> handle(GroupRequest request, CompletableFuture<Void> gone) {
        return coordinators.handle(request, gone);
    }

    /** Commits offsets in a transaction to which its coordinator has admitted the group. */
    public CompletableFuture<GroupReply> commitInTransaction(GroupRequest.CommitInTransaction request) {
        return coordinators.handle(request, new CompletableFuture<>());
    }

    /** Brings a transaction's marker to a group that is coordinated here. The sender repeats it after any refusal. */
    public CompletableFuture<GroupReply> endTransaction(GroupRequest.EndTransaction marker) {
        return coordinators.handle(marker, new CompletableFuture<>());
    }

    /** All groups that are coordinated here; fails where not all can be told now. */
    public CompletableFuture<List<GroupOverview>> list() {
        return coordinators.list();
    }

    /**
     * The committed offsets of a group. After a barrier: a deposed coordinator that does not know it yet would show
     * outdated offsets.
     */
    public CompletableFuture<GroupReply> fetchOffsets(GroupRequest.FetchOffsets request, CompletableFuture<Void> gone) {
        return afterBarrier(request, gone);
    }

    /** As {@link #fetchOffsets}; the answer names the partitions whose offsets a transaction may still replace. */
    public CompletableFuture<GroupReply> fetchStableOffsets(
            GroupRequest.FetchStableOffsets request, CompletableFuture<Void> gone) {
        return afterBarrier(request, gone);
    }

    private CompletableFuture<GroupReply> afterBarrier(GroupRequest request, CompletableFuture<Void> gone) {
        return barrier.pass()
                .handle((passed, failure) -> failure)
                .thenCompose(failure -> failure == null
                        ? coordinators.handleAsOfNow(request, gone)
                        : CompletableFuture.completedFuture(new GroupReply.Refused(
                                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                "the controller cannot confirm now that this broker still coordinates the group: "
                                        + failure.getMessage())));
    }
}
