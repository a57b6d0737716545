package io.lograft.broker.cluster;

import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies metadata changes to this broker's replicas, starting when the broker is first unfenced. A replica is
 * reconfigured whenever its partition, its topic or the registrations of its peers change.
 *
 * <p>Owned by: metadata loop.
 */
public final class ReplicaMetadataApplier implements MetadataImageListener {
    private final BrokerId self;
    private final ReplicaAssignmentListener host;
    private final Map<PartitionId, DesiredReplicaState> published = new HashMap<>();
    private ReplicaDefaults defaults;
    private boolean isActive;

    /** Creates a publisher that is idle until the broker is unfenced under the epoch passed to {@link #registered}. */
    public ReplicaMetadataApplier(BrokerId self, ReplicaAssignmentListener host, ReplicaDefaults defaults) {
        this.self = self;
        this.host = host;
        this.defaults = defaults;
    }

    /** Records this process's new broker epoch. */
    public void registered(long brokerEpoch) {
        defaults = new ReplicaDefaults(brokerEpoch, defaults.log(), defaults.produce(), defaults.tier());
    }

    /** Returns true once the broker has been unfenced, so that replicas may run. */
    public boolean isActive() {
        return isActive;
    }

    @Override
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        if (!isActive) {
            isActive = now.broker(self)
                    .filter(own -> own.epoch() == defaults.brokerEpoch() && own.isLive())
                    .isPresent();
            if (isActive) {
                host.imageReplaced(now);
                host.removeUnknown(directories(now));
                publishAll(now);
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
        Set<PartitionId> concerned = new TreeSet<>();
        boolean isPartial = records.isPresent() && records.get().stream().allMatch(r -> concerns(r, now, concerned));
        if (isPartial) {
            concerned.forEach(partition -> publish(now, partition));
        } else {
            publishAll(now);
        }
    }

    /** Adds the partitions that a record affects to the set. Returns false if it may affect any partition. */
    private static boolean concerns(MetadataRecord record, ClusterImage now, Set<PartitionId> concerned) {
        return switch (record) {
            case MetadataRecord.PartitionRecord partition -> {
                concerned.add(partition.id());
                yield true;
            }
            case MetadataRecord.RemoteLogRecord log -> {
                concerned.add(log.id());
                yield true;
            }
            case MetadataRecord.DeletedTopicRecord deleted -> true;
            case MetadataRecord.CopyRestoreRecord restore -> true;
            case MetadataRecord.StoreMarkerRecord marker -> true;
            case MetadataRecord.OriginRecord origin -> true;
            case MetadataRecord.RemoveDeletedTopicRecord removed -> true;
            case MetadataRecord.ClusterRecord cluster -> false;
            case MetadataRecord.ProducerIdsRecord ids -> true;
            case MetadataRecord.BrokerRecord broker -> false;
            case MetadataRecord.RemoveBrokerRecord removed -> true;
            case MetadataRecord.SettingsRecord settings -> false;
            case MetadataRecord.RemoveSettingsRecord removed -> false;
            case MetadataRecord.AccessRecord access -> false;
            case MetadataRecord.RemoveAccessRecord removed -> false;
            case MetadataRecord.TopicRecord topic -> concernsAll(topic.id(), now, concerned);
            case MetadataRecord.LinkRecord link -> concernsAll(link.link().topic(), now, concerned);
            case MetadataRecord.MirroringRecord other -> true;
            case MetadataRecord.RemoveTopicRecord removed -> false;
        };
    }

    private static boolean concernsAll(TopicId topic, ClusterImage now, Set<PartitionId> concerned) {
        now.hostedTopic(topic)
                .map(TopicImage::partitions)
                .orElse(List.of())
                .forEach(partition -> concerned.add(new PartitionId(topic, partition.partition())));
        return true;
    }

    private Set<PartitionId> ownPartitions(ClusterImage image) {
        Set<PartitionId> own = new HashSet<>();
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.isReplica(self)) {
                    own.add(new PartitionId(topic.id(), partition.partition()));
                }
            }
        }
        return own;
    }

    private Map<PartitionId, DirectoryId> directories(ClusterImage image) {
        Map<PartitionId, DirectoryId> directories = new HashMap<>();
        ownPartitions(image)
                .forEach(id -> image.hostedPartition(id).ifPresent(found -> directories.put(id, directory(found))));
        return directories;
    }

    private DirectoryId directory(PartitionImage partition) {
        return partition.replica(self).map(ReplicaAssignment::directory).orElse(DirectoryId.UNASSIGNED);
    }

    private void publishAll(ClusterImage now) {
        Set<PartitionId> own = ownPartitions(now);
        for (PartitionId gone : published.keySet().stream()
                .filter(id -> !own.contains(id))
                .sorted()
                .toList()) {
            remove(gone);
        }
        own.stream().sorted().forEach(partition -> publish(now, partition));
    }

    private void publish(ClusterImage now, PartitionId id) {
        Optional<TopicImage> topic = now.hostedTopic(id.topic());
        Optional<PartitionImage> partition =
                topic.flatMap(t -> t.partition(id.partition())).filter(p -> p.isReplica(self));
        if (partition.isEmpty()) {
            remove(id);
            return;
        }
        DesiredReplicaState spec = DesiredReplicaStateFactory.spec(now, topic.get(), partition.get(), self, defaults);

        if (!spec.equals(published.put(id, spec))) {
            host.configure(spec, directory(partition.get()));
        }
    }

    private void remove(PartitionId id) {
        DesiredReplicaState old = published.remove(id);
        if (old != null) {
            host.remove(id, old.name());
        }
    }
}
