package io.lograft.broker.cluster;

import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies metadata changes to this broker's replicas, starting when the broker is first unfenced. Only the
 * {@link ConcernedReplicas} of a change are visited.
 *
 * <p>Owned by: metadata loop.
 */
public final class ReplicaMetadataApplier implements MetadataImageListener {
    private final BrokerId self;
    private final ReplicaAssignmentListener host;
    private final Runnable checkIn;
    private final Map<PartitionId, DesiredReplicaState> published = new HashMap<>();
    private final Map<TopicId, TopicReplicaSettings> settings = new HashMap<>();
    private ReplicaDefaults defaults;
    private boolean isActive;

    /**
     * Creates an applier that is idle until the broker is unfenced under the epoch passed to {@link #registered}.
     *
     * @param checkIn called for each visited replica, so that heartbeats continue during a large change
     */
    public ReplicaMetadataApplier(
            BrokerId self, ReplicaAssignmentListener host, ReplicaDefaults defaults, Runnable checkIn) {
        this.checkIn = checkIn;
        this.self = self;
        this.host = host;
        this.defaults = defaults;
    }

    /** Records this process's new broker epoch. */
    public void registered(long brokerEpoch) {
        defaults = new ReplicaDefaults(brokerEpoch, defaults.log(), defaults.produce(), defaults.tier());
    }

    @Override
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        if (!isActive) {
            isActive = now.broker(self)
                    .filter(own -> own.epoch() == defaults.brokerEpoch() && own.isLive())
                    .isPresent();
            if (isActive) {
                host.imageReplaced(now);
                ConcernedReplicas all = new ConcernedReplicas(ClusterImage.empty(), now, Optional.empty(), self);
                host.removeUnknown(directories(all, now));
                apply(all, now);
            }
            return;
        }
        if (records.isEmpty()) {
            host.imageReplaced(now);
        }
        for (MetadataRecord record : records.orElse(List.of())) {
            if (record instanceof MetadataRecord.RemoveTopicRecord removed
                    && now.hostedTopic(removed.id()).isEmpty()) {
                host.topicRemoved(removed.id());
            }
        }
        apply(new ConcernedReplicas(before, now, records, self), now);
    }

    private Map<PartitionId, DirectoryId> directories(ConcernedReplicas own, ClusterImage image) {
        Map<PartitionId, DirectoryId> directories = new HashMap<>();
        own.partitions()
                .forEach(id ->
                        directories.put(id, directory(image.hostedPartition(id).orElseThrow())));
        return directories;
    }

    private DirectoryId directory(PartitionImage partition) {
        return partition.replica(self).orElseThrow().directory();
    }

    /** Removals come first, because another replica may take the name of a removed one. */
    private void apply(ConcernedReplicas concerned, ClusterImage now) {
        concerned.topics().forEach(settings::remove);
        List<PartitionId> assigned = new ArrayList<>();
        for (PartitionId id : concerned.partitions()) {
            if (now.hostedPartition(id)
                    .filter(partition -> partition.isReplica(self))
                    .isPresent()) {
                assigned.add(id);
            } else {
                remove(id);
            }
        }
        assigned.forEach(id -> publish(now, id));
    }

    private void publish(ClusterImage now, PartitionId id) {
        checkIn.run();
        TopicImage topic = now.hostedTopic(id.topic()).orElseThrow();
        PartitionImage partition = topic.partition(id.partition()).orElseThrow();
        TopicReplicaSettings shared =
                settings.computeIfAbsent(topic.id(), absent -> TopicReplicaSettings.of(now, topic, self, defaults));
        DesiredReplicaState spec = DesiredReplicaStateFactory.spec(now, topic, shared, partition, self, defaults);
        // An equal state is not stored, so that this map and the replica share one object.
        if (!spec.equals(published.get(id))) {
            published.put(id, spec);
            host.configure(spec, directory(partition));
        }
    }

    private void remove(PartitionId id) {
        checkIn.run();
        host.remove(id, published.remove(id).name());
    }
}
