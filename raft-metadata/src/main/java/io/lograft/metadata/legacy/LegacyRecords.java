package io.lograft.metadata.legacy;

import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommand.CreateTopic;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.BrokerRecord;
import io.lograft.metadata.command.MetadataRecord.ClusterRecord;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.LinkRecord;
import io.lograft.metadata.command.MetadataRecord.PartitionRecord;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.FlushMode;
import io.lograft.model.OffsetGaps;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Turns the records of today's handlers into those that an old metadata version wrote for the same command. */
final class LegacyRecords {
    /** The bounds of the three gaps that a partition kept. */
    private static final int GAP_BOUNDS_MAX = 6;

    /** The image before the command. */
    private final ClusterImage image;

    LegacyRecords(ClusterImage image) {
        this.image = image;
    }

    List<MetadataRecord> correct(MetadataCommand command, List<MetadataRecord> today) {
        return today.stream()
                .filter(record -> !isOmitted(command, record))
                .map(record -> correct(command, record))
                .toList();
    }

    private MetadataRecord correct(MetadataCommand command, MetadataRecord record) {
        return switch (record) {
            case TopicRecord topic -> topic(command, withoutUnstoredSettings(topic));
            case PartitionRecord partition -> partition(command, partition);
            case BrokerRecord broker -> withoutRemovedDirectories(broker);
            case LinkRecord(TopicLink link)
            when lacks(LegacyFeature.MIRROR_HOLDS) -> new LinkRecord(link.withHolds(new TreeMap<>()));
            case ClusterRecord raised
            when LegacyFeature.QUORUM_BY_DEFAULT.isMissingAt(raised.metadataVersion()) ->
                new ClusterRecord(raised.clusterId(), raised.metadataVersion(), raised.healsByDefault(), false);
            default -> record;
        };
    }

    private boolean isOmitted(MetadataCommand command, MetadataRecord record) {
        return switch (command) {
            case MetadataCommand.DeleteTopic _ ->
                switch (record) {
                    case PartitionRecord _ -> lacks(LegacyFeature.SEALED_TOPICS);
                    case DeletedTopicRecord deleted ->
                        deleted.wasNameReused() && lacks(LegacyFeature.TOPIC_INCARNATIONS);
                    case MetadataRecord.MirrorProgressRecord _ -> true;
                    default -> false;
                };
            case MetadataCommand.AlterTopic _ ->
                record instanceof TopicRecord topic
                        && withoutUnstoredSettings(topic)
                                .equals(image.hostedTopic(topic.id())
                                        .orElseThrow()
                                        .toRecord());
            case MetadataCommand.AlterSettings _ ->
                record instanceof PartitionRecord && lacks(LegacyFeature.REASSIGNMENT_RETHROTTLE);
            case MetadataCommand.AlterMirror(MirrorChange.Complete _) ->
                (record instanceof TopicRecord || record instanceof PartitionRecord)
                        && lacks(LegacyFeature.OFFSET_JUMPS);
            default -> false;
        };
    }

    private MetadataRecord topic(MetadataCommand command, TopicRecord topic) {
        Optional<TopicImage> before = image.hostedTopic(topic.id());
        return switch (command) {
            case CreateTopic creation -> created(creation, topic);

            case MetadataCommand.DeleteTopic _
            when lacks(LegacyFeature.SEALED_TOPICS) ->
                new MetadataRecord.RemoveTopicRecord(
                        topic.id(), before.orElseThrow().partitions().size());
            case MetadataCommand.AlterMirror(MirrorChange.Complete _) ->
                topic.with(topic.configs(), afterJump(topic.growth()));
            case MetadataCommand.RestoreFromStorage(RestoreStep.Undelete _) ->
                restored(
                        topic,
                        undeleted(
                                topic.growth(),
                                before.map(TopicImage::growth)
                                        .orElseGet(() -> image.remote()
                                                .deletedTopics()
                                                .get(topic.id())
                                                .topic()
                                                .growth())));
            case MetadataCommand.RestoreFromStorage(RestoreStep.Create _) -> restored(topic, topic.growth());
            default -> topic;
        };
    }

    private TopicRecord withoutUnstoredSettings(TopicRecord topic) {
        NavigableMap<String, String> configs = new TreeMap<>(topic.configs());
        LegacySettings.unstoredKeys(image).forEach(configs::remove);
        return topic.with(configs, topic.growth());
    }

    private TopicRecord created(CreateTopic command, TopicRecord topic) {
        FlushMode mode = lacks(LegacyFeature.OWN_FLUSH_MODE)
                ? DurabilityDefaults.flushMode(
                        command.configs(), command.defaults().flushMode())
                : topic.flushMode();
        TopicGrowth growth = lacks(LegacyFeature.WANTED_REPLICAS) ? TopicGrowth.NONE : topic.growth();
        return new TopicRecord(
                topic.id(),
                topic.name(),
                topic.minInsyncReplicas(),
                mode,
                topic.configs(),
                topic.internal(),
                growth,
                0,
                0);
    }

    private TopicRecord restored(TopicRecord topic, TopicGrowth growth) {
        if (lacks(LegacyFeature.RESTORE_EPOCHS)) {
            return new TopicRecord(
                    topic.id(),
                    topic.name(),
                    topic.minInsyncReplicas(),
                    topic.flushMode(),
                    topic.configs(),
                    topic.internal(),
                    TopicGrowth.NONE.withWantedReplicas(growth.wantedReplicaCount()),
                    0,
                    0);
        }
        return topic.with(topic.configs(), growth.withLosslessEpoch(0));
    }

    private TopicGrowth undeleted(TopicGrowth today, TopicGrowth before) {
        boolean keepsGaps =
                lacks(LegacyFeature.OFFSET_JUMPS) || today.offsetGaps().equals(before.offsetGaps());
        return new TopicGrowth(
                today.wantedReplicaCount(),
                today.partitionsAddedMs(),
                (keepsGaps ? before : afterJump(today)).offsetGaps(),
                (lacks(LegacyFeature.RENAMED_EPOCHS) ? before : today).renamedEpochs(),
                (lacks(LegacyFeature.RESTORE_HOLDS) ? before : today).resumedMs(),
                (lacks(LegacyFeature.TOPIC_INCARNATIONS) ? before : today).incarnation(),
                today.losslessEpoch());
    }

    private TopicGrowth afterJump(TopicGrowth today) {
        if (!lacks(LegacyFeature.OLDER_OFFSET_GAPS)) {
            return today;
        }
        return today.withGaps(today.offsetGaps().size(), partition -> {
            List<Long> bounds = today.gapsOf(partition).bounds();
            return new OffsetGaps(bounds.subList(Math.max(0, bounds.size() - GAP_BOUNDS_MAX), bounds.size()));
        });
    }

    /** Corrects a new partition. The changes of an existing one follow the rules of {@link LegacyElection} already. */
    private PartitionRecord partition(MetadataCommand command, PartitionRecord today) {
        if (image.hostedPartition(today.id()).isPresent()) {
            return today;
        }
        boolean isAdded = image.hostedTopic(today.id().topic()).isPresent();
        boolean startsClean = isAdded
                && lacks(LegacyFeature.RESTORE_HOLDS)
                && !image.remote().log(today.id()).hasManifest();
        boolean getsDirectories =
                command instanceof MetadataCommand.RestoreFromStorage && lacks(LegacyFeature.RESTORE_EPOCHS);
        return new PartitionRecord(
                today.id(),
                getsDirectories
                        ? today.replicas().stream().map(this::inOnlyDirectory).toList()
                        : today.replicas(),
                today.isr(),
                today.eligible(),
                today.reports(),
                today.leader(),
                today.leaderEpoch(),
                today.partitionEpoch(),
                startsClean ? -1 : today.lastUncleanEpoch(),
                today.reassignment(),
                today.isPinned() && !lacks(LegacyFeature.PINNED_PARTITIONS),
                today.commitMode(),
                today.epochGap());
    }

    private ReplicaAssignment inOnlyDirectory(ReplicaAssignment replica) {
        List<DirectoryId> usable =
                image.brokers().get(replica.broker()).directories().usable();
        return usable.size() == 1 ? new ReplicaAssignment(replica.broker(), usable.getFirst()) : replica;
    }

    private BrokerRecord withoutRemovedDirectories(BrokerRecord broker) {
        BrokerDirectories today = broker.directories();
        List<BrokerDirectories.Offline> offline = today.offline().stream()
                .filter(directory -> !directory.isRemoved())
                .toList();
        return new BrokerRecord(
                broker.id(),
                broker.epoch(),
                broker.incarnation(),
                broker.address(),
                new BrokerDirectories(today.usable(), today.full(), offline),
                broker.fenced(),
                broker.draining(),
                broker.lastUnfencedEpoch(),
                broker.kafkaAddresses(),
                broker.healing());
    }

    private boolean lacks(LegacyFeature feature) {
        return feature.isMissingIn(image);
    }
}
