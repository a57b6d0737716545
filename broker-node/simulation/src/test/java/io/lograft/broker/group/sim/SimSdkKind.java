package io.lograft.broker.group.sim;

import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.client.assign.Assignor;
import io.lograft.client.assign.ConsumerProtocol;
import io.lograft.client.assign.CooperativeStickyAssignor;
import io.lograft.client.assign.RangeAssignor;
import io.lograft.client.assign.RoundRobinAssignor;
import io.lograft.client.core.group.GroupMemberSettings;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Groups whose members decide as the SDK does, and read what is written from now on. */
final class SimSdkKind implements SimKind {
    /** The coordinator assigns. */
    static final SimSdkKind CONSUMER = new SimSdkKind(SimConsumerKind.INSTANCE, false);
    /** One of the members assigns, and all give up what they have before. */
    static final SimSdkKind EAGER = new SimSdkKind(SimClassicKind.INSTANCE, false);
    /** One of the members assigns, and only what moves is given up. */
    static final SimSdkKind COOPERATIVE = new SimSdkKind(SimClassicKind.INSTANCE, true);

    private static final long POLL_INTERVAL_MS = 300_000;

    private final SimKind protocol;
    private final boolean isCooperative;

    private SimSdkKind(SimKind protocol, boolean isCooperative) {
        this.protocol = protocol;
        this.isCooperative = isCooperative;
    }

    private boolean isClassic() {
        return protocol == SimClassicKind.INSTANCE;
    }

    @Override
    public GroupKind kind() {
        return protocol.kind();
    }

    @Override
    public Group create(String groupId) {
        return protocol.create(groupId);
    }

    @Override
    public SimMember member(SimProcess process, SimPlace place) {
        GroupMemberSettings settings = new GroupMemberSettings(
                place.groupId(),
                place.instanceId(),
                place.name(),
                place.preference() % 2 == 0 ? "uniform" : "range",
                isClassic() ? assignors(place.preference()) : List.of(),
                place.timeouts().sessionMs(),
                place.timeouts().rebalanceMs(),
                POLL_INTERVAL_MS);
        return new SimSdkMember(process, place, settings);
    }

    private List<Assignor> assignors(int preference) {
        if (isCooperative) {
            return List.of(new CooperativeStickyAssignor());
        }
        return preference % 2 == 0
                ? List.of(new RangeAssignor())
                : List.of(new RoundRobinAssignor(), new RangeAssignor());
    }

    @Override
    public Set<Integer> held(GroupOverview.Member member) {
        if (!isClassic()) {
            return protocol.held(member);
        }
        Set<Integer> partitions = new TreeSet<>();
        assignment(member.assignment()).forEach(partition -> partitions.add(partition.partition()));
        return partitions;
    }

    static List<TopicPartition> assignment(OpaqueBytes bytes) {
        return ConsumerProtocol.assignment(bytes.toArray());
    }

    @Override
    public long longestWaitMs() {
        return protocol.longestWaitMs();
    }
}
