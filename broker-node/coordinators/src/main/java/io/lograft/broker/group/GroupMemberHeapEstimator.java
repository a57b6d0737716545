package io.lograft.broker.group;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Estimates the heap that the group coordinator uses for the group members of one {@code __consumer_offsets} partition.
 * The estimate is based on the members' records in that partition. Owned by: the coordinator's event loop for that
 * partition.
 */
final class GroupMemberHeapEstimator {
    private static final int MEMBER_BYTES = 1_000;
    private static final int TOPIC_BYTES = 60;
    private static final int PARTITION_BYTES = 250;

    /** All members of a classic group are one record, which has no member id. */
    private record Key(String groupId, String memberId) {}

    private final Map<Key, Long> sizes = new HashMap<>();
    private long sizeBytes;

    long sizeBytes() {
        return sizeBytes;
    }

    void replay(GroupRecord record) {
        switch (record) {
            case GroupRecord.ClassicGroup classic ->
                put(
                        record,
                        "",
                        classic.generation().sizeBytes()
                                + (long) MEMBER_BYTES
                                        * classic.generation().members().size());
            case GroupRecord.GroupRemoved removed when removed.kind() == GroupKind.CLASSIC -> put(record, "", 0);
            // The group may have been a classic one until now.
            case GroupRecord.ConsumerGroup consumer -> put(record, "", 0);
            case GroupRecord.ConsumerMember member ->
                put(
                        record,
                        member.memberId(),
                        member.state().map(GroupMemberHeapEstimator::sizeOf).orElse(0L));
            case GroupRecord.ShareMember member ->
                put(
                        record,
                        member.memberId(),
                        member.state()
                                .map(state -> sizeOfMemberWith(state.topics()))
                                .orElse(0L));
            default -> {}
        }
    }

    private void put(GroupRecord record, String memberId, long bytes) {
        Key key = new Key(record.groupId(), memberId);
        Long before = bytes == 0 ? sizes.remove(key) : sizes.put(key, bytes);
        sizeBytes += bytes - (before == null ? 0 : before);
    }

    private static long sizeOf(GroupRecord.ConsumerMemberState member) {
        return sizeOfMemberWith(member.subscription().topics())
                + GroupRequest.Protocol.sizeBytes(member.classicProtocols())
                + (long) PARTITION_BYTES * member.holdings().assigned().size();
    }

    private static long sizeOfMemberWith(List<String> topics) {
        return MEMBER_BYTES
                + topics.stream()
                        .mapToLong(topic -> TOPIC_BYTES + topic.length())
                        .sum();
    }
}
