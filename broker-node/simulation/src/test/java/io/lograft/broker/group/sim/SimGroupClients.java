package io.lograft.broker.group.sim;

import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Groups of some kinds with their members, and what befalls these; whoever coordinates them. */
public final class SimGroupClients {
    /** Both kinds of groups that there are, with members that do anything, and with those of the SDK. */
    static final List<SimKind> ALL_KINDS = List.of(
            SimClassicKind.INSTANCE,
            SimConsumerKind.INSTANCE,
            SimSdkKind.CONSUMER,
            SimSdkKind.EAGER,
            SimSdkKind.COOPERATIVE);

    private static final int[] SESSIONS_MS = {3_000, 6_000, 10_000};
    private static final int[] REBALANCES_MS = {4_000, 10_000, 20_000};

    private final SimWorld world;
    private final GroupMutation mutation;
    private final GroupChecker checker = new GroupChecker();
    private final ReadingChecker reading = new ReadingChecker();
    private final SimRecords records;
    private final TreeMap<String, SimKind> kinds = new TreeMap<>();
    private final List<SimMemberSlot> slots = new ArrayList<>();
    private final long faultsUntilMs;
    private final boolean losesMessages;
    private final int slownessMs;
    private boolean isDeserted;
    private SimCoordination coordination;
    private SimTopic topic;

    /** Groups of both kinds; faults end after so long. */
    public SimGroupClients(SimWorld world, long faultsMs) {
        this(world, ALL_KINDS, GroupMutation.NONE, faultsMs);
    }

    /** Each group gets one of these kinds. */
    SimGroupClients(SimWorld world, List<SimKind> candidates, GroupMutation mutation, long faultsMs) {
        this.world = world;
        this.mutation = mutation;
        this.records = new SimRecords(world, () -> coordination.rightTimeMs());
        this.topic = new SimTopic(world.between(1, 12));
        this.faultsUntilMs = world.nowMs() + faultsMs;
        this.losesMessages = world.chance(0.5);
        this.slownessMs = world.between(1, 60);
        int groups = world.between(1, 2);
        for (int i = 0; i < groups; i++) {
            kinds.put("group" + i, candidates.get(world.between(0, candidates.size() - 1)));
        }
    }

    /** Starts the members, and their faults. */
    public void begin(SimCoordination coordinator) {
        connect(coordinator);
        records.grow(topic.partitionCount());
        kinds.forEach(this::makeSlots);
        faultLater();
    }

    /** Sets the coordinator, for a run that starts its own members. */
    void connect(SimCoordination coordinator) {
        coordination = coordinator;
    }

    private void makeSlots(String groupId, SimKind kind) {
        int count = world.between(1, 6);
        double staticShare = world.chance(0.5) ? 0 : 0.6;
        for (int i = 0; i < count; i++) {
            String name = groupId + "-" + (char) ('a' + i);
            String instanceId = world.chance(staticShare) ? "instance-" + name : "";
            GroupMemberTimeouts timeouts = new GroupMemberTimeouts(
                    SESSIONS_MS[world.between(0, SESSIONS_MS.length - 1)],
                    REBALANCES_MS[world.between(0, REBALANCES_MS.length - 1)]);
            SimMemberSlot slot = new SimMemberSlot(
                    new SimPlace(groupId, name, instanceId, timeouts, world.between(0, 100)), kind, this);
            slots.add(slot);
            slot.startAfter(world.between(0, 10_000));
        }
    }

    // ---- what the parts ask

    SimWorld world() {
        return world;
    }

    GroupChecker checker() {
        return checker;
    }

    ReadingChecker reading() {
        return reading;
    }

    SimRecords records() {
        return records;
    }

    GroupMutation mutation() {
        return mutation;
    }

    SimCoordination coordination() {
        return coordination;
    }

    SimTopic topic() {
        return topic;
    }

    /** The one topic that all groups read. */
    public GroupCoordinatorTopicView catalog() {
        return topic;
    }

    /** A fresh group of the kind that this one is of. */
    public Group create(String groupId) {
        return kindOf(groupId).create(groupId);
    }

    SimKind kindOf(String groupId) {
        return kinds.get(groupId);
    }

    /** While a group changes its protocol, no two members that are up to date read the same partition. */
    void checkReaders(GroupOverview group) {
        if (!(kindOf(group.groupId()) instanceof SimMigratingKind)) {
            return;
        }
        Map<Integer, String> readers = new HashMap<>();
        slots.stream()
                .filter(slot -> slot.groupId().equals(group.groupId()))
                .flatMap(slot -> slot.alive().stream())
                .filter(member -> member.isSettled() && isKnown(member, group))
                .forEach(member -> member.partitions().forEach(partition -> {
                    String other = readers.put(partition, member.memberId());
                    GroupChecker.that(
                            Invariant.ONE_READER,
                            other == null,
                            () -> other + " and " + member.memberId() + " read partition " + partition + " of "
                                    + group);
                }));
    }

    private static boolean isKnown(SimMember member, GroupOverview group) {
        return group.members().stream()
                .anyMatch(one -> one.identity().memberId().equals(member.memberId())
                        && one.memberEpoch() == member.generation());
    }

    void checkRival(SimProcess fenced) {
        slots.forEach(slot -> slot.checkRival(fenced));
    }

    boolean hasFaults() {
        return world.nowMs() < faultsUntilMs;
    }

    boolean hasClockFaults() {
        return hasFaults() || isDeserted;
    }

    /** Nobody reads, for longer than any session. */
    boolean isDeserted() {
        return isDeserted;
    }

    long faultsUntilMs() {
        return faultsUntilMs;
    }

    boolean losesMessage() {
        return hasFaults() && losesMessages && world.chance(0.02);
    }

    int delayMs() {
        return world.between(0, slownessMs);
    }

    int commitDelayMs() {
        return hasFaults() && world.chance(0.05) ? world.between(0, 2_000) : world.between(1, 20);
    }

    // ---- faults

    private void faultLater() {
        world.after(world.between(200, 6_000), () -> {
            if (hasFaults()) {
                fault();
                faultLater();
            }
        });
    }

    private void fault() {
        SimMemberSlot slot = slots.get(world.between(0, slots.size() - 1));
        switch (world.between(0, 11)) {
            case 0, 1 -> slot.crash();
            case 2, 3 -> slot.pause(world.between(500, 20_000));
            case 4, 5 -> slot.leave();
            case 6 -> slot.startAnother();
            case 7 -> slot.changeSubscription();
            case 8 -> grow();
            default -> coordination.change();
        }
    }

    private void grow() {
        if (topic.partitionCount() < 16) {
            topic = new SimTopic(topic.partitionCount() + 1);
            records.grow(topic.partitionCount());
            world.trace(() -> "the topic has " + topic.partitionCount() + " partitions");
            coordination.topicsChanged();
        }
    }

    // ---- the end

    /** All members die, and none comes until {@link #heal}. Another coordinator then has only read of their groups. */
    void desert() {
        isDeserted = true;
        records.pause(true);
        slots.forEach(SimMemberSlot::end);
        world.after(SESSIONS_MS[SESSIONS_MS.length - 1] + 5_000, coordination::change);
    }

    /** Nothing befalls anybody any more; every group has a member. */
    public void heal() {
        isDeserted = false;
        records.pause(false);
        records.beSteady();
        slots.forEach(SimMemberSlot::heal);
        kinds.keySet().forEach(this::startOneAtLeast);
    }

    private void startOneAtLeast(String groupId) {
        List<SimMemberSlot> all =
                slots.stream().filter(slot -> slot.groupId().equals(groupId)).toList();
        if (all.stream().allMatch(slot -> slot.alive().isEmpty())) {
            all.getFirst().startAfter(0);
        }
    }

    /** What was committed for each partition of each group, as clients were told. */
    public List<Long> committed() {
        List<Long> committed = new ArrayList<>();
        for (String groupId : kinds.keySet()) {
            for (int i = 0; i < topic.partitionCount(); i++) {
                committed.add(checker.committed(groupId, i));
            }
        }
        return committed;
    }

    public long acknowledgedCommits() {
        return checker.acknowledgedCount();
    }

    /** Why a group has not found to its assignment; empty where all have. */
    public Optional<String> unrest() {
        return kinds.keySet().stream()
                .map(this::unrest)
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<String> unrest(String groupId) {
        Optional<GroupOverview> known = coordination.describe(groupId);
        if (known.isEmpty()) {
            return Optional.of("nobody coordinates " + groupId + ", or it is gone");
        }
        GroupOverview group = known.get();
        List<SimMember> members = slots.stream()
                .filter(slot -> slot.groupId().equals(groupId))
                .flatMap(slot -> slot.alive().stream())
                .toList();
        if (!group.state().equals("Stable") || members.size() != group.members().size()) {
            return Optional.of(members.size() + " members live, and the coordinator knows " + group);
        }
        Set<Integer> read = new TreeSet<>();
        for (SimMember member : members) {
            if (!member.isSettled() || !isKnown(member, group)) {
                return Optional.of(member.memberId() + " in generation " + member.generation()
                        + " has not come to rest in " + group);
            }
            for (int partition : member.partitions()) {
                GroupChecker.that(
                        Invariant.ONE_READER,
                        read.add(partition),
                        "two members read partition " + partition + " of " + group);
            }
        }
        return read.size() == topic.partitionCount()
                ? Optional.empty()
                : Optional.of(
                        "of " + topic.partitionCount() + " partitions only these are read: " + read + ", in " + group);
    }
}
