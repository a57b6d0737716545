package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.BrokerFencing;
import io.lograft.client.ClusterDescription;
import io.lograft.client.StorageStatus;
import io.lograft.client.TopicDescription;
import io.lograft.client.group.GroupDescription;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Queries the cluster to diagnose a consumer group or a partition, for the {@code explain} commands and the web
 * console. Its calls block.
 */
public record ExplainFindingsCollector(Admin admin) {

    /** Compares two samples of a group, between which {@code passed} has gone by. */
    public List<Finding> ofGroup(GroupDescription before, GroupDescription now, Duration passed) {
        List<Finding> findings = new ArrayList<>(new TransactionFindingsCollector(admin).aboutGroup(now, passed));
        findings.addAll(DamagedReplicaFindings.fetch(admin).ofGroup(now));
        findings.addAll(GroupFindings.of(before, now, passed, starts(now)));
        return findings;
    }

    /** Returns the log start offsets of the partitions whose leaders respond. The others get a separate finding. */
    private Map<TopicPartition, Long> starts(GroupDescription group) {
        List<TopicPartition> led = group.partitions().stream()
                .filter(partition -> partition.logEnd().isPresent())
                .map(GroupDescription.Partition::topicPartition)
                .toList();
        return led.isEmpty() ? Map.of() : admin.beginningOffsets(led);
    }

    /** The findings by the numbers of the partitions, which come from {@link Admin#describeReplicas}. */
    public Map<Integer, List<Finding>> ofPartitions(
            TopicDescription topic, List<TopicDescription.Partition> partitions) {
        ClusterDescription cluster = admin.describeCluster();
        List<BrokerFencing> fencing = admin.describeFencing();
        Map<Integer, List<Finding>> ofStorage = ofStorage(topic);
        Map<Integer, List<Finding>> ofBalance = BalanceFindings.fetchStatus(admin, cluster, topic.name())
                .map(BalanceFindings::byPartition)
                .orElse(Map.of());
        DamagedReplicaFindings damage = DamagedReplicaFindings.fetch(admin);
        Map<Integer, List<Finding>> byNumber = new LinkedHashMap<>();
        for (TopicDescription.Partition partition : partitions) {
            List<Finding> findings = new ArrayList<>(
                    damage.ofPartition(new TopicPartition(topic.name(), partition.number()), partition.leader()));
            findings.addAll(PartitionFindings.of(topic, partition, cluster, fencing));
            findings.addAll(ofBalance.getOrDefault(partition.number(), List.of()));
            findings.addAll(new TransactionFindingsCollector(admin).aboutPartition(topic.name(), partition));
            findings.addAll(ofStorage.getOrDefault(partition.number(), List.of()));
            byNumber.put(partition.number(), findings);
        }
        return byNumber;
    }

    private Map<Integer, List<Finding>> ofStorage(TopicDescription topic) {
        Map<Integer, List<Finding>> byNumber = new LinkedHashMap<>();
        if (RemoteStorageFindings.usesStore(topic)) {
            StorageStatus status = admin.storage().status(topic.name());
            status.topics().stream()
                    .flatMap(stored -> stored.partitions().stream())
                    .forEach(partition ->
                            byNumber.put(partition.number(), RemoteStorageFindings.ofPartition(status, partition)));
        }
        return byNumber;
    }
}
