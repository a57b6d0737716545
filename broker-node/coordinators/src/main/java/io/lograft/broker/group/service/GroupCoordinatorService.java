package io.lograft.broker.group.service;

import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The entry point to the group coordinator for all client protocols. It finds a group's coordinator, and passes
 * requests to this broker's shards. Each shard serves the groups of one partition of {@code __consumer_offsets} while
 * this broker leads that partition. Thread-safe.
 */
public final class GroupCoordinatorService {
    private final GroupCoordinatorRuntime coordinators;
    private final CoordinatorTopic topic;
    private final FreshMetadataBarrier barrier;
    private final MissingOffsetResolver missingOffsets;

    public GroupCoordinatorService(
            GroupCoordinatorRuntime coordinators,
            CoordinatorTopic topic,
            FreshMetadataBarrier barrier,
            MissingOffsetResolver missingOffsets) {
        this.missingOffsets = missingOffsets;
        this.coordinators = coordinators;
        this.topic = topic;
        this.barrier = barrier;
    }

    public GroupCoordinatorSettings settings() {
        return coordinators.settings();
    }

    /** Finds the coordinator of a group, which need not exist yet. Never completes exceptionally. */
    public CompletableFuture<LeaderLookupResult> find(String groupId) {
        return topic.find(groupId);
    }

    /** Returns true if this broker's metadata name that broker as the group's coordinator. */
    public boolean isCoordinatedBy(BrokerId broker, String groupId) {
        return topic.locate(groupId).equals(new LeaderLookupResult.Found(broker));
    }

    /**
     * Handles a request for a group that this broker coordinates, or refuses it.
     *
     * @param gone completes when the request's connection closes
     */
    public CompletableFuture<GroupReply> handle(GroupRequest request, CompletableFuture<Void> gone) {
        return coordinators.handle(request, gone);
    }

    /** Lists all groups that this broker coordinates. Fails rather than return an incomplete list. */
    public CompletableFuture<List<GroupOverview>> list() {
        return coordinators.list();
    }

    /**
     * Fetches a group's committed offsets. Confirms the leadership first, because a deposed coordinator would return
     * stale offsets.
     */
    public CompletableFuture<GroupReply> fetchOffsets(GroupRequest.FetchOffsets request, CompletableFuture<Void> gone) {
        return afterBarrier(request, gone);
    }

    /**
     * Fetches a group's committed offsets, and reports the partitions whose offsets an open transaction may still
     * replace.
     */
    public CompletableFuture<GroupReply> fetchStableOffsets(
            GroupRequest.FetchStableOffsets request, CompletableFuture<Void> gone) {
        return afterBarrier(request, gone);
    }

    /** Adds to fetched offsets where a consumer of these partitions must start. See {@link MissingOffsetResolver}. */
    public CompletableFuture<GroupReply> withFirstRecords(GroupReply fetched, Set<PartitionId> partitions) {
        return fetched instanceof GroupReply.Offsets offsets
                ? missingOffsets.resolve(offsets, partitions)
                : CompletableFuture.completedFuture(fetched);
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
