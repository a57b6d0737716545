package io.lograft.broker.service;

import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupSettings;
import io.lograft.broker.group.runtime.CoordinatorRuntime;
import io.lograft.broker.group.runtime.OffsetsTopic;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Finds the coordinators of groups, and asks those that are here. Safe for use by several threads. */
public final class GroupCoordination {
    private final CoordinatorRuntime coordinators;
    private final OffsetsTopic topic;
    private final ClusterState state;
    private final LeadershipBarrier barrier;

    public GroupCoordination(
            CoordinatorRuntime coordinators, OffsetsTopic topic, ClusterState state, LeadershipBarrier barrier) {
        this.coordinators = coordinators;
        this.topic = topic;
        this.state = state;
        this.barrier = barrier;
    }

    public GroupSettings settings() {
        return coordinators.settings();
    }

    /** The coordinator of a group, or why there is none. */
    public sealed interface Coordinator {
        record Found(BrokerId broker) implements Coordinator {}

        record Missing(ErrorCode code, String message) implements Coordinator {}
    }

    /** Finds the coordinator of a group, which may be a new one; never exceptionally. */
    public CompletableFuture<Coordinator> find(String groupId) {
        if (groupId.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new Coordinator.Missing(ErrorCode.INVALID_GROUP_ID, "the request names no group"));
        }
        return topic.ensure()
                .thenApply(
                        reply -> reply.isOk() ? leader(groupId) : missing("groups cannot be stored yet: " + why(reply)))
                .exceptionally(failure -> missing("groups cannot be stored yet: " + failure.getMessage()));
    }

    private static String why(CommandReply reply) {
        return CoordinatorRuntime.OFFSETS_TOPIC + " cannot be created (" + reply.error() + "): " + reply.message();
    }

    private Coordinator leader(String groupId) {
        Optional<TopicImage> offsets = state.image().topic(CoordinatorRuntime.OFFSETS_TOPIC);
        return offsets.flatMap(found -> found.partition(CoordinatorRuntime.partitionOf(
                        groupId, found.partitions().size())))
                .filter(PartitionImage::hasLeader)
                .<Coordinator>map(partition -> new Coordinator.Found(new BrokerId(partition.leader())))
                .orElseGet(() -> missing("the partition of " + CoordinatorRuntime.OFFSETS_TOPIC + " of group '"
                        + groupId + "' has no leader now"));
    }

    private static Coordinator missing(String message) {
        return new Coordinator.Missing(ErrorCode.COORDINATOR_NOT_AVAILABLE, message);
    }

    /**
     * Decides about a request of a group that is coordinated here, or refuses it.
     *
     * @param gone completes when the connection by which the request came is gone
     */
    public CompletableFuture<GroupReply> handle(GroupRequest request, CompletableFuture<Void> gone) {
        return coordinators.handle(request, gone);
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
