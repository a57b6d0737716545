package io.lograft.broker.group.sim;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.coordinator.SimShardHost;
import io.lograft.broker.coordinator.SimShardPartition;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.runtime.GroupRecordCodec;
import io.lograft.broker.group.runtime.SimGroupHost;
import io.lograft.broker.sim.world.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Connects the members and their checks to the real shard, whose leaders have clocks that may be wrong. */
final class SimCoordinator
        implements SimCoordination, SimShardHost.Scenario<GroupRequest>, SimShardPartition.Observer<GroupRecord> {
    private static final GroupCoordinatorSettings SETTINGS = GroupCoordinatorSettings.withDefaults(
            1_000, 1_800_000, 10_000, 60_000, 50, 100, 4_096, 7L * 24 * 3_600_000);

    private final SimGroupClients groups;
    private final GroupMutation mutation;
    private final SimWorld world;
    private final SimClocks clocks;
    private final SimGroupHost host;
    /** Of the requests without an answer. */
    private final Map<Object, CompletableFuture<Void>> connections = new HashMap<>();

    private SimClocks.Machine leader;
    private boolean isLeaderGoing;
    private long memberIds;

    SimCoordinator(SimGroupClients groups, GroupMutation mutation) {
        this.groups = groups;
        this.mutation = mutation;
        this.world = groups.world();
        this.clocks = new SimClocks(world, groups::hasClockFaults);
        this.host = new SimGroupHost(
                world,
                new SimShardPartition<>(world, GroupRecordCodec::decode, groups::commitDelayMs, this, mutation),
                this,
                this::newCore);
        host.start();
    }

    // ---- the members' side

    @Override
    public void receive(String from, Object connection, GroupRequest request, Consumer<GroupReply> answer) {
        world.trace(() -> from + " -> " + request);
        CompletableFuture<Void> gone = new CompletableFuture<>();
        gone.thenRun(() -> world.trace(() -> from + " does not wait any more for " + request));
        connections.put(connection, gone);
        host.handle(request, gone, reply -> {
            connections.remove(connection);
            // A leader may die before its last refusals are sent.
            if (!isLeaderGoing || world.chance(0.5)) {
                world.trace(() -> "   " + from + " <- " + reply);
                answer.accept(reply);
            }
        });
    }

    @Override
    public void abandoned(Object connection) {
        CompletableFuture<Void> gone = connections.remove(connection);
        if (gone != null) {
            host.disconnect(gone);
        }
    }

    @Override
    public void topicsChanged() {
        host.topicsChanged(groups.topic());
    }

    @Override
    public void change() {
        isLeaderGoing = true;
        host.changeLeader();
        isLeaderGoing = false;
    }

    @Override
    public long rightTimeMs() {
        return SimClocks.RIGHT_MS + world.nowMs();
    }

    @Override
    public Optional<GroupOverview> describe(String groupId) {
        return host.describe(groupId);
    }

    // ---- the shard's side

    private GroupShard newCore() {
        return new GroupShard(
                SETTINGS,
                (groupId, kind) -> mutation.mistaken(groups.kindOf(groupId).create(groupId, kind)),
                groups.topic(),
                clientId -> clientId + "-" + ++memberIds);
    }

    @Override
    public Clock clock() {
        return mutation == GroupMutation.OWN_CLOCK_BELIEVED ? leader.own() : leader.agreement();
    }

    @Override
    public boolean isClockSound() {
        return mutation == GroupMutation.OWN_CLOCK_BELIEVED
                || leader.agreement().isTrusted();
    }

    @Override
    public long longestWaitMs(GroupRequest request) {
        return groups.kindOf(request.groupId()).longestWaitMs();
    }

    @Override
    public void turnEnded() {
        host.groups().forEach(group -> {
            groups.checker().decided(group, groups.kindOf(group.groupId()));
            groups.checkReaders(group);
        });
    }

    @Override
    public void appended(GroupRecord record) {
        groups.checker().appended(record);
    }

    @Override
    public void elected(List<GroupRecord> log) {
        leader = clocks.any();
        groups.checker().loaded(log);
    }
}
