package io.lograft.broker.group.runtime;

import io.lograft.broker.budget.GroupBudget;
import io.lograft.broker.coordinator.CoordinatorShard;
import io.lograft.broker.coordinator.ShardLoop;
import io.lograft.broker.coordinator.ShardPartition;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.TopicCatalog;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The shard that serves in brokers, over a simulated replica, for simulations in other packages. */
public final class SimulatedShard {

    /** A simulated replica. */
    public interface Replica extends ShardPartition {}

    /** A loop in simulated time. */
    public interface Loop extends ShardLoop {}

    private final CoordinatorShard<GroupCore, GroupRequest, GroupReply> shard;

    public SimulatedShard(Replica replica, Loop loop, Supplier<GroupShard> cores) {
        this(replica, loop, cores, PendingResolver.NONE);
    }

    public SimulatedShard(Replica replica, Loop loop, Supplier<GroupShard> cores, PendingResolver resolver) {
        shard = new CoordinatorShard<>(
                GroupCore.KIND,
                replica,
                loop,
                inbox -> new GroupCore(cores.get(), inbox, resolver, GroupBudget.unlimited()));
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
    public void topicsChanged(TopicCatalog topics) {
        shard.topicsChanged((core, turn) -> core.topicsChanged(topics, turn));
    }

    /** On the loop. */
    public void list(Consumer<Collection<GroupOverview>> reply) {
        shard.collect(GroupCore::list, reply);
    }

    /** On the loop. */
    public void close() {
        shard.close();
    }
}
