package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Serves the group coordinator's read-only queries about the groups and offsets in one partition of
 * {@code __consumer_offsets}. Owned by: the coordinator's event loop for that partition.
 */
final class GroupQueryHandler {
    private final Map<String, Group> groups;
    private final CommittedOffsets offsets;
    private final PendingTransactionalOffsets pending;

    GroupQueryHandler(Map<String, Group> groups, CommittedOffsets offsets, PendingTransactionalOffsets pending) {
        this.groups = groups;
        this.offsets = offsets;
        this.pending = pending;
    }

    boolean exists(String groupId) {
        return groups.containsKey(groupId) || offsets.hasAny(groupId) || pending.hasAny(groupId);
    }

    GroupOverview overview(String groupId) {
        Group group = groups.get(groupId);
        GroupOverview overview = group != null
                ? group.describe()
                : new GroupOverview(groupId, GroupKind.CONSUMER, "Empty", "consumer", 0, "", List.of(), List.of());
        return pending.hasAny(groupId) ? overview.with(pending.describe(groupId)) : overview;
    }

    /** Returns the group's offsets, except those that are kept only for the restore of a deleted topic. */
    SortedMap<PartitionId, CommittedOffset> visibleOffsets(String groupId, GroupCoordinatorTopicView topics) {
        SortedMap<PartitionId, CommittedOffset> shown = offsets.of(groupId);
        shown.keySet().removeIf(partition -> topics.restorableEnd(partition).isPresent());
        return shown;
    }

    GroupReply stableOffsets(GroupRequest.FetchStableOffsets fetch, GroupCoordinatorTopicView topics) {
        return new GroupReply.Offsets(
                visibleOffsets(fetch.groupId(), topics),
                pending.partitions(fetch.groupId()).stream()
                        .filter(partition -> DelayedOffsetRequests.concerns(fetch, partition))
                        .filter(partition -> topics.restorableEnd(partition).isEmpty())
                        .collect(Collectors.toSet()),
                Map.of());
    }

    Collection<GroupOverview> list() {
        Set<String> groupIds = new TreeSet<>(groups.keySet());
        groupIds.addAll(offsets.groups());
        groupIds.addAll(pending.groups());
        return groupIds.stream().map(this::overview).toList();
    }

    Collection<GroupOffsetsSummary> offsetSummaries(GroupCoordinatorTopicView topics) {
        return list().stream()
                .filter(group -> group.kind() != GroupKind.SHARE)
                .map(group -> new GroupOffsetsSummary(
                        group.groupId(),
                        group.members().size(),
                        CommittedOffset.positions(visibleOffsets(group.groupId(), topics)),
                        pending.describe(group.groupId())))
                .toList();
    }

    /** Returns the offsets to back up from a group on, until they take {@code bytesMax}. A group is never split. */
    GroupOffsetsPage offsetsPageForBackup(String fromGroup, long bytesMax, GroupCoordinatorTopicView topics) {
        List<GroupOffsetsSummary> page = new ArrayList<>();
        Optional<String> nextGroup = Optional.empty();
        long sizeBytes = 0;
        for (String groupId : offsets.groupsFrom(fromGroup)) {
            if (sizeBytes >= bytesMax) {
                nextGroup = Optional.of(groupId);
                break;
            }
            sizeBytes += offsets.sizeOfCopy(groupId);
            if (overview(groupId).kind() != GroupKind.SHARE) {
                page.add(new GroupOffsetsSummary(
                        groupId, 0, CommittedOffset.positions(offsetsForBackup(groupId, topics)), List.of()));
            }
        }
        if (fromGroup.isEmpty()) {
            pending.groups()
                    .forEach(groupId ->
                            page.add(new GroupOffsetsSummary(groupId, 0, Map.of(), pending.describe(groupId))));
        }
        return new GroupOffsetsPage(page, nextGroup);
    }

    private SortedMap<PartitionId, CommittedOffset> offsetsForBackup(String groupId, GroupCoordinatorTopicView topics) {
        SortedMap<PartitionId, CommittedOffset> saved = offsets.of(groupId);
        saved.keySet().removeIf(topics::isCutByRestore);
        return saved;
    }
}
