package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupRecord.ConsumerMember;
import io.lograft.broker.group.GroupRecord.ConsumerMemberState;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The members of a KIP-848 consumer group, indexed by id, instance id and held partition. Only replayed records change
 * it.
 */
final class ConsumerGroupMembers {
    private final SortedMap<String, ConsumerGroupMember> byId = new TreeMap<>();
    private final Map<String, String> idsByInstance = new HashMap<>();
    private final Map<PartitionId, String> holders = new HashMap<>();

    void replay(ConsumerMember record) {
        ConsumerGroupMember known = byId.get(record.memberId());
        if (known != null) {
            unindex(known);
        }
        if (record.state().isEmpty()) {
            byId.remove(record.memberId());
            return;
        }
        ConsumerMemberState state = record.state().get();
        ConsumerGroupMember member = known == null ? new ConsumerGroupMember(state) : known;
        member.replay(state);
        byId.put(member.id(), member);
        index(member);
    }

    private void unindex(ConsumerGroupMember member) {
        idsByInstance.remove(member.state().identity().instanceId(), member.id());
        member.assigned().forEach(partition -> holders.remove(partition, member.id()));
        member.revoking().forEach(partition -> holders.remove(partition, member.id()));
    }

    private void index(ConsumerGroupMember member) {
        if (member.state().identity().isStatic()) {
            idsByInstance.put(member.state().identity().instanceId(), member.id());
        }
        member.assigned().forEach(partition -> holders.put(partition, member.id()));
        member.revoking().forEach(partition -> holders.put(partition, member.id()));
    }

    /**
     * Rebuilds the indexes after loading. In a compacted log, a record may name a partition's holder before the record
     * that frees the partition.
     */
    void loaded() {
        holders.clear();
        idsByInstance.clear();
        byId.values().forEach(this::index);
    }

    /** Returns a copy, ordered by id, so that members can be removed during iteration. */
    List<ConsumerGroupMember> all() {
        return new ArrayList<>(byId.values());
    }

    Collection<ConsumerGroupMember> view() {
        return byId.values();
    }

    boolean isEmpty() {
        return byId.isEmpty();
    }

    int count() {
        return byId.size();
    }

    Optional<ConsumerGroupMember> find(String memberId) {
        return Optional.ofNullable(byId.get(memberId));
    }

    Optional<ConsumerGroupMember> withInstance(String instanceId) {
        return Optional.ofNullable(idsByInstance.get(instanceId)).flatMap(this::find);
    }

    /** Returns true if the partition is held by no member, or by the given member. */
    boolean isFreeFor(String memberId, PartitionId partition) {
        String holder = holders.get(partition);
        return holder == null || holder.equals(memberId);
    }
}
