package io.lograft.broker.cluster;

import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the replicas of one broker that a change of the metadata concerns. A record concerns a replica if the replica's
 * desired state is derived from something that the record changes. Replicas that come or go are included. Pure.
 */
final class ConcernedReplicas {
    /** What the replicas on other brokers know of a broker. */
    private record Peer(
            long epoch, boolean fenced, boolean draining, BrokerDirectories directories, List<HealthVerdict> verdicts) {
        static Peer of(BrokerImage broker) {
            return new Peer(
                    broker.epoch(), broker.fenced(), broker.draining(), broker.directories(), broker.verdicts());
        }
    }

    private final ClusterImage before;
    private final ClusterImage now;
    private final BrokerId self;
    private final Set<TopicId> topics = new HashSet<>();
    private final SortedSet<PartitionId> partitions = new TreeSet<>();

    /** Without records, the image has come as a whole, and anything may have changed. */
    ConcernedReplicas(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records, BrokerId self) {
        this.before = before;
        this.now = now;
        this.self = self;
        records.ifPresentOrElse(all -> all.forEach(this::add), this::addAllTopics);
    }

    /** Returns the topics whose {@link TopicReplicaSettings} may have changed. */
    Set<TopicId> topics() {
        return topics;
    }

    SortedSet<PartitionId> partitions() {
        return partitions;
    }

    private void add(MetadataRecord record) {
        switch (record) {
            case MetadataRecord.PartitionRecord partition -> addPartition(partition.id());
            case MetadataRecord.RemoteLogRecord log -> addPartition(log.id());
            case MetadataRecord.TopicRecord topic -> addTopic(topic.id());
            case MetadataRecord.RemoveTopicRecord removed -> addTopic(removed.id());
            case MetadataRecord.RemoveDeletedTopicRecord removed -> addTopic(removed.id());
            case MetadataRecord.LinkRecord link -> addTopic(link.link().topic());
            case MetadataRecord.RemoveLinkRecord removed -> addTopic(removed.topic());
            case MetadataRecord.MirrorRecord mirror -> addMirror(mirror.mirror().name());
            case MetadataRecord.RemoveMirrorRecord removed -> addMirror(removed.name());
            case MetadataRecord.BrokerRecord broker -> addBroker(broker.id());
            case MetadataRecord.RemoveBrokerRecord removed -> addBroker(removed.id());
            case MetadataRecord.SettingsRecord settings -> addSettings(settings.owner());
            case MetadataRecord.RemoveSettingsRecord removed -> addSettings(removed.owner());
            case MetadataRecord.AccessRecord _,
                    MetadataRecord.RemoveAccessRecord _,
                    MetadataRecord.ClusterRecord _,
                    MetadataRecord.ProducerIdsRecord _,
                    MetadataRecord.MirrorProgressRecord _,
                    MetadataRecord.DeletedTopicRecord _,
                    MetadataRecord.CopyRestoreRecord _,
                    MetadataRecord.StoreMarkerRecord _,
                    MetadataRecord.OriginRecord _ -> {}
        }
    }

    private void addPartition(PartitionId id) {
        if (Stream.of(before, now)
                .flatMap(image -> image.hostedPartition(id).stream())
                .anyMatch(partition -> partition.isReplica(self))) {
            partitions.add(id);
        }
    }

    private void addTopic(TopicId id) {
        if (topics.add(id)) {
            Stream.of(before, now)
                    .flatMap(image -> image.hostedTopic(id).stream())
                    .forEach(topic -> addReplicas(topic, any -> true));
        }
    }

    private void addMirror(String name) {
        now.mirrors().linksOf(name).forEach(link -> addTopic(link.topic()));
    }

    private void addBroker(BrokerId id) {
        if (!before.broker(id).map(Peer::of).equals(now.broker(id).map(Peer::of))) {
            now.hostedTopics().forEach(topic -> addReplicas(topic, partition -> partition.isReplica(id)));
        }
    }

    private void addSettings(SettingsOwner owner) {
        if (owner.kind() != SettingsOwner.Kind.GROUP && !TopicReplicaSettings.inheritAlike(before, now, self)) {
            addAllTopics();
        }
    }

    private void addAllTopics() {
        Stream.of(before, now).flatMap(image -> image.hostedTopics().stream()).forEach(topic -> addTopic(topic.id()));
    }

    private void addReplicas(TopicImage topic, Predicate<PartitionImage> isConcerned) {
        for (PartitionImage partition : topic.partitions()) {
            if (partition.isReplica(self) && isConcerned.test(partition)) {
                partitions.add(new PartitionId(topic.id(), partition.partition()));
            }
        }
    }
}
