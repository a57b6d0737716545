package io.lograft.broker.group;

import io.lograft.broker.group.GroupRecord.ClassicGeneration;
import io.lograft.broker.group.GroupRecord.ClassicMemberState;
import io.lograft.broker.group.GroupRecord.ConsumerMemberState;
import io.lograft.broker.group.GroupRecord.CurrentAssignment;
import io.lograft.broker.group.GroupRecord.HeldPartition;
import io.lograft.broker.group.GroupRequest.Protocol;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Builds the records that convert a non-empty group from the classic to the consumer protocol, or back. Every member
 * keeps its partitions and the generation that it knows, so none notices the change. The records are appended as one
 * batch.
 */
final class GroupProtocolConverter {
    /** These assignors send bytes of their own along, but work without them. */
    private static final Set<String> STANDARD_ASSIGNORS = Set.of("range", "roundrobin", "sticky", "cooperative-sticky");

    /** The records of an upgrade have to fit into one batch of the groups' log. */
    private static final long UPGRADE_BYTES_MAX = 10 << 20;

    /** Upper bounds of what a member's record needs besides its subscription. */
    private static final int MEMBER_BYTES = 2_000;

    private static final int PARTITION_BYTES = 40;

    /** The result of an attempt to upgrade. */
    sealed interface Upgrade {
        record Possible(List<GroupRecord> records) implements Upgrade {}

        record Impossible(String reason) implements Upgrade {}
    }

    private GroupProtocolConverter() {}

    /** Converts the generation of a stable classic group into the records of a consumer group. */
    static Upgrade upgrade(GroupRecord.ClassicGroup group, GroupContext context) {
        ClassicGeneration generation = group.generation();
        Optional<String> blockedReason = blockedReason(generation);
        if (blockedReason.isPresent()) {
            return new Upgrade.Impossible(blockedReason.get());
        }
        Set<PartitionId> held = new HashSet<>();
        for (ClassicMemberState member : generation.members()) {
            for (PartitionId partition : assigned(member, context)) {
                if (!held.add(partition)) {
                    return new Upgrade.Impossible("its assignor gives a partition to several members");
                }
            }
        }
        List<GroupRecord> records = new ArrayList<>();
        records.add(new GroupRecord.GroupRemoved(group.groupId(), GroupKind.CLASSIC));
        records.add(new GroupRecord.ConsumerGroup(group.groupId(), generation.generationId(), context.wallMs()));
        for (ClassicMemberState member : generation.members()) {
            records.add(new GroupRecord.ConsumerMember(
                    group.groupId(),
                    member.identity().memberId(),
                    Optional.of(upgraded(member, generation, held, context))));
        }
        long bytes = 2 * generation.sizeBytes()
                + (long) MEMBER_BYTES * generation.members().size()
                + (long) PARTITION_BYTES * held.size();
        return bytes <= UPGRADE_BYTES_MAX ? new Upgrade.Possible(records) : new Upgrade.Impossible("it is too large");
    }

    private static Optional<String> blockedReason(ClassicGeneration generation) {
        if (!generation.protocolType().equals(ConsumerProtocolCodec.PROTOCOL_TYPE)) {
            return Optional.of("its protocol type is '" + generation.protocolType() + "'");
        }
        for (ClassicMemberState member : generation.members()) {
            Optional<ConsumerProtocolCodec.MemberAssignment> share =
                    ConsumerProtocolCodec.decodeAssignment(member.assignment());
            if (share.isEmpty() || offer(member, generation).isEmpty()) {
                return Optional.of("the subscription or assignment of member '"
                        + member.identity().memberId() + "' is not that of a consumer");
            }
            if (share.get().hasUserData() && !STANDARD_ASSIGNORS.contains(generation.protocolName())) {
                return Optional.of("its assignor '" + generation.protocolName() + "' sends members data of its own");
            }
        }
        return Optional.empty();
    }

    /**
     * A cooperative member still reads the partitions that it owned and that its leader gave to no member, until it joins
     * again. They are added to {@code held}.
     */
    private static ConsumerMemberState upgraded(
            ClassicMemberState member, ClassicGeneration generation, Set<PartitionId> held, GroupContext context) {
        ConsumerProtocolCodec.MemberMetadata offer = offer(member, generation).orElseThrow();
        SortedSet<PartitionId> revoking = ConsumerProtocolCodec.NamedPartition.resolve(offer.owned(), context.topics());
        revoking.removeAll(held);
        held.addAll(revoking);
        return new ConsumerMemberState(
                member.identity(),
                member.timeouts(),
                new GroupMemberSubscription("", List.copyOf(offer.topics()), "", ""),
                generation.generationId(),
                member.joinedAtMs(),
                new CurrentAssignment(
                        since(assigned(member, context), context.wallMs()), since(revoking, context.wallMs())),
                false,
                member.protocols());
    }

    private static Optional<ConsumerProtocolCodec.MemberMetadata> offer(
            ClassicMemberState member, ClassicGeneration generation) {
        return member.protocols().stream()
                .filter(protocol -> protocol.name().equals(generation.protocolName()))
                .findFirst()
                .flatMap(protocol -> ConsumerProtocolCodec.decodeMetadata(protocol.metadata()));
    }

    private static SortedSet<PartitionId> assigned(ClassicMemberState member, GroupContext context) {
        return ConsumerProtocolCodec.NamedPartition.resolve(
                ConsumerProtocolCodec.decodeAssignment(member.assignment())
                        .orElseThrow()
                        .partitions(),
                context.topics());
    }

    private static List<HeldPartition> since(SortedSet<PartitionId> partitions, long sinceMs) {
        return partitions.stream()
                .map(partition -> new HeldPartition(partition, sinceMs))
                .toList();
    }

    /**
     * Converts the snapshot of a consumer group into the records of a classic group. Returns empty while a member uses
     * the consumer protocol, or if the generation would be too large; the consumer group then keeps serving its classic
     * members.
     */
    static Optional<List<GroupRecord>> downgrade(List<GroupRecord> snapshot, GroupContext context) {
        GroupRecord.ConsumerGroup group = (GroupRecord.ConsumerGroup) snapshot.getFirst();
        List<ConsumerMemberState> members = snapshot.stream()
                .flatMap(record ->
                        record instanceof GroupRecord.ConsumerMember member ? member.state().stream() : Stream.empty())
                .toList();
        if (members.isEmpty() || !members.stream().allMatch(ConsumerMemberState::isClassic)) {
            return Optional.empty();
        }
        int bytesMax = context.settings().generationBytesMax();
        ClassicGeneration generation = new ClassicGeneration(
                        ConsumerProtocolCodec.PROTOCOL_TYPE,
                        group.epoch(),
                        Protocol.firstInCommon(members.stream()
                                        .map(ConsumerMemberState::classicProtocols)
                                        .toList())
                                .orElseThrow(),
                        "",
                        members.stream()
                                .map(member -> downgraded(member, context.topics()))
                                .toList(),
                        context.wallMs(),
                        0)
                .shrunkTo(bytesMax);
        if (generation.sizeBytes() > bytesMax) {
            return Optional.empty();
        }
        // The removals come first: a member's record after the generation would make it a consumer group again.
        List<GroupRecord> records = new ArrayList<>();
        members.forEach(member -> records.add(new GroupRecord.ConsumerMember(
                group.groupId(), member.identity().memberId(), Optional.empty())));
        records.add(new GroupRecord.GroupRemoved(group.groupId(), GroupKind.CONSUMER));
        records.add(new GroupRecord.ClassicGroup(group.groupId(), generation));
        return Optional.of(records);
    }

    private static ClassicMemberState downgraded(ConsumerMemberState member, GroupCoordinatorTopicView topics) {
        List<PartitionId> assigned = member.holdings().assigned().stream()
                .map(HeldPartition::partition)
                .toList();
        return new ClassicMemberState(
                member.identity(),
                member.timeouts(),
                member.classicProtocols(),
                ConsumerProtocolCodec.encodeAssignment(
                        assigned, member.subscription().topics(), topics),
                member.joinedAtMs(),
                member.memberEpoch());
    }
}
