package io.lograft.broker.group.consumer;

import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupMemberSubscription;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord.HeldPartition;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** A group whose members join, crash, are slow, leave and come back, while coordinators change and topics grow. */
final class SimGroup {
    static final String GROUP = "g";
    private static final long FAULTS_MS = 90_000;
    private static final long CALM_MS = 60_000;
    private static final int CLIENTS_MAX = 7;
    private static final List<String> NAMES = List.of("t1", "t2", "t3", "t4");

    private final SimWorld world;
    private final SimChecks checks;
    private final SimRemoteCoordinator coordinator;
    private final boolean isAlike;
    private final int pauseMsMax;
    private int clientCount;
    private int faults;

    SimGroup(long seed, UnaryOperator<Group> mistake) {
        world = new SimWorld(seed, false);
        checks = new SimChecks(world);
        isAlike = world.chance(0.5);
        pauseMsMax = world.chance(0.5) ? 4_000 : 400;
        Topics topics = Topics.NONE.with("t1", world.between(1, 6)).with("t2", world.between(1, 6));
        coordinator = new SimRemoteCoordinator(world, checks, mistake, topics);
    }

    /** Returns how many faults there were. */
    int run() {
        for (long first = world.between(1, 3); first > 0; first--) {
            begin("");
        }
        fault();
        world.runUntil(FAULTS_MS);
        coordinator.calmDown();
        checks.clients().forEach(client -> client.isSlow = false);
        if (alive().isEmpty()) {
            begin("");
        }
        world.runUntil(FAULTS_MS + CALM_MS);
        checkSettled();
        checkLittleMoves();
        checks.that(checks.commits() > 0, () -> "nothing was ever committed");
        return faults;
    }

    private SimClient begin(String instanceId) {
        clientCount++;
        SimClient client = new SimClient(world, coordinator, checks, "m" + clientCount, instanceId);
        client.subscribe(anySubscription());
        client.isSlow = !coordinator.isCalm() && world.chance(0.25);
        checks.add(client);
        client.start();
        return client;
    }

    private GroupMemberSubscription anySubscription() {
        if (isAlike) {
            return new GroupMemberSubscription("", List.of(), "t[0-9]", "");
        }
        return switch (world.between(0, 3)) {
            case 0 -> new GroupMemberSubscription("", List.of("t1", "t2"), "", "");
            case 1 -> new GroupMemberSubscription("range", List.of("t1", "t3"), "", "");
            case 2 -> new GroupMemberSubscription("", List.of("t2"), "t[34]", "");
            default -> new GroupMemberSubscription("uniform", List.of(), "t.*", "");
        };
    }

    private List<SimClient> alive() {
        return checks.clients().stream().filter(client -> client.isAlive).toList();
    }

    private void fault() {
        if (world.nowMs() >= FAULTS_MS - 1_000) {
            return;
        }
        faults++;
        List<SimClient> alive = alive();
        SimClient any = alive.isEmpty() ? null : alive.get(world.between(0, alive.size() - 1));
        switch (world.between(0, 9)) {
            case 0, 1, 2 -> {
                if (alive.size() < CLIENTS_MAX) {
                    begin(world.chance(1.0 / 3) ? "i" + clientCount : "");
                }
            }
            case 3 -> coordinator.change();
            case 4 -> grow();
            default -> {
                if (any != null) {
                    fault(any);
                }
            }
        }
        world.after(world.between(50, pauseMsMax), this::fault);
    }

    private void fault(SimClient client) {
        switch (world.between(0, 4)) {
            case 0 -> client.stop();
            case 1 -> client.leave(ConsumerHeartbeat.LEAVING);
            case 2 -> {
                if (!client.instanceId.isEmpty()) {
                    client.leave(ConsumerHeartbeat.LEAVING_TEMPORARILY);
                    world.after(world.between(0, 4_000), () -> begin(client.instanceId));
                }
            }
            case 3 -> client.isSlow = !client.isSlow;
            default -> client.subscribe(anySubscription());
        }
    }

    private void grow() {
        String name = NAMES.get(world.between(0, NAMES.size() - 1));
        int count = coordinator
                .topics()
                .find(name)
                .map(topic -> topic.partitionCount())
                .orElse(0);
        coordinator.topics(coordinator.topics().with(name, count + world.between(1, 3)));
    }

    /** Nobody hangs: all that is subscribed is read, each partition by the one who shall. */
    private void checkSettled() {
        GroupOverview described = coordinator.describe(GROUP);
        checks.that(described.state().equals("Stable"), () -> "still not stable: " + described);
        checks.that(described.members().size() == alive().size(), () -> "members are " + described.members());
        TreeSet<PartitionId> read = new TreeSet<>();
        for (SimClient client : alive()) {
            TreeSet<PartitionId> held = new TreeSet<>();
            described.members().stream()
                    .filter(member -> member.identity().memberId().equals(client.id))
                    .flatMap(member -> member.owned().stream())
                    .map(HeldPartition::partition)
                    .forEach(held::add);
            checks.that(
                    held.equals(client.reads.keySet()),
                    () -> client.id + " reads " + client.reads.keySet() + " and holds " + held);
            read.addAll(held);
        }
        TreeSet<PartitionId> wanted = new TreeSet<>();
        alive().forEach(client -> wanted.addAll(subscribed(client)));
        checks.that(read.equals(wanted), () -> "read are " + read + " of " + wanted);
    }

    private List<PartitionId> subscribed(SimClient client) {
        List<PartitionId> partitions = new ArrayList<>();
        for (String name : coordinator.topics().names()) {
            String pattern = client.subscription.pattern();
            if (client.subscription.topics().contains(name) || (!pattern.isEmpty() && name.matches(pattern))) {
                int count = coordinator.topics().find(name).orElseThrow().partitionCount();
                for (int i = 0; i < count; i++) {
                    partitions.add(Coordinator.partition(name, i));
                }
            }
        }
        return partitions;
    }

    /** With equal subscriptions a new member gets just its share, and nothing else moves; nor when it goes again. */
    private void checkLittleMoves() {
        if (!isAlike) {
            return;
        }
        int before = checks.revoked();
        SimClient late = begin("");
        world.runUntil(world.nowMs() + 20_000);
        int moved = checks.revoked() - before;
        checks.that(moved == late.reads.size(), () -> moved + " moved, and " + late.reads.keySet() + " should have");
        checkSettled();
        late.leave(ConsumerHeartbeat.LEAVING);
        world.runUntil(world.nowMs() + 20_000);
        int movedBack = checks.revoked() - before - moved;
        checks.that(movedBack == 0, () -> movedBack + " moved from others when one left");
        checkSettled();
    }
}
