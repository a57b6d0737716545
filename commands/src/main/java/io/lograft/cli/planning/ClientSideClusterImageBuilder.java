package io.lograft.cli.planning;

import io.lograft.client.ClusterDescription;
import io.lograft.client.TopicDescription;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Builds an approximate {@code ClusterImage} from the SDK's cluster and topic descriptions, so that the CLI can run the
 * controller's balance planner. Pure.
 */
final class ClientSideClusterImageBuilder {
    /** Clients do not learn the ids of directories, so each broker has this one. */
    private static final DirectoryId DIRECTORY = new DirectoryId(new UUID(0, 1));

    private ClientSideClusterImageBuilder() {}

    /** The cluster as if these brokers were being decommissioned. */
    static ClusterImage of(ClusterDescription cluster, List<TopicDescription> topics, Collection<Integer> retiring) {
        List<MetadataRecord> records = new ArrayList<>();
        for (ClusterDescription.Broker broker : cluster.brokers()) {
            records.add(broker(broker, retiring.contains(broker.id())));
            SortedMap<String, String> settings =
                    new TreeMap<>(Map.of(OperationsSettingTable.RACK.key(), broker.rack()));
            if (broker.isControllerOnly()) {
                settings.put(NetworkSettingTable.ROLES.key(), NetworkSettingTable.CONTROLLER_ONLY);
            }
            records.add(new MetadataRecord.SettingsRecord(SettingsOwner.broker(new BrokerId(broker.id())), settings));
        }
        for (TopicDescription topic : topics) {
            // A reassignment names its topic, so the ids need only differ.
            TopicId id = new TopicId(1, records.size());
            records.add(MetadataRecord.TopicRecord.neverRestored(
                    id, topic.name(), 1, FlushMode.COMMIT, new TreeMap<>(), topic.isInternal()));
            topic.partitions().forEach(partition -> records.add(partition(id, partition)));
        }
        return ClusterImage.empty().apply(1, records);
    }

    private static MetadataRecord broker(ClusterDescription.Broker broker, boolean isRetiring) {
        return new MetadataRecord.BrokerRecord(
                new BrokerId(broker.id()),
                broker.epoch(),
                new UUID(0, 0),
                new BrokerAddress(broker.host(), broker.port(), ""),
                new BrokerDirectories(
                        List.of(DIRECTORY), broker.fullDirectories() > 0 ? List.of(DIRECTORY) : List.of(), List.of()),
                broker.isFenced(),
                broker.isDraining(),
                broker.epoch(),
                List.of(),
                HealingState.NONE
                        .withRetirement(
                                isRetiring ? Optional.of(new Retirement(Optional.empty(), false, 0)) : Optional.empty())
                        .withVerdicts(verdicts(broker)));
    }

    /** A plan only has to know that a broker with a verdict in force gets no new replicas. */
    private static List<HealthVerdict> verdicts(ClusterDescription.Broker broker) {
        return broker.sicknesses().stream()
                .filter(sickness -> sickness.isOnProbation() || sickness.stage().equals("excluded"))
                .map(sickness -> new HealthVerdict(
                        DIRECTORY,
                        HealthVerdict.Kind.SLOW_DISK,
                        sickness.description(),
                        HealthVerdict.Stage.EXCLUDED,
                        0,
                        0))
                .limit(1)
                .toList();
    }

    private static MetadataRecord partition(TopicId topic, TopicDescription.Partition partition) {
        return MetadataRecord.PartitionRecord.unpinned(
                new PartitionId(topic, partition.number()),
                ids(partition.replicas()).stream()
                        .map(broker -> new ReplicaAssignment(broker, DIRECTORY))
                        .toList(),
                ids(partition.isr()),
                ids(partition.eligible()),
                List.of(),
                partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.lastUncleanEpoch(),
                partition
                        .reassignment()
                        .map(move -> new Reassignment(
                                ids(move.targetReplicas()),
                                ids(move.joiningReplicas()),
                                move.throttleBytesPerSecond(),
                                MoveReason.OPERATOR)));
    }

    private static List<BrokerId> ids(List<Integer> numbers) {
        return numbers.stream().map(BrokerId::new).toList();
    }
}
