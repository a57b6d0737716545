package io.lograft.metadata.codec;

import static io.lograft.metadata.codec.MetadataFieldCodec.brokerRef;
import static io.lograft.metadata.codec.MetadataFieldCodec.topicId;

import io.lograft.metadata.command.HandOverRequest;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.StoredCommand;
import io.lograft.proto.v1.StoredElection;

/**
 * Converts the metadata commands for leader elections and leadership transfers to and from protobuf. Stateless and
 * thread-safe.
 */
final class LeadershipCommandCodec {
    private LeadershipCommandCodec() {}

    static StoredCommand.HandOver toProto(MetadataCommand.HandOverLeadership handOver) {
        StoredCommand.HandOver.Builder stored = StoredCommand.HandOver.newBuilder();
        for (HandOverRequest request : handOver.requests()) {
            stored.addRequestsBuilder()
                    .setTopicId(MetadataFieldCodec.bytes(request.partition().topic()))
                    .setPartition(request.partition().partition())
                    .setLeader(brokerRef(request.leader()))
                    .setLeaderEpoch(request.leaderEpoch());
        }
        return stored.build();
    }

    static MetadataCommand.HandOverLeadership fromProto(StoredCommand.HandOver stored) {
        return new MetadataCommand.HandOverLeadership(stored.getRequestsList().stream()
                .map(LeadershipCommandCodec::request)
                .toList());
    }

    private static HandOverRequest request(StoredCommand.HandOver.Request stored) {
        MetadataFieldCodec.requireKnown("command HAND_OVER", stored);
        return new HandOverRequest(
                new PartitionId(topicId(stored.getTopicId()), stored.getPartition()),
                brokerRef(stored.getLeader()),
                stored.getLeaderEpoch());
    }

    static StoredCommand.ReportMissingRecords toProto(MetadataCommand.ReportMissingRecords report) {
        return StoredCommand.ReportMissingRecords.newBuilder()
                .setTopicId(MetadataFieldCodec.bytes(report.partition().topic()))
                .setPartition(report.partition().partition())
                .setFollower(brokerRef(report.follower()))
                .setLeaderEpoch(report.leaderEpoch())
                .setHighWatermark(report.highWatermark())
                .build();
    }

    static MetadataCommand.ReportMissingRecords fromProto(StoredCommand.ReportMissingRecords stored) {
        return new MetadataCommand.ReportMissingRecords(
                new PartitionId(topicId(stored.getTopicId()), stored.getPartition()),
                brokerRef(stored.getFollower()),
                stored.getLeaderEpoch(),
                stored.getHighWatermark());
    }

    static StoredCommand.ElectLeaders toProto(MetadataCommand.ElectLeaders elect) {
        StoredCommand.ElectLeaders.Builder stored =
                StoredCommand.ElectLeaders.newBuilder().setElection(election(elect.election()));
        for (PartitionId partition : elect.partitions()) {
            stored.addPartitionsBuilder()
                    .setTopicId(MetadataFieldCodec.bytes(partition.topic()))
                    .setPartition(partition.partition());
        }
        return stored.build();
    }

    static MetadataCommand.ElectLeaders fromProto(StoredCommand.ElectLeaders stored) {
        return new MetadataCommand.ElectLeaders(
                stored.getPartitionsList().stream()
                        .map(LeadershipCommandCodec::partition)
                        .toList(),
                election(stored.getElection()));
    }

    private static PartitionId partition(StoredCommand.ElectLeaders.Partition stored) {
        MetadataFieldCodec.requireKnown("command ELECT_LEADERS", stored);
        return new PartitionId(topicId(stored.getTopicId()), stored.getPartition());
    }

    private static StoredElection election(PartitionElectionKind election) {
        return switch (election) {
            case PREFERRED -> StoredElection.STORED_ELECTION_PREFERRED;
            case UNCLEAN -> StoredElection.STORED_ELECTION_UNCLEAN;
            case AFTER_WAIT -> StoredElection.STORED_ELECTION_AFTER_WAIT;
        };
    }

    private static PartitionElectionKind election(StoredElection stored) {
        return switch (stored) {
            case STORED_ELECTION_PREFERRED -> PartitionElectionKind.PREFERRED;
            case STORED_ELECTION_UNCLEAN -> PartitionElectionKind.UNCLEAN;
            case STORED_ELECTION_AFTER_WAIT -> PartitionElectionKind.AFTER_WAIT;
            case STORED_ELECTION_UNSPECIFIED, UNRECOGNIZED ->
                throw new UnknownMetadataFormatException("election " + stored + " is not known to this version");
        };
    }
}
