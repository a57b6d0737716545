package io.lograft.broker.queue.service;

import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.ChangeShareGroup.Step;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Handles share group heartbeats, and the creation, description, locking and deletion of queues. Calls are served at
 * the group's coordinator, and refused with NOT_COORDINATOR elsewhere. Thread-safe.
 */
public record ShareGroupService(GroupCoordinatorService groups, QueueOperations queues) {

    /** Creates the group if it is missing, and describes it. */
    public CompletableFuture<GroupReply> create(String queue) {
        return change(queue, Step.CREATE);
    }

    /** Describes the share group. Fails if the name belongs to a consumer group. */
    public CompletableFuture<GroupReply> describe(String queue) {
        return describe(groups, queue);
    }

    static CompletableFuture<GroupReply> describe(GroupCoordinatorService groups, String queue) {
        return send(groups, new GroupRequest.Describe(queue)).thenApply(reply -> switch (reply) {
            case GroupReply.Described found
            when found.description().kind() != GroupKind.SHARE -> GroupReply.Refused.noShareGroup(queue);
            case GroupReply.Refused refused
            when refused.code() == ErrorCode.UNKNOWN_GROUP ->
                new GroupReply.Refused(ErrorCode.UNKNOWN_GROUP, "no queue '" + queue + "'");
            default -> reply;
        });
    }

    /**
     * Handles a {@link GroupRequest.ShareHeartbeat}. A native worker polls every leader, so it takes no partition away
     * from Kafka's members.
     */
    public CompletableFuture<GroupReply> heartbeat(
            String queue, GroupMemberIdentity member, int epoch, Optional<List<String>> topics, QueueWorkerKind kind) {
        GroupRequest.ShareLimits limits = new GroupRequest.ShareLimits(
                queues.setting(queue, QueueSettingTable.SHARE_SESSION),
                queues.setting(queue, QueueSettingTable.SHARE_HEARTBEAT),
                queues.setting(queue, QueueSettingTable.SHARE_MEMBERS_MAX));
        return send(
                groups,
                new GroupRequest.ShareHeartbeat(queue, member, epoch, topics, kind == QueueWorkerKind.NATIVE, limits));
    }

    /** Makes a change if the queue has no members, and lets none join meanwhile. */
    public <T> CompletableFuture<T> whileEmpty(
            String queue, Supplier<CompletableFuture<T>> change, Function<GroupReply.Refused, T> refused) {
        return change(queue, Step.LOCK).thenCompose(locked -> {
            if (locked instanceof GroupReply.Refused refusal) {
                return CompletableFuture.completedFuture(refused.apply(refusal));
            }
            // The unlocking fails only if the group is deleted or has moved, and the lock has ended with it then.
            return change.get()
                    .thenCompose(outcome -> change(queue, Step.UNLOCK).thenApply(unlocked -> outcome));
        });
    }

    /** Deletes the queue's state and then its group, so that a deletion that fails can be repeated. */
    public CompletableFuture<GroupReply> delete(String queue) {
        return whileEmpty(
                queue,
                () -> queues.delete(queue, Optional.empty())
                        .thenCompose(state -> state.error() == ErrorCode.NONE
                                ? change(queue, Step.DELETE)
                                : CompletableFuture.<GroupReply>completedFuture(
                                        new GroupReply.Refused(state.error(), state.message()))),
                refusal -> refusal);
    }

    private CompletableFuture<GroupReply> change(String queue, Step step) {
        return send(groups, new GroupRequest.ChangeShareGroup(queue, step));
    }

    /** No request of a share group waits, so the end of its connection does not matter. */
    private static CompletableFuture<GroupReply> send(GroupCoordinatorService groups, GroupRequest request) {
        return groups.handle(request, new CompletableFuture<>());
    }
}
