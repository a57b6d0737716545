package io.lograft.broker.group.consumer;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.coordinator.SimShardHost;
import io.lograft.broker.coordinator.SimShardPartition;
import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.runtime.GroupRecordCodec;
import io.lograft.broker.group.runtime.SimGroupHost;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The real shard behind a network in which messages overtake each other. When the coordinator changes, all messages
 * under way are lost; the next coordinator has another clock.
 */
final class SimRemoteCoordinator
        implements SimShardHost.Scenario<GroupRequest>, SimShardPartition.Observer<GroupRecord> {
    private static final long ANSWER_MS_MAX = SimClient.SESSION_MS_MAX / 3 + 1_500;
    private static final int DELAY_MS_MAX = 2_000;
    /** An abandoned heartbeat may be under way for very long. */
    private static final int HEARTBEAT_DELAY_MS_MAX = 8_000;

    private final SimWorld world;
    private final SimChecks checks;
    private final UnaryOperator<Group> mistake;
    private final double lateShare;
    private final SimGroupHost host;
    private Topics topics;
    private Clock clock;
    private int changes;
    private boolean isCalm;

    SimRemoteCoordinator(SimWorld world, SimChecks checks, UnaryOperator<Group> mistake, Topics topics) {
        this.world = world;
        this.checks = checks;
        this.mistake = mistake;
        this.topics = topics;
        this.lateShare = world.chance(0.5) ? 0.05 : 0.3;
        this.host = new SimGroupHost(
                world,
                new SimShardPartition<>(
                        world, GroupRecordCodec::decode, this::commitDelayMs, this, SimShardPartition.Defects.none()),
                this,
                this::newCore);
        host.start();
    }

    // ---- the members' side

    /** A request with its way there and back. */
    void request(GroupRequest request, Consumer<GroupReply> taker) {
        int connection = changes;
        Consumer<GroupReply> answer = reply -> transmit(connection, DELAY_MS_MAX, () -> taker.accept(reply));
        int delayMsMax = request instanceof GroupRequest.ConsumerHeartbeat ? HEARTBEAT_DELAY_MS_MAX : DELAY_MS_MAX;
        transmit(connection, delayMsMax, () -> host.handle(request, new CompletableFuture<>(), answer));
    }

    private void transmit(int connection, int delayMsMax, Runnable arrival) {
        boolean isLate = !isCalm && world.chance(lateShare);
        world.after(isLate ? world.between(100, delayMsMax) : world.between(1, 15), () -> {
            if (connection == changes) {
                arrival.run();
            }
        });
    }

    private int commitDelayMs() {
        return !isCalm && world.chance(1.0 / 30) ? world.between(100, 500) : world.between(1, 10);
    }

    /** No message and no commit is late from now on. */
    void calmDown() {
        isCalm = true;
    }

    boolean isCalm() {
        return isCalm;
    }

    void change() {
        if (host.isServing()) {
            changes++;
            host.changeLeader();
        }
    }

    void topics(Topics next) {
        topics = next;
        host.topicsChanged(next);
    }

    Topics topics() {
        return topics;
    }

    GroupOverview describe(String groupId) {
        return host.describe(groupId).orElseThrow(() -> new SimulationFailure("no coordinator knows " + groupId));
    }

    // ---- the shard's side

    private GroupShard newCore() {
        return new GroupShard(
                GroupCoordinatorSettings.DEFAULT,
                (id, kind) -> mistake.apply(new ConsumerGroup(id)),
                topics,
                name -> name);
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public boolean isClockSound() {
        return true;
    }

    @Override
    public long longestWaitMs(GroupRequest request) {
        return ANSWER_MS_MAX;
    }

    @Override
    public void committed(GroupRecord record) {
        checks.committed(record);
    }

    @Override
    public void elected(List<GroupRecord> log) {
        long bootMs = world.between(0, 1_000_000);
        clock = new Clock() {
            @Override
            public long nowMs() {
                return bootMs + world.nowMs();
            }

            @Override
            public long wallMs() {
                return world.nowMs();
            }
        };
    }
}
