package io.lograft.client.transport;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientMetadataUpdate;
import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.client.core.ServerAddress;
import io.lograft.model.OffsetGaps;
import io.lograft.proto.v1.BrokerDescription;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.LeaderHint;
import io.lograft.proto.v1.PartitionDescription;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.proto.v1.WatchMetadataResponse;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Converts Protobuf metadata updates and leader hints to the SDK core's types. Pure. */
final class MetadataUpdateProtoDecoder {
    private MetadataUpdateProtoDecoder() {}

    static ClientMetadataUpdate update(WatchMetadataResponse message) {
        return new ClientMetadataUpdate(
                message.getIndex(),
                message.getFull(),
                message.getClusterId(),
                message.getControllerId(),
                message.getBrokersList().stream()
                        .map(MetadataUpdateProtoDecoder::broker)
                        .toList(),
                message.getRemovedBrokersList(),
                message.getTopicsList().stream()
                        .map(topic -> topic(topic, message.getIndex()))
                        .toList(),
                List.copyOf(message.getRemovedTopicsList()),
                Set.copyOf(message.getHiddenTopicMarksList()));
    }

    /** The leader that a hint names, null where the partition has none. */
    static ClientMetadataSnapshot.Broker leader(LeaderHint hint) {
        if (!hint.hasLeader()) {
            return null;
        }
        BrokerEndpoint leader = hint.getLeader();
        return new ClientMetadataSnapshot.Broker(
                leader.getBrokerId(), leader.getHost(), leader.getPort(), false, "", Optional.empty(), false);
    }

    private static ClientMetadataSnapshot.Broker broker(BrokerDescription message) {
        BrokerEndpoint endpoint = message.getEndpoint();
        BrokerEndpoint outside = message.getExternalEndpoint();
        Optional<ServerAddress> external = message.hasExternalEndpoint()
                ? Optional.of(new ServerAddress(outside.getHost(), outside.getPort()))
                : Optional.empty();
        return new ClientMetadataSnapshot.Broker(
                endpoint.getBrokerId(),
                endpoint.getHost(),
                endpoint.getPort(),
                message.getFenced(),
                message.getRack(),
                external,
                message.getSicknessesList().stream()
                        .anyMatch(sickness -> sickness.getKind().equals("stalled-loop")
                                && sickness.getStage().equals("excluded")));
    }

    private static ClientMetadataSnapshot.Topic topic(TopicDescription message, long index) {
        List<ClientMetadataSnapshot.Partition> partitions = message.getPartitionsList().stream()
                .map(MetadataUpdateProtoDecoder::partition)
                .toList();
        return new ClientMetadataSnapshot.Topic(
                message.getName(),
                new ClientTopicIncarnation(WireBytes.topicId(message.getTopicId()), message.getIncarnation(), index),
                partitions,
                Map.copyOf(message.getPartitionsAddedMsMap()));
    }

    private static ClientMetadataSnapshot.Partition partition(PartitionDescription message) {
        return new ClientMetadataSnapshot.Partition(
                message.getLeader(),
                message.getLeaderEpoch(),
                List.copyOf(message.getIsrList()),
                new OffsetGaps(message.getOffsetGapsList()));
    }
}
