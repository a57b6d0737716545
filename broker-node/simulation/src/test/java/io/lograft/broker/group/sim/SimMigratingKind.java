package io.lograft.broker.group.sim;

import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupOverview;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A group of which each process picks its protocol when it starts, so that the group changes back and forth. */
record SimMigratingKind(SimSdkKind classic) implements SimKind {
    static final List<SimKind> ALL =
            List.of(new SimMigratingKind(SimSdkKind.EAGER), new SimMigratingKind(SimSdkKind.COOPERATIVE));

    @Override
    public GroupKind kind() {
        return GroupKind.CLASSIC;
    }

    @Override
    public Group create(String groupId) {
        return create(groupId, kind());
    }

    @Override
    public Group create(String groupId, GroupKind kind) {
        return (kind == GroupKind.CLASSIC ? classic : SimSdkKind.CONSUMER).create(groupId);
    }

    @Override
    public SimMember member(SimProcess process, SimPlace place) {
        return (process.world().chance(0.7) ? classic : SimSdkKind.CONSUMER).member(process, place);
    }

    @Override
    public Set<Integer> held(GroupOverview.Member member) {
        Set<Integer> partitions = new TreeSet<>(classic.held(member));
        partitions.addAll(SimSdkKind.CONSUMER.held(member));
        return partitions;
    }

    @Override
    public long longestWaitMs() {
        return classic.longestWaitMs();
    }
}
