package io.lograft.broker.service;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.placement.RackPlacementPolicy;
import io.lograft.metadata.placement.TopicPlacement;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ProbeTopicNames;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Decides where the topic of {@code cluster health --probe} has its replicas, and who deletes it if it is left. Pure. */
final class ProbeTopicPlanner {
    private ProbeTopicPlanner() {}

    /**
     * Returns the command that creates a topic with one partition for each broker that may get replicas. It has the
     * replicas and the durability of a default topic. It is internal, so mirrors, restores, topic policies and
     * subscriptions by pattern leave it out, and it cannot use remote storage.
     */
    static MetadataCommand.PlaceTopic creation(
            ClusterImage image, BrokerId holder, TopicId id, TopicDefaults defaults) {
        List<BrokerId> brokers =
                TopicPlacement.candidates(image).stream().map(BrokerImage::id).toList();
        int replicaCount = Math.min(defaults.replicationFactor(), brokers.size());
        RackPlacementPolicy<BrokerId> racks = new RackPlacementPolicy<>(image::rack);
        List<List<BrokerId>> replicas = new ArrayList<>();
        for (int partition = 0; partition < brokers.size(); partition++) {
            List<BrokerId> turned = new ArrayList<>(brokers);
            Collections.rotate(turned, -partition);
            BrokerId leader = turned.removeFirst();
            replicas.add(racks.fill(List.of(leader), turned, replicaCount));
        }
        // The brokers' default may be compaction, which needs keys.
        Map<String, String> settings =
                Map.of(RetentionSettingTable.CLEANUP_POLICY.topicKey(), RetentionSettingTable.DELETE);
        return new MetadataCommand.PlaceTopic(
                MetadataCommand.CreateTopic.ofInternalTopic(
                        id, ProbeTopicNames.of(holder, id), 0, 0, new TreeMap<>(settings), defaults, 0),
                replicas);
    }

    /**
     * Returns the topics that this broker must delete: its own that no client holds, and, if it is the task owner, those
     * of brokers that are not live.
     */
    static List<TopicImage> abandoned(ClusterImage image, BrokerId self, Set<TopicId> held) {
        return image
                .topicIdsByName()
                .subMap(ProbeTopicNames.PREFIX, ProbeTopicNames.PREFIX + Character.MAX_VALUE)
                .values()
                .stream()
                .flatMap(id -> image.topic(id).stream())
                .filter(TopicImage::isProbe)
                .filter(topic -> ProbeTopicNames.isHeldBy(topic.name(), self)
                        ? !held.contains(topic.id())
                        : image.isTaskOwner(self) && !hasLiveHolder(image, topic))
                .toList();
    }

    private static boolean hasLiveHolder(ClusterImage image, TopicImage topic) {
        return image.brokers().values().stream()
                .anyMatch(broker -> broker.isLive() && ProbeTopicNames.isHeldBy(topic.name(), broker.id()));
    }
}
