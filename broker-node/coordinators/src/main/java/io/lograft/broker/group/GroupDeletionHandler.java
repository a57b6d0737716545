package io.lograft.broker.group;

import io.lograft.broker.group.GroupRequest.DeleteOffsets;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Handles requests to delete a group, or some of its offsets. Owned by: the event loop of the group coordinator's
 * partition.
 */
final class GroupDeletionHandler {
    private final Map<String, Group> groups;
    private final CommittedOffsets offsets;
    private final PendingTransactionalOffsets pending;
    private final GroupExpiry expiry;
    private final GroupQueryHandler views;

    GroupDeletionHandler(
            Map<String, Group> groups,
            CommittedOffsets offsets,
            PendingTransactionalOffsets pending,
            GroupExpiry expiry,
            GroupQueryHandler views) {
        this.groups = groups;
        this.offsets = offsets;
        this.pending = pending;
        this.expiry = expiry;
        this.views = views;
    }

    GroupReply delete(String groupId, GroupContext context) {
        Group group = groups.get(groupId);
        if (!views.exists(groupId)) {
            return expiry.unknown(groupId, context);
        }
        if (group != null && !group.isEmpty()) {
            return new GroupReply.Refused(
                    ErrorCode.GROUP_NOT_EMPTY,
                    "group '" + groupId + "' has "
                            + Amount.of(group.describe().members().size(), "member"));
        }
        if (pending.hasAny(groupId)) {
            return new GroupReply.Refused(
                    ErrorCode.GROUP_NOT_EMPTY,
                    inTransaction(pending.of(groupId).findFirst().orElseThrow()));
        }
        context.append(expiry.removal(groupId));
        return GroupReply.Done.INSTANCE;
    }

    GroupReply deleteOffsets(DeleteOffsets request, GroupContext context) {
        Group group = groups.get(request.groupId());
        if (!views.exists(request.groupId())) {
            return expiry.unknown(request.groupId(), context);
        }
        Predicate<PartitionId> isRead =
                partition -> group != null && !group.isEmpty() && group.mayRead(partition.topic(), context.topics());
        Map<PartitionId, GroupReply.CommitResult> refusals = new HashMap<>();
        pending.of(request.groupId())
                .forEach(entry -> refusals.put(entry.partition(), inUse(entry.partition(), inTransaction(entry))));
        String isReadNow = "members of group '" + request.groupId() + "' read the topic: stop them first";
        request.partitions().stream()
                .filter(isRead)
                .forEach(partition -> refusals.put(partition, inUse(partition, isReadNow)));
        context.append(offsets.removalOf(
                request.groupId(),
                partition ->
                        !refusals.containsKey(partition) && request.partitions().contains(partition)));
        return new GroupReply.Committed(request.partitions().stream()
                .map(partition -> refusals.getOrDefault(
                        partition, new GroupReply.CommitResult(partition, ErrorCode.NONE, "", Optional.empty())))
                .toList());
    }

    private static String inTransaction(PendingTransactionalOffsets.Entry entry) {
        return "producer " + entry.transaction().producerId() + " has offsets of group '" + entry.groupId()
                + "' pending in a transaction: wait until it ends, or abort it";
    }

    private static GroupReply.CommitResult inUse(PartitionId partition, String message) {
        return new GroupReply.CommitResult(
                partition, ErrorCode.GROUP_NOT_EMPTY, message, Optional.of(GroupErrorReason.TOPIC_SUBSCRIBED));
    }
}
