package io.lograft.broker.group.runtime;

import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.coordinator.SimShardHost;
import io.lograft.broker.coordinator.SimShardPartition;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.sim.world.SimWorld;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A {@link SimShardHost} that runs groups. */
public final class SimGroupHost extends SimShardHost<GroupShardAdapter, GroupRequest, GroupReply> {

    public SimGroupHost(
            SimWorld world,
            SimShardPartition<GroupRecord> partition,
            Scenario<GroupRequest> scenario,
            Supplier<GroupShard> shards) {
        super(
                world,
                partition,
                scenario,
                GroupShardAdapter.KIND,
                inbox -> new GroupShardAdapter(
                        shards.get(),
                        inbox,
                        TransactionOutcomeResolver.NONE,
                        GroupCoordinatorMemoryBudget.unlimited()));
    }

    public void topicsChanged(GroupCoordinatorTopicView topics) {
        topicsChanged((core, turn) -> core.topicsChanged(topics, turn));
    }

    /** The groups as the shard has decided them, committed or not; none while it does not serve. */
    public List<GroupOverview> groups() {
        return sample(GroupShardAdapter::list);
    }

    public Optional<GroupOverview> describe(String groupId) {
        return groups().stream()
                .filter(group -> group.groupId().equals(groupId))
                .findFirst();
    }
}
