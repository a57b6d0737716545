package io.lograft.broker.group.runtime;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.broker.coordinator.CoordinatorRecord;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupMemberSubscription;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.OffsetCommitTransactionId;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.ClassicGroupValue;
import io.lograft.proto.v1.ClassicMemberValue;
import io.lograft.proto.v1.ClassicProtocolValue;
import io.lograft.proto.v1.ConsumerGroupValue;
import io.lograft.proto.v1.ConsumerMemberValue;
import io.lograft.proto.v1.GroupLogKey;
import io.lograft.proto.v1.HeldPartition;
import io.lograft.proto.v1.OffsetKey;
import io.lograft.proto.v1.OffsetValue;
import io.lograft.proto.v1.OutputTopicsValue;
import io.lograft.proto.v1.PendingOffsetKey;
import io.lograft.proto.v1.PendingOffsetValue;
import io.lograft.proto.v1.ShareGroupValue;
import io.lograft.proto.v1.ShareMemberValue;
import io.lograft.proto.v1.TransactionEndedValue;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Encodes and decodes the keys and values of {@code __consumer_offsets}; see {@code group_log.proto}. */
public final class GroupRecordCodec {
    private GroupRecordCodec() {}

    public static CoordinatorRecord encode(GroupRecord record) {
        GroupLogKey.Builder key = GroupLogKey.newBuilder().setGroupId(record.groupId());
        return switch (record) {
            case GroupRecord.ClassicGroup group ->
                encoded(
                        key.setClassicGroup(true),
                        Optional.of(value(group.generation()).toByteString()));
            case GroupRecord.ConsumerGroup group ->
                encoded(
                        key.setConsumerGroup(true),
                        Optional.of(ConsumerGroupValue.newBuilder()
                                .setEpoch(group.epoch())
                                .setWrittenAtMs(group.writtenAtMs())
                                .build()
                                .toByteString()));
            case GroupRecord.ConsumerMember member ->
                encoded(
                        key.setConsumerMember(member.memberId()),
                        member.state().map(state -> value(state).toByteString()));
            case GroupRecord.ShareEpoch group ->
                encoded(
                        key.setShareGroup(true),
                        Optional.of(ShareGroupValue.newBuilder()
                                .setEpoch(group.epoch())
                                .build()
                                .toByteString()));
            case GroupRecord.ShareMember member ->
                encoded(
                        key.setShareMember(member.memberId()),
                        member.state().map(state -> value(state).toByteString()));
            case GroupRecord.Offset offset ->
                encoded(
                        key.setOffset(key(offset.partition())),
                        offset.committed().map(committed -> value(committed).toByteString()));
            case GroupRecord.PendingOffset offset ->
                encoded(
                        key.setPendingOffset(PendingOffsetKey.newBuilder()
                                .setProducerId(offset.producerId())
                                .setPartition(key(offset.partition()))),
                        offset.commit().map(commit -> value(commit).toByteString()));
            case GroupRecord.TransactionEnded ended ->
                encoded(
                        key.setTransactionEnded(ended.producerId()),
                        ended.number()
                                .map(number -> TransactionEndedValue.newBuilder()
                                        .setTransactionNumber(number)
                                        .build()
                                        .toByteString()));
            case GroupRecord.Outputs outputs -> encoded(key.setOutputTopics(true), value(outputs.topics()));
            case GroupRecord.GroupRemoved removed ->
                encoded(
                        switch (removed.kind()) {
                            case CLASSIC -> key.setClassicGroup(true);
                            case CONSUMER -> key.setConsumerGroup(true);
                            case SHARE -> key.setShareGroup(true);
                        },
                        Optional.empty());
        };
    }

    private static CoordinatorRecord encoded(GroupLogKey.Builder key, Optional<ByteString> value) {
        return new CoordinatorRecord(key.build().toByteString(), value);
    }

    private static OffsetKey key(PartitionId partition) {
        return OffsetKey.newBuilder()
                .setTopicId(WireBytes.topicId(partition.topic()))
                .setPartition(partition.partition())
                .build();
    }

    private static PendingOffsetValue value(GroupRecord.PendingCommit commit) {
        return PendingOffsetValue.newBuilder()
                .setProducerEpoch(commit.transaction().producerEpoch())
                .setTransactionNumber(commit.transaction().number())
                .setOffset(value(commit.offset()))
                .build();
    }

    private static ClassicGroupValue value(GroupRecord.ClassicGeneration generation) {
        ClassicGroupValue.Builder value = ClassicGroupValue.newBuilder()
                .setProtocolType(generation.protocolType())
                .setGenerationId(generation.generationId())
                .setProtocolName(generation.protocolName())
                .setLeaderId(generation.leaderId())
                .setWrittenAtMs(generation.writtenAtMs())
                .setTopicsHash(generation.topicsHash());
        for (GroupRecord.ClassicMemberState member : generation.members()) {
            value.addMembers(ClassicMemberValue.newBuilder()
                    .setMemberId(member.identity().memberId())
                    .setGroupInstanceId(member.identity().instanceId())
                    .setClientId(member.identity().clientId())
                    .setClientHost(member.identity().clientHost())
                    .setSessionTimeoutMs(member.timeouts().sessionMs())
                    .setRebalanceTimeoutMs(member.timeouts().rebalanceMs())
                    .addAllProtocols(values(member.protocols()))
                    .setAssignment(ByteString.copyFrom(member.assignment().toArray()))
                    .setJoinedAtMs(member.joinedAtMs())
                    .setConsumerEpoch(member.consumerEpoch()));
        }
        return value.build();
    }

    private static ConsumerMemberValue value(GroupRecord.ConsumerMemberState state) {
        return ConsumerMemberValue.newBuilder()
                .setGroupInstanceId(state.identity().instanceId())
                .setClientId(state.identity().clientId())
                .setClientHost(state.identity().clientHost())
                .setSessionTimeoutMs(state.timeouts().sessionMs())
                .setRebalanceTimeoutMs(state.timeouts().rebalanceMs())
                .setAssignor(state.subscription().assignor())
                .addAllTopics(state.subscription().topics())
                .setTopicPattern(state.subscription().pattern())
                .setPatternReader(state.subscription().reader())
                .setMemberEpoch(state.memberEpoch())
                .setJoinedAtMs(state.joinedAtMs())
                .addAllAssigned(held(state.holdings().assigned()))
                .addAllRevoking(held(state.holdings().revoking()))
                .setIsAway(state.isAway())
                .addAllClassicProtocols(values(state.classicProtocols()))
                .build();
    }

    private static ShareMemberValue value(GroupRecord.ShareMemberState state) {
        return ShareMemberValue.newBuilder()
                .setClientId(state.identity().clientId())
                .setClientHost(state.identity().clientHost())
                .addAllTopics(state.topics())
                .setReadsAllPartitions(state.readsAllPartitions())
                .setSessionTimeoutMs(state.sessionMs())
                .setJoinedAtMs(state.joinedAtMs())
                .build();
    }

    private static List<ClassicProtocolValue> values(List<GroupRequest.Protocol> protocols) {
        return protocols.stream()
                .map(protocol -> ClassicProtocolValue.newBuilder()
                        .setName(protocol.name())
                        .setMetadata(ByteString.copyFrom(protocol.metadata().toArray()))
                        .build())
                .toList();
    }

    private static OffsetValue value(CommittedOffset committed) {
        OffsetValue.Builder value = OffsetValue.newBuilder()
                .setOffset(committed.offset())
                .setLeaderEpoch(committed.leaderEpoch())
                .setMetadata(committed.metadata())
                .setCommittedAtMs(committed.committedAtMs())
                .setRetentionMs(committed.retentionMs());
        return (committed.knownEpoch() < 0 ? value : value.setKnownEpoch(committed.knownEpoch())).build();
    }

    private static Optional<ByteString> value(SortedSet<TopicId> outputs) {
        OutputTopicsValue.Builder value = OutputTopicsValue.newBuilder();
        outputs.forEach(topic -> value.addTopicIds(WireBytes.topicId(topic)));
        return outputs.isEmpty() ? Optional.empty() : Optional.of(value.build().toByteString());
    }

    private static List<HeldPartition> held(List<GroupRecord.HeldPartition> partitions) {
        return partitions.stream()
                .map(held -> HeldPartition.newBuilder()
                        .setTopicId(WireBytes.topicId(held.partition().topic()))
                        .setPartition(held.partition().partition())
                        .setSinceMs(held.sinceMs())
                        .build())
                .toList();
    }

    /**
     * Reads a record of the log; empty for a kind that a newer version wrote.
     *
     * @throws InvalidProtocolBufferException where the bytes are none that any version wrote
     */
    public static Optional<GroupRecord> decode(ByteString keyBytes, Optional<ByteString> value)
            throws InvalidProtocolBufferException {
        GroupLogKey key = GroupLogKey.parseFrom(keyBytes);
        String group = key.getGroupId();
        return switch (key.getKindCase()) {
            case CLASSIC_GROUP ->
                Optional.of(
                        value.isEmpty()
                                ? new GroupRecord.GroupRemoved(group, io.lograft.broker.group.GroupKind.CLASSIC)
                                : new GroupRecord.ClassicGroup(
                                        group, generation(ClassicGroupValue.parseFrom(value.get()))));
            case CONSUMER_GROUP -> Optional.of(consumerGroup(group, value));
            case CONSUMER_MEMBER -> {
                String id = key.getConsumerMember();
                yield Optional.of(new GroupRecord.ConsumerMember(
                        group,
                        id,
                        value.isEmpty()
                                ? Optional.empty()
                                : Optional.of(member(id, ConsumerMemberValue.parseFrom(value.get())))));
            }
            case SHARE_GROUP ->
                Optional.of(
                        value.isEmpty()
                                ? new GroupRecord.GroupRemoved(group, io.lograft.broker.group.GroupKind.SHARE)
                                : new GroupRecord.ShareEpoch(
                                        group,
                                        ShareGroupValue.parseFrom(value.get()).getEpoch()));
            case SHARE_MEMBER -> Optional.of(shareMember(group, key.getShareMember(), value));
            case OFFSET ->
                Optional.of(new GroupRecord.Offset(
                        group,
                        partition(key.getOffset()),
                        value.isEmpty()
                                ? Optional.empty()
                                : Optional.of(committed(OffsetValue.parseFrom(value.get())))));
            case PENDING_OFFSET -> Optional.of(pendingOffset(group, key.getPendingOffset(), value));
            case OUTPUT_TOPICS ->
                Optional.of(new GroupRecord.Outputs(
                        group,
                        OutputTopicsValue.parseFrom(value.orElse(ByteString.EMPTY)).getTopicIdsList().stream()
                                .map(WireBytes::topicId)
                                .collect(Collectors.toCollection(TreeSet::new))));
            case TRANSACTION_ENDED ->
                Optional.of(new GroupRecord.TransactionEnded(
                        group,
                        key.getTransactionEnded(),
                        value.isEmpty()
                                ? Optional.empty()
                                : Optional.of(TransactionEndedValue.parseFrom(value.get())
                                        .getTransactionNumber())));
            case KIND_NOT_SET -> Optional.empty();
        };
    }

    private static PartitionId partition(OffsetKey key) {
        return new PartitionId(WireBytes.topicId(key.getTopicId()), key.getPartition());
    }

    private static GroupRecord pendingOffset(String group, PendingOffsetKey key, Optional<ByteString> value)
            throws InvalidProtocolBufferException {
        Optional<GroupRecord.PendingCommit> commit = Optional.empty();
        if (value.isPresent()) {
            PendingOffsetValue stored = PendingOffsetValue.parseFrom(value.get());
            commit = Optional.of(new GroupRecord.PendingCommit(
                    new OffsetCommitTransactionId(
                            key.getProducerId(), stored.getProducerEpoch(), stored.getTransactionNumber()),
                    committed(stored.getOffset())));
        }
        return new GroupRecord.PendingOffset(group, key.getProducerId(), partition(key.getPartition()), commit);
    }

    private static GroupRecord shareMember(String group, String id, Optional<ByteString> value)
            throws InvalidProtocolBufferException {
        if (value.isEmpty()) {
            return new GroupRecord.ShareMember(group, id, Optional.empty());
        }
        ShareMemberValue member = ShareMemberValue.parseFrom(value.get());
        return new GroupRecord.ShareMember(
                group,
                id,
                Optional.of(new GroupRecord.ShareMemberState(
                        new GroupMemberIdentity(id, "", member.getClientId(), member.getClientHost()),
                        member.getTopicsList(),
                        member.getReadsAllPartitions(),
                        member.getSessionTimeoutMs(),
                        member.getJoinedAtMs())));
    }

    private static GroupRecord consumerGroup(String group, Optional<ByteString> value)
            throws InvalidProtocolBufferException {
        if (value.isEmpty()) {
            return new GroupRecord.GroupRemoved(group, io.lograft.broker.group.GroupKind.CONSUMER);
        }
        ConsumerGroupValue epoch = ConsumerGroupValue.parseFrom(value.get());
        return new GroupRecord.ConsumerGroup(group, epoch.getEpoch(), epoch.getWrittenAtMs());
    }

    private static GroupRecord.ClassicGeneration generation(ClassicGroupValue value) {
        return new GroupRecord.ClassicGeneration(
                value.getProtocolType(),
                value.getGenerationId(),
                value.getProtocolName(),
                value.getLeaderId(),
                value.getMembersList().stream()
                        .map(member -> new GroupRecord.ClassicMemberState(
                                new GroupMemberIdentity(
                                        member.getMemberId(),
                                        member.getGroupInstanceId(),
                                        member.getClientId(),
                                        member.getClientHost()),
                                new GroupMemberTimeouts(member.getSessionTimeoutMs(), member.getRebalanceTimeoutMs()),
                                protocols(member.getProtocolsList()),
                                OpaqueBytes.of(member.getAssignment().toByteArray()),
                                member.getJoinedAtMs(),
                                member.getConsumerEpoch()))
                        .toList(),
                value.getWrittenAtMs(),
                value.getTopicsHash());
    }

    private static GroupRecord.ConsumerMemberState member(String id, ConsumerMemberValue value) {
        return new GroupRecord.ConsumerMemberState(
                new GroupMemberIdentity(id, value.getGroupInstanceId(), value.getClientId(), value.getClientHost()),
                new GroupMemberTimeouts(value.getSessionTimeoutMs(), value.getRebalanceTimeoutMs()),
                new GroupMemberSubscription(
                        value.getAssignor(), value.getTopicsList(), value.getTopicPattern(), value.getPatternReader()),
                value.getMemberEpoch(),
                value.getJoinedAtMs(),
                new GroupRecord.CurrentAssignment(
                        partitions(value.getAssignedList()), partitions(value.getRevokingList())),
                value.getIsAway(),
                protocols(value.getClassicProtocolsList()));
    }

    private static List<GroupRequest.Protocol> protocols(List<ClassicProtocolValue> values) {
        return values.stream()
                .map(protocol -> new GroupRequest.Protocol(
                        protocol.getName(),
                        OpaqueBytes.of(protocol.getMetadata().toByteArray())))
                .toList();
    }

    private static CommittedOffset committed(OffsetValue value) {
        return new CommittedOffset(
                value.getOffset(),
                value.getLeaderEpoch(),
                value.getMetadata(),
                value.getCommittedAtMs(),
                value.getRetentionMs(),
                value.hasKnownEpoch() ? value.getKnownEpoch() : -1);
    }

    private static List<GroupRecord.HeldPartition> partitions(List<HeldPartition> held) {
        return held.stream()
                .map(partition -> new GroupRecord.HeldPartition(
                        new PartitionId(WireBytes.topicId(partition.getTopicId()), partition.getPartition()),
                        partition.getSinceMs()))
                .toList();
    }
}
