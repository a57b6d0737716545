package io.lograft.client.group;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.transport.ListOffsetsClient;
import io.lograft.model.AddressText;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.CommitOffsetsResponse;
import io.lograft.proto.v1.CommittedOffset;
import io.lograft.proto.v1.FetchOffsetsResponse;
import io.lograft.proto.v1.GroupSummary;
import io.lograft.proto.v1.MemberDescription;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Converts between the Protobuf messages of the group service and the SDK's public types. Pure. */
final class GroupAdminProtoConverter {
    private GroupAdminProtoConverter() {}

    static GroupListing listing(int broker, GroupSummary group) {
        return new GroupListing(group.getGroupId(), group.getState(), group.getKind(), group.getMemberCount(), broker);
    }

    /** Returns why a group was not described or deleted, or null on success. */
    static Failure firstFailure(List<io.lograft.proto.v1.GroupDescription> groups) {
        if (groups.isEmpty()) {
            return new Failure(ErrorCode.INTERNAL, "the coordinator sent an empty response");
        }
        return groups.getFirst().hasFailure() ? failure(groups.getFirst().getFailure(), "") : null;
    }

    /** Returns the first error of an offset commit, or null on success. */
    static Failure firstFailure(List<TopicPartition> partitions, CommitOffsetsResponse response) {
        for (int i = 0; i < response.getResultsCount(); i++) {
            if (response.getResults(i).hasFailure()) {
                String where = i < partitions.size() ? partitions.get(i) + ": " : "";
                return failure(response.getResults(i).getFailure(), where);
            }
        }
        return response.getResultsCount() == partitions.size()
                ? null
                : new Failure(
                        ErrorCode.INTERNAL,
                        "the coordinator answered for " + response.getResultsCount() + " of " + partitions.size()
                                + " partitions");
    }

    private static Failure failure(io.lograft.proto.v1.Failure failure, String where) {
        return ErrorCodes.read(failure).withPrefix(where);
    }

    static CommittedOffset commit(TopicId topic, TopicPartition partition, long offset) {
        return CommittedOffset.newBuilder()
                .setTopicId(WireBytes.topicId(topic))
                .setPartition(partition.partition())
                .setOffset(offset)
                .setLeaderEpoch(-1)
                .build();
    }

    static Map<TopicPartition, Long> committed(FetchOffsetsResponse response, ClientMetadataSnapshot view) {
        Map<TopicPartition, Long> committed = new TreeMap<>();
        for (CommittedOffset offset : response.getOffsetsList()) {
            view.topic(WireBytes.topicId(offset.getTopicId()))
                    .ifPresent(topic ->
                            committed.put(new TopicPartition(topic.name(), offset.getPartition()), offset.getOffset()));
        }
        return committed;
    }

    static GroupDescription description(
            io.lograft.proto.v1.GroupDescription group,
            GroupOffsetsAndOwners progress,
            Map<TopicPartition, ListOffsetsClient.Result> ends,
            Map<TopicPartition, ListOffsetsClient.Result> ages) {
        Map<String, List<TopicPartition>> owned = new TreeMap<>();
        progress.owners()
                .forEach((partition, owner) -> owned.computeIfAbsent(owner.memberId(), member -> new ArrayList<>())
                        .add(partition));
        BrokerEndpoint coordinator = group.getCoordinator();
        return new GroupDescription(
                group.getGroupId(),
                group.getState(),
                group.getKind(),
                group.getProtocolName(),
                group.getGenerationId(),
                new GroupDescription.Coordinator(
                        coordinator.getBrokerId(), AddressText.of(coordinator.getHost(), coordinator.getPort())),
                group.getMembersList().stream()
                        .map(member -> member(member, owned.getOrDefault(member.getMemberId(), List.of())))
                        .sorted(Comparator.comparing(GroupDescription.Member::memberId))
                        .toList(),
                progress.partitions().stream()
                        .map(partition -> partition(partition, progress, ends.get(partition), ages.get(partition)))
                        .toList(),
                group.getWaitsForRelease());
    }

    private static GroupDescription.Member member(MemberDescription member, List<TopicPartition> owned) {
        return new GroupDescription.Member(
                member.getMemberId(),
                member.getGroupInstanceId().isEmpty() ? Optional.empty() : Optional.of(member.getGroupInstanceId()),
                member.getClientId(),
                member.getClientHost(),
                member.getMemberEpoch(),
                time(member.getJoinedAtMs()),
                owned,
                member.getOutOfCredit());
    }

    private static GroupDescription.Partition partition(
            TopicPartition partition,
            GroupOffsetsAndOwners progress,
            ListOffsetsClient.Result end,
            ListOffsetsClient.Result age) {
        Long committed = progress.committed().get(partition);
        GroupOffsetsAndOwners.Owner owner = progress.owners().get(partition);
        boolean isBehind = committed != null && end != null && committed < end.offset();
        boolean isMeasured = committed != null && end != null && (!isBehind || age != null);
        // The age is that of the next record there is: deleted records before it do not count. An offset beyond the end
        // is left over from records that are gone, too.
        long lag =
                isMeasured && isBehind ? progress.view().gapsOf(partition).countBetween(age.offset(), end.offset()) : 0;
        Optional<Duration> lagTime = Optional.empty();
        if (isMeasured && lag == 0) {
            lagTime = Optional.of(Duration.ZERO);
        } else if (age != null) {
            lagTime = Optional.of(Duration.ofMillis(age.ageMs()));
        }
        return new GroupDescription.Partition(
                partition,
                committed == null ? OptionalLong.empty() : OptionalLong.of(committed),
                end == null ? OptionalLong.empty() : OptionalLong.of(end.offset()),
                isMeasured ? OptionalLong.of(lag) : OptionalLong.empty(),
                lagTime,
                owner == null ? Optional.empty() : Optional.of(owner.memberId()),
                owner == null ? Optional.empty() : time(owner.sinceMs()),
                end == null ? OptionalLong.empty() : OptionalLong.of(end.offset() + end.heldCount()));
    }

    private static Optional<Instant> time(long timeMs) {
        return timeMs <= 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(timeMs));
    }
}
