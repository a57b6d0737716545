package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupRecord.ConsumerMemberState;
import io.lograft.broker.group.GroupRecord.HeldPartition;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat;
import io.lograft.model.PartitionId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A member of a KIP-848 consumer group: its persisted state and its session. */
final class ConsumerGroupMember {
    private final CoordinatorMemberSession session = new CoordinatorMemberSession();
    private final Map<PartitionId, Integer> heldSinceEpochs = new TreeMap<>();
    private ConsumerMemberState state;
    private Optional<ConsumerHeartbeat> lastHeartbeat = Optional.empty();
    private SortedSet<PartitionId> assigned;
    private SortedSet<PartitionId> revoking;

    ConsumerGroupMember(ConsumerMemberState state) {
        replay(state);
    }

    void replay(ConsumerMemberState next) {
        state = next;
        assigned = partitions(next.holdings().assigned());
        revoking = partitions(next.holdings().revoking());
        heldSinceEpochs.keySet().removeIf(partition -> !holds(partition));
        assigned.forEach(partition -> heldSinceEpochs.putIfAbsent(partition, next.memberEpoch()));
    }

    private static SortedSet<PartitionId> partitions(List<HeldPartition> held) {
        return Collections.unmodifiableSortedSet(
                held.stream().map(HeldPartition::partition).collect(Collectors.toCollection(TreeSet::new)));
    }

    String id() {
        return state.identity().memberId();
    }

    ConsumerMemberState state() {
        return state;
    }

    CoordinatorMemberSession session() {
        return session;
    }

    /**
     * Returns the last heartbeat that this coordinator accepted. It may differ from the state, because one with an
     * older epoch changes nothing.
     */
    Optional<ConsumerHeartbeat> lastHeartbeat() {
        return lastHeartbeat;
    }

    void recordHeartbeat(ConsumerHeartbeat heartbeat) {
        lastHeartbeat = Optional.of(heartbeat);
    }

    /** The partitions that the member may read. */
    SortedSet<PartitionId> assigned() {
        return assigned;
    }

    /** The partitions that the member was told to give up, and has not. */
    SortedSet<PartitionId> revoking() {
        return revoking;
    }

    boolean holds(PartitionId partition) {
        return assigned.contains(partition) || revoking.contains(partition);
    }

    boolean holdsAll(Collection<PartitionId> partitions) {
        return partitions.stream().allMatch(this::holds);
    }

    /** A commit for the partition with an epoch below this is from an earlier time when it held the partition. */
    int heldSinceEpoch(PartitionId partition) {
        return heldSinceEpochs.getOrDefault(partition, 0);
    }

    /** The member starts over: its commits with an older epoch must not count. */
    void holdsAllSince(int epoch) {
        heldSinceEpochs.replaceAll((partition, since) -> epoch);
    }
}
