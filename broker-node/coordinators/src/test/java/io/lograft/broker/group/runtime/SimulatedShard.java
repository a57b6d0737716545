package io.lograft.broker.group.runtime;

import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.coordinator.CoordinatorLogAccess;
import io.lograft.broker.coordinator.CoordinatorLoop;
import io.lograft.broker.coordinator.CoordinatorShard;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The shard that serves in brokers, over a simulated replica, for simulations in other packages. */
public final class SimulatedShard {

    /** A simulated replica. */
    public interface Replica extends CoordinatorLogAccess {}

    /** A loop in simulated time. */
    public interface Loop extends CoordinatorLoop {}

    private final CoordinatorShard<GroupShardAdapter, GroupRequest, GroupReply> shard;

    public SimulatedShard(Replica replica, Loop loop, Supplier<GroupShard> cores) {
        this(replica, loop, cores, TransactionOutcomeResolver.NONE);
    }

    public SimulatedShard(Replica replica, Loop loop, Supplier<GroupShard> cores, TransactionOutcomeResolver resolver) {
        shard = new CoordinatorShard<>(
                GroupShardAdapter.KIND,
                replica,
                loop,
                inbox -> new GroupShardAdapter(cores.get(), inbox, resolver, GroupCoordinatorMemoryBudget.unlimited()));
    }

    /** As the runtime tells it. */
    public void viewChanged() {
        shard.viewChanged();
    }

    /** On the loop. */
    public void handle(GroupRequest request, CompletableFuture<Void> gone, Consumer<GroupReply> reply) {
        shard.handle(request, gone, reply);
    }

    /** On the loop. */
    public void handleAsOf(
            int leaderEpoch, GroupRequest request, CompletableFuture<Void> gone, Consumer<GroupReply> reply) {
        shard.handleAsOf(leaderEpoch, request, gone, reply);
    }

    /** On the loop. */
    public void topicsChanged(GroupCoordinatorTopicView topics) {
        shard.topicsChanged((core, turn) -> core.topicsChanged(topics, turn));
    }

    /** On the loop. */
    public void list(Consumer<Collection<GroupOverview>> reply) {
        shard.collect(GroupShardAdapter::list, reply);
    }

    /** On the loop. */
    public void close() {
        shard.close();
    }
}
