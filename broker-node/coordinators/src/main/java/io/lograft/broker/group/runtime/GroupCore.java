package io.lograft.broker.group.runtime;

import io.lograft.broker.budget.GroupBudget;
import io.lograft.broker.coordinator.CoordinatorKind;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.coordinator.ShardCore;
import io.lograft.broker.coordinator.ShardInbox;
import io.lograft.broker.coordinator.ShardRecord;
import io.lograft.broker.coordinator.ShardTurn;
import io.lograft.broker.group.GroupEffect;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.GroupStanding;
import io.lograft.broker.group.TopicCatalog;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Adapts the pure {@link GroupShard} to the coordinator runtime: encodes its records, carries out its effects, and
 * enforces the groups' memory budget. Owned by: its group loop.
 */
public final class GroupCore implements ShardCore<GroupRequest, GroupReply> {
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
    };

    private final GroupShard shard;
    private final ShardInbox<GroupReply> inbox;
    private final PendingResolver resolver;
    private final GroupBudget budget;
    private long countedBytes;

    public GroupCore(GroupShard shard, ShardInbox<GroupReply> inbox, PendingResolver resolver, GroupBudget budget) {
        this.budget = budget;
        this.shard = shard;
        this.inbox = inbox;
        this.resolver = resolver;
    }

    @Override
    public void replay(ShardRecord record) throws IOException {
        GroupRecordCodec.decode(record.key(), record.value()).ifPresent(shard::replay);
        count(shard.sizeBytes());
    }

    @Override
    public void loaded(ShardTurn<GroupReply> turn) {
        decide(turn, shard::loaded);
    }

    @Override
    public void handle(long requestId, GroupRequest request, ShardTurn<GroupReply> turn) {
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
    public void abandoned(long requestId, GroupRequest request, ShardTurn<GroupReply> turn) {
        decide(turn, (now, effects) -> shard.abandoned(request.groupId(), requestId, now, effects));
    }

    /** Notifies the shard that topics or partitions were added or removed. */
    public void topicsChanged(TopicCatalog topics, ShardTurn<GroupReply> turn) {
        decide(turn, (now, effects) -> shard.topicsChanged(topics, now, effects));
    }

    @Override
    public void tick(ShardTurn<GroupReply> turn) {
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

    Collection<GroupStanding> standings() {
        return shard.standings();
    }

    Collection<GroupStanding> standingsToSave() {
        return shard.standingsToSave();
    }

    private void decide(ShardTurn<GroupReply> turn, BiConsumer<GroupShard.Clocks, List<GroupEffect>> call) {
        List<GroupEffect> effects = new ArrayList<>();
        call.accept(new GroupShard.Clocks(turn.nowMs(), turn.wallMs(), turn.isWallSound()), effects);
        count(shard.sizeBytes());
        for (GroupEffect effect : effects) {
            switch (effect) {
                case GroupEffect.Append append -> append(append.records(), turn);
                case GroupEffect.Reply reply -> turn.reply(reply.requestId(), reply.reply());
                case GroupEffect.Resolve question -> turn.whenCommitted(() -> resolve(question));
            }
        }
    }

    private void resolve(GroupEffect.Resolve question) {
        resolver.resolve(question.groupId(), question.transaction(), isCommit -> {
            var marker = new GroupRequest.EndTransaction(question.groupId(), question.transaction(), isCommit);
            inbox.post(turn -> decide(turn, (now, effects) -> shard.resolved(marker, now, effects)));
        });
    }

    /**
     * Offsets may be spread over several batches. Records about members stay in one, so that the next coordinator reads
     * all of a change or none of it.
     */
    private static void append(List<GroupRecord> records, ShardTurn<GroupReply> turn) {
        List<ShardRecord> encoded =
                records.stream().map(GroupRecordCodec::encode).toList();
        if (records.stream()
                .anyMatch(record ->
                        record instanceof GroupRecord.Offset || record instanceof GroupRecord.PendingOffset)) {
            turn.append(encoded);
        } else {
            turn.appendWhole(encoded);
        }
    }
}
