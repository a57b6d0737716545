package io.lograft.metadata.codec;

import static io.lograft.metadata.codec.MetadataFieldCodec.topicId;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.model.BrokerId;
import io.lograft.model.OffsetGaps;
import io.lograft.proto.v1.StoredCommand;
import io.lograft.proto.v1.StoredRecord;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts the metadata commands that create topics, add partitions or change settings to and from protobuf. Stateless and thread-safe. */
final class TopicCreationCodec {
    private TopicCreationCodec() {}

    static StoredCommand.CreateTopic toProto(MetadataCommand.CreateTopic create) {
        StoredCommand.CreateTopic.Builder stored = StoredCommand.CreateTopic.newBuilder()
                .setTopicId(MetadataFieldCodec.bytes(create.id()))
                .setName(create.name())
                .setPartitionCount(create.partitionCount())
                .setReplicationFactor(create.replicationFactor())
                .addAllConfigs(MetadataFieldCodec.configs(create.configs()))
                .setPlacementSeed(create.placementSeed())
                .setInternal(create.internal())
                .setValidateOnly(create.validateOnly())
                .setIsAutomatic(create.isAutomatic());
        stored.getDefaultsBuilder()
                .setPartitionCount(create.defaults().partitionCount())
                .setReplicationFactor(create.defaults().replicationFactor())
                .setMinInsyncReplicas(create.defaults().minInsyncReplicas())
                .setFlushMode(MetadataFieldCodec.flushMode(create.defaults().flushMode()));
        return stored.build();
    }

    static MetadataCommand.CreateTopic fromProto(StoredCommand.CreateTopic stored) {
        StoredCommand.CreateTopic.Defaults defaults = stored.getDefaults();
        MetadataFieldCodec.requireKnown("command CREATE_TOPIC", defaults);
        return new MetadataCommand.CreateTopic(
                topicId(stored.getTopicId()),
                stored.getName(),
                stored.getPartitionCount(),
                stored.getReplicationFactor(),
                MetadataFieldCodec.configs(stored.getConfigsList()),
                new TopicDefaults(
                        defaults.getPartitionCount(),
                        defaults.getReplicationFactor(),
                        defaults.getMinInsyncReplicas(),
                        MetadataFieldCodec.flushMode(defaults.getFlushMode())),
                stored.getPlacementSeed(),
                stored.getInternal(),
                stored.getValidateOnly(),
                stored.getIsAutomatic());
    }

    static StoredCommand.AddPartitions toProto(MetadataCommand.AddPartitions add) {
        return StoredCommand.AddPartitions.newBuilder()
                .setName(add.name())
                .setPartitionCount(add.partitionCount())
                .setPlacementSeed(add.placementSeed())
                .setTimeMs(add.timeMs())
                .build();
    }

    static MetadataCommand.AddPartitions fromProto(StoredCommand.AddPartitions stored) {
        return new MetadataCommand.AddPartitions(
                stored.getName(), stored.getPartitionCount(), stored.getPlacementSeed(), stored.getTimeMs());
    }

    static MetadataCommand.PlaceTopic fromProto(StoredCommand.PlaceTopic stored) {
        MetadataFieldCodec.requireKnown("command PLACE_TOPIC", stored.getTopic());
        return new MetadataCommand.PlaceTopic(
                fromProto(stored.getTopic()), brokers("command PLACE_TOPIC", stored.getReplicasList()));
    }

    static MetadataCommand.PlacePartitions fromProto(StoredCommand.PlacePartitions stored) {
        MetadataFieldCodec.requireKnown("command PLACE_PARTITIONS", stored.getPartitions());
        return new MetadataCommand.PlacePartitions(
                fromProto(stored.getPartitions()), brokers("command PLACE_PARTITIONS", stored.getReplicasList()));
    }

    private static List<StoredCommand.Replicas> replicas(List<List<BrokerId>> partitions) {
        return partitions.stream()
                .map(replicas -> StoredCommand.Replicas.newBuilder()
                        .addAllBrokerIds(MetadataFieldCodec.idNumbers(replicas))
                        .build())
                .toList();
    }

    private static List<List<BrokerId>> brokers(String what, List<StoredCommand.Replicas> partitions) {
        partitions.forEach(replicas -> MetadataFieldCodec.requireKnown(what, replicas));
        return partitions.stream()
                .map(replicas -> MetadataFieldCodec.brokerIds(replicas.getBrokerIdsList()))
                .toList();
    }

    static StoredCommand.PlaceTopic toProto(MetadataCommand.PlaceTopic place) {
        return StoredCommand.PlaceTopic.newBuilder()
                .setTopic(toProto(place.topic()))
                .addAllReplicas(replicas(place.replicas()))
                .build();
    }

    static StoredCommand.PlacePartitions toProto(MetadataCommand.PlacePartitions place) {
        return StoredCommand.PlacePartitions.newBuilder()
                .setPartitions(toProto(place.partitions()))
                .addAllReplicas(replicas(place.replicas()))
                .build();
    }

    static List<StoredRecord.Topic.Addition> additions(TopicGrowth growth) {
        return growth.partitionsAddedMs().entrySet().stream()
                .map(added -> StoredRecord.Topic.Addition.newBuilder()
                        .setFirstPartition(added.getKey())
                        .setTimeMs(added.getValue())
                        .build())
                .toList();
    }

    static TopicGrowth growth(StoredRecord.Topic stored) {
        SortedMap<Integer, Long> addedMs = new TreeMap<>();
        for (StoredRecord.Topic.Addition addition : stored.getAdditionsList()) {
            MetadataFieldCodec.requireKnown("record TOPIC", addition);
            addedMs.put(addition.getFirstPartition(), addition.getTimeMs());
        }
        stored.getOffsetGapsList().forEach(gaps -> MetadataFieldCodec.requireKnown("record TOPIC", gaps));
        return new TopicGrowth(
                stored.getWantedReplicaCount(),
                addedMs,
                stored.getOffsetGapsList().stream()
                        .map(gaps -> new OffsetGaps(gaps.getBoundsList()))
                        .toList(),
                stored.getRenamedEpochsList(),
                stored.getResumedMs(),
                stored.getIncarnation(),
                stored.getLosslessEpoch());
    }

    static List<StoredRecord.Topic.Gaps> offsetGaps(List<OffsetGaps> ofPartitions) {
        return ofPartitions.stream()
                .map(gaps -> StoredRecord.Topic.Gaps.newBuilder()
                        .addAllBounds(gaps.bounds())
                        .build())
                .toList();
    }

    static StoredCommand.AlterTopic toProto(MetadataCommand.AlterTopic alter) {
        return StoredCommand.AlterTopic.newBuilder()
                .setName(alter.name())
                .addAllSet(MetadataFieldCodec.configs(alter.set()))
                .addAllRemove(alter.remove())
                .setValidateOnly(alter.validateOnly())
                .build();
    }

    static MetadataCommand.AlterTopic fromProto(StoredCommand.AlterTopic stored) {
        return new MetadataCommand.AlterTopic(
                stored.getName(),
                MetadataFieldCodec.configs(stored.getSetList()),
                new TreeSet<>(stored.getRemoveList()),
                stored.getValidateOnly());
    }
}
