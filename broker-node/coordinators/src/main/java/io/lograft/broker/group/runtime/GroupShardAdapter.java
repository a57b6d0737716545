package io.lograft.broker.group.runtime;

import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.coordinator.CoordinatorCore;
import io.lograft.broker.coordinator.CoordinatorEffectCollector;
import io.lograft.broker.coordinator.CoordinatorInbox;
import io.lograft.broker.coordinator.CoordinatorKind;
import io.lograft.broker.coordinator.CoordinatorRecord;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupEffect;
import io.lograft.broker.group.GroupOffsetsPage;
import io.lograft.broker.group.GroupOffsetsSummary;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.InternalTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Adapts {@link GroupShard}, the group coordinator's state machine for one partition, to the generic coordinator
 * runtime. It encodes the records and carries out the actions that the state machine returns, and enforces the groups'
 * memory budget. Owned by: its group loop.
 */
public final class GroupShardAdapter implements CoordinatorCore<GroupRequest, GroupReply> {
    /** How the runtime routes and refuses the requests of groups. */
    public static final CoordinatorKind<GroupRequest, GroupReply> KIND = new CoordinatorKind<>() {
        @Override
        public InternalTopic topic() {
            return InternalTopic.OFFSETS;
        }

        @Override
        public int partitionOf(GroupRequest request, int partitionCount) {
            return CoordinatorTopic.partitionOf(request.groupId(), partitionCount);
        }

        @Override
        public GroupReply refusal(ErrorCode code, String message) {
            return new GroupReply.Refused(code, message);
        }

        @Override
        public boolean isBulky(GroupRequest request) {
            return request instanceof GroupRequest.CommitOffsets || request instanceof GroupRequest.CommitInTransaction;
        }

        @Override
        public boolean waitsForClients(GroupRequest request) {
            return request instanceof GroupRequest.Join || request instanceof GroupRequest.Sync;
        }

        // A group also answers BUSY for reasons of its own, such as being full.
        @Override
        public boolean isClusterFault(Failure refusal) {
            return refusal.code() == ErrorCode.COORDINATOR_NOT_AVAILABLE;
        }
    };

    private final GroupShard shard;
    private final CoordinatorInbox<GroupReply> inbox;
    private final TransactionOutcomeResolver resolver;
    private final GroupCoordinatorMemoryBudget budget;
    private long countedBytes;

    public GroupShardAdapter(
            GroupShard shard,
            CoordinatorInbox<GroupReply> inbox,
            TransactionOutcomeResolver resolver,
            GroupCoordinatorMemoryBudget budget) {
        this.budget = budget;
        this.shard = shard;
        this.inbox = inbox;
        this.resolver = resolver;
    }

    @Override
    public void replay(CoordinatorRecord record) throws IOException {
        GroupRecordCodec.decode(record.key(), record.value()).ifPresent(shard::replay);
        count(shard.sizeBytes());
    }

    @Override
    public void loaded(CoordinatorEffectCollector<GroupReply> turn) {
        decide(turn, shard::loaded);
    }

    @Override
    public void handle(long requestId, GroupRequest request, CoordinatorEffectCollector<GroupReply> turn) {
        if (fitsBudget(request)) {
            decide(turn, (now, effects) -> shard.handle(requestId, request, now, effects));
        } else {
            turn.reply(requestId, new GroupReply.Refused(budget.refuse(request.groupId())));
        }
    }

    private boolean fitsBudget(GroupRequest request) {
        return budget.takesNewGroups()
                || switch (shard.growthBy(request)) {
                    case NONE -> true;
                    case MEMBER_OR_OFFSET -> budget.letsGroupsGrow();
                    case NEW_GROUP -> false;
                };
    }

    @Override
    public void dropped() {
        count(0);
    }

    private void count(long sizeBytes) {
        budget.add(sizeBytes - countedBytes);
        countedBytes = sizeBytes;
    }

    @Override
    public void abandoned(long requestId, GroupRequest request, CoordinatorEffectCollector<GroupReply> turn) {
        decide(turn, (now, effects) -> shard.abandoned(request.groupId(), requestId, now, effects));
    }

    /** Notifies the shard that topics or partitions were added or removed. */
    public void topicsChanged(GroupCoordinatorTopicView topics, CoordinatorEffectCollector<GroupReply> turn) {
        decide(turn, (now, effects) -> shard.topicsChanged(topics, now, effects));
    }

    @Override
    public void tick(CoordinatorEffectCollector<GroupReply> turn) {
        shard.wantToFree(budget.excessOf(countedBytes));
        decide(turn, shard::tick);
    }

    @Override
    public long nextDeadlineMs() {
        return shard.nextDeadlineMs();
    }

    @Override
    public long nextDeadlineMs(GroupRequest request) {
        return shard.nextDeadlineMs(request.groupId());
    }

    public Collection<GroupOverview> list() {
        return shard.list();
    }

    Collection<GroupOffsetsSummary> offsetSummaries(long wallMs) {
        return shard.offsetSummaries(wallMs);
    }

    GroupOffsetsPage offsetsPageForBackup(String fromGroup, long bytesMax) {
        return shard.offsetsPageForBackup(fromGroup, bytesMax);
    }

    private void decide(
            CoordinatorEffectCollector<GroupReply> turn, BiConsumer<GroupShard.Clocks, List<GroupEffect>> call) {
        List<GroupEffect> effects = new ArrayList<>();
        call.accept(new GroupShard.Clocks(turn.nowMs(), turn.wallMs(), turn.isWallSound()), effects);
        count(shard.sizeBytes());
        for (GroupEffect effect : effects) {
            switch (effect) {
                case GroupEffect.Append append -> append(append.records(), turn);
                case GroupEffect.Reply reply -> turn.reply(reply.requestId(), reply.reply());
                case GroupEffect.Resolve query -> turn.whenCommitted(() -> resolve(query));
            }
        }
    }

    private void resolve(GroupEffect.Resolve query) {
        resolver.resolve(query.groupId(), query.transaction(), isCommit -> {
            var marker = new GroupRequest.EndTransaction(query.groupId(), query.transaction(), isCommit);
            inbox.post(turn -> decide(turn, (now, effects) -> shard.resolved(marker, now, effects)));
        });
    }

    /**
     * Offsets may be spread over several batches. Records about members stay in one, so that the next coordinator reads
     * all of a change or none of it.
     */
    private static void append(List<GroupRecord> records, CoordinatorEffectCollector<GroupReply> turn) {
        List<CoordinatorRecord> encoded =
                records.stream().map(GroupRecordCodec::encode).toList();
        if (records.stream()
                .anyMatch(record ->
                        record instanceof GroupRecord.Offset || record instanceof GroupRecord.PendingOffset)) {
            turn.append(encoded);
        } else {
            turn.appendAtomically(encoded);
        }
    }
}
