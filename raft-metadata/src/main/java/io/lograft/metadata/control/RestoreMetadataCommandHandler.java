package io.lograft.metadata.control;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.command.MetadataRecord.PartitionRecord;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Handles the metadata commands that restore a deleted topic or a lost cluster from remote storage. */
public final class RestoreMetadataCommandHandler {
    private static final MetadataCommandResult UNCHANGED =
            new MetadataCommandResult(List.of(), MetadataCommandReply.OK);

    private RestoreMetadataCommandHandler() {}

    static MetadataCommandResult decide(ClusterImage image, RestoreStep step, PartitionChangeBuilder.Factory drafts) {
        return switch (step) {
            case RestoreStep.Undelete undelete -> resumed(image, undelete, undelete(image, undelete));
            case RestoreStep.Begin begin -> begin(image, begin);
            case RestoreStep.Adopt adopt ->
                image.remote().isBeingRestored() ? adopt(image, adopt) : noRestoreInProgress();
            case RestoreStep.Create create ->
                image.remote().isBeingRestored()
                        ? create(
                                image,
                                create.topic()
                                        .with(withUnconfirmedChangelog(
                                                image, create.topic().topic())),
                                create.topic().topic().name(),
                                create.placementSeed(),
                                0)
                        : noRestoreInProgress();
            case RestoreStep.AdoptReplicas found -> RestoredReplicaAdopter.adopt(image, found, drafts);
            case RestoreStep.SkipLost skip -> CopyRestoreHandler.skipLost(image, skip);
            case RestoreStep.SetSchemaIdFloor ids -> CopyRestoreHandler.setSchemaIdFloor(image, ids.floor());
            case RestoreStep.Finish finish -> finish(image, finish.origin());
        };
    }

    /** Returns the topic, marked if it is one of the {@link StreamsChangelogs}. */
    static TopicRecord withUnconfirmedChangelog(ClusterImage image, TopicRecord topic) {
        return image.supports(Feature.UNCONFIRMED_CHANGELOGS)
                ? topic.with(StreamsChangelogs.marked(topic.name(), topic.configs()), topic.growth())
                : topic;
    }

    /**
     * Notes the time in the restored topic, so that retention waits for its readers. Their offsets may have expired or
     * been lost since the deletion, so a missing one means the first record.
     */
    private static MetadataCommandResult resumed(
            ClusterImage image, RestoreStep.Undelete step, MetadataCommandResult restored) {

        List<MetadataRecord> records = new ArrayList<>();
        for (MetadataRecord record : restored.records()) {
            if (record instanceof TopicRecord topic && topic.id().equals(step.id())) {
                records.add(topic.with(topic.configs(), topic.growth().resumedAt(step.timeMs())));
                records.addAll(DynamicSettings.beginEarliestReset(image, step.timeMs(), Set.of(topic.name())));
            } else {
                records.add(record);
            }
        }
        return new MetadataCommandResult(records, restored.reply());
    }

    private static MetadataCommandResult undelete(ClusterImage image, RestoreStep.Undelete step) {
        Optional<String> restoredAs = image.topic(step.id()).map(TopicImage::name);
        if (restoredAs.isPresent()) {
            return step.newName().isEmpty() || restoredAs.get().equals(step.newName())
                    ? UNCHANGED
                    : MetadataCommandResult.refused(
                            ErrorCode.TOPIC_ALREADY_EXISTS,
                            "the topic with the id " + step.id() + " exists, and has the name " + restoredAs.get());
        }
        DeletedTopicRecord deleted = image.remote().deletedTopics().get(step.id());
        if (deleted == null) {
            return MetadataCommandResult.refused(ErrorCode.UNKNOWN_TOPIC, "no deleted topic has the id " + step.id());
        }
        String name = deleted.topic().name();
        if (deleted.isPurging()) {
            return MetadataCommandResult.refused(
                    ErrorCode.RESTORE_FAILED,
                    "topic " + name
                            + " cannot be restored: it was purged or remote.storage.delete.delay.ms has passed, and its objects are being deleted");
        }
        String wanted = step.newName().isEmpty() ? name : step.newName();
        boolean isRenamed = deleted.wasNameReused() || !wanted.equals(name);
        return image.topic(wanted)
                .map(holder -> underTakenName(image, step, deleted, holder))
                .or(() -> MirrorOwnership.checkRestore(image, wanted))
                .orElseGet(() -> bringBack(image, step, deleted, wanted, isRenamed));
    }

    /** Creates a topic that restored metadata lack. The cluster has had it, so a mirror has no better claim to its name. */
    public static MetadataCommandResult recover(ClusterImage image, MetadataCommand.CreateTopic topic) {
        return TopicMetadataCommandHandler.recover(image, topic);
    }

    /** Refuses the restore, unless the step is a {@link TopicNameExchange} of an earlier version. */
    private static MetadataCommandResult underTakenName(
            ClusterImage image, RestoreStep.Undelete step, DeletedTopicRecord deleted, TopicImage holder) {
        Optional<List<MetadataRecord>> moved =
                step.exchanges() ? TopicNameExchange.moveAside(image, holder, deleted.topic()) : Optional.empty();
        if (moved.isEmpty()) {
            return MetadataCommandResult.refused(
                    ErrorCode.TOPIC_ALREADY_EXISTS,
                    "another topic has the name " + holder.name()
                            + " now; restore the deleted one under a free name with: "
                            + ShellCommand.lograft("topic restore")
                                    .argument(deleted.topic().name())
                                    .option("--as", "NEW"));
        }
        List<MetadataRecord> records = new ArrayList<>(moved.get());
        // Producers have gone on counting in the other topic, so the sequences in the restored one are outdated.
        MetadataCommandResult restored =
                bringBack(image.apply(image.index() + 1, records), step, deleted, holder.name(), true);
        if (!restored.reply().isOk()) {
            return restored;
        }
        records.addAll(restored.records());
        return new MetadataCommandResult(records, restored.reply());
    }

    /** Restores a deleted topic under a name that is free. {@code isRenamed}: it is not the last that had this name. */
    private static MetadataCommandResult bringBack(
            ClusterImage image,
            RestoreStep.Undelete step,
            DeletedTopicRecord deleted,
            String wanted,
            boolean isRenamed) {
        Optional<TopicImage> sealed = image.hostedTopic(step.id());
        if (sealed.isPresent()) {
            TopicImage next = sealed.get().withGrowth(sealed.get().growth().inNextIncarnation());
            return TopicMetadataCommandHandler.checkNewName(wanted)
                    .orElseGet(() -> DeletedTopicSealer.unseal(isRenamed ? renamed(next) : next, wanted));
        }
        int jumpCount = image.remote().copyRestore().laterJumpCount();
        DeletedTopicRecord kept =
                deleted.hasAllTails() ? deleted : OffsetGapPlanner.afterUploads(image, deleted, id -> 0, jumpCount);
        DeletedTopicRecord shape = withGrowth(kept, kept.topic().growth().inNextIncarnation());
        MetadataCommandResult created =
                create(image, isRenamed ? renamed(shape) : shape, wanted, step.placementSeed(), step.timeMs());
        return new MetadataCommandResult(
                created.records().stream()
                        .map(record ->
                                record instanceof PartitionRecord partition ? withoutDirectories(partition) : record)
                        .toList(),
                created.reply());
    }

    /** Clients number their batches by a topic's name, so leaders have to know from which epoch on it has its name. */
    static TopicImage renamed(TopicImage topic) {
        return topic.withGrowth(topic.growth()
                .withRenamedEpochs(topic.partitions().stream()
                        .map(partition -> partition.leaderEpoch() + 1)
                        .toList()));
    }

    private static DeletedTopicRecord renamed(DeletedTopicRecord deleted) {
        List<Integer> epochs = Collections.nCopies(deleted.partitionCount(), deleted.nextEpoch());
        return withGrowth(deleted, deleted.topic().growth().withRenamedEpochs(epochs));
    }

    private static DeletedTopicRecord withGrowth(DeletedTopicRecord deleted, TopicGrowth growth) {
        return new DeletedTopicRecord(
                deleted.topic().with(deleted.topic().configs(), growth),
                deleted.partitionCount(),
                deleted.replicationFactor(),
                deleted.deletedMs(),
                deleted.isPurging(),
                deleted.nextEpoch(),
                deleted.uploadedTails(),
                deleted.wasNameReused());
    }

    /**
     * Unassigns the replicas' directories, so that brokers delete any old log. A broker that missed the deletion still
     * has one, with records that the restore has discarded.
     */
    private static PartitionRecord withoutDirectories(PartitionRecord restored) {
        return PartitionRecord.unpinned(
                restored.id(),
                restored.replicas().stream()
                        .map(replica -> new ReplicaAssignment(replica.broker(), DirectoryId.UNASSIGNED))
                        .toList(),
                restored.isr(),
                List.of(),
                List.of(),
                restored.leader(),
                restored.leaderEpoch(),
                restored.partitionEpoch(),
                restored.lastUncleanEpoch(),
                Optional.empty());
    }

    /** Recreates the topic. If there are fewer brokers than it had replicas, it gets one replica on each. */
    private static MetadataCommandResult create(
            ClusterImage image, DeletedTopicRecord former, String name, long placementSeed, long restoredMs) {
        TopicRecord topic = former.topic();
        TopicDefaults asBefore = new TopicDefaults(
                former.partitionCount(), former.replicationFactor(), topic.minInsyncReplicas(), topic.flushMode());
        // The topic is as durable as it was, also if this cluster's defaults are others.
        SortedMap<String, String> own = new TreeMap<>(topic.configs());
        own.putAll(DurabilityDefaults.toKeep(topic, DurabilityDefaults.of(image)));
        MetadataCommandResult created = TopicMetadataCommandHandler.create(
                image, MetadataCommand.CreateTopic.ofUserTopic(topic.id(), name, 0, 0, own, asBefore, placementSeed));
        List<MetadataRecord> records = new ArrayList<>();
        for (MetadataRecord record : created.records()) {
            records.add(
                    switch (record) {
                        case PartitionRecord partition -> continued(partition, former.nextEpoch());
                        case TopicRecord fresh -> continued(fresh, former, restoredMs);
                        default -> record;
                    });
        }
        if (!records.isEmpty() && image.remote().deletedTopics().containsKey(topic.id())) {
            records.add(new MetadataRecord.RemoveDeletedTopicRecord(topic.id(), 0));
        }
        return new MetadataCommandResult(records, created.reply());
    }

    /**
     * Groups need the epoch to lower their offsets, and the times to read added partitions from their start. A topic that
     * has lost nothing does not count as restored.
     */
    private static TopicRecord continued(TopicRecord created, DeletedTopicRecord former, long restoredMs) {
        boolean isLossless = former.hasAllTails() && former.topic().restoredEpoch() == 0;
        return new TopicRecord(
                created.id(),
                created.name(),
                created.minInsyncReplicas(),
                created.flushMode(),
                created.configs(),
                created.internal(),
                former.topic()
                        .growth()
                        .withWantedReplicas(created.growth().wantedReplicaCount())
                        .withLosslessEpoch(isLossless ? former.nextEpoch() - 1 : 0),
                former.hasAllTails() ? former.topic().restoredEpoch() : former.nextEpoch(),
                former.hasAllTails() ? 0 : restoredMs);
    }

    /** Describes a topic in the form from which a restore creates it. */
    public static DeletedTopicRecord asDeletedTopic(TopicImage topic) {
        int replicaCount = Math.max(topic.replicationFactor(), topic.growth().wantedReplicaCount());
        return DeletedTopicRecord.withoutKnownUploads(
                topic.toRecord(), topic.partitions().size(), replicaCount, 0, false, nextEpoch(topic));
    }

    /** An epoch above all of the topic's. It leaves one out, which then counts as unclean. */
    public static int nextEpoch(TopicImage topic) {
        return 2
                + topic.partitions().stream()
                        .mapToInt(partition -> Math.max(partition.leaderEpoch(), partition.partitionEpoch()))
                        .max()
                        .orElseThrow();
    }

    /** The records that were not uploaded are lost, so the epoch before this one counts as unclean. */
    static PartitionRecord continued(PartitionRecord created, int epoch) {

        return PartitionRecord.unpinned(
                created.id(),
                created.replicas(),
                created.isr(),
                List.of(),
                List.of(),
                created.leader(),
                epoch,
                epoch,
                epoch - 1,
                Optional.empty());
    }

    /**
     * In a restored topic, every epoch below that of the restore stands for offsets from before it. The restore may
     * have lost a partition with this number, so a reader that names such an epoch is told that its records are gone.
     */
    static PartitionRecord addedTo(TopicImage topic, PartitionRecord created) {
        return topic.restoredEpoch() == 0 ? created : continued(created, topic.restoredEpoch());
    }

    /** Why this cluster cannot be restored from that one; empty if it can, or if that restore has begun already. */
    public static Optional<String> blockedReason(ClusterImage image, String source) {
        if (image.remote().origin().isPresent()) {
            return image.remote()
                    .origin()
                    .filter(origin -> !origin.source().equals(source))
                    .map(origin -> "this cluster is restored from cluster " + origin.source());
        }
        return whyNotEmpty(image);
    }

    /** Returns the reason why the cluster is not empty enough to be restored, or no value if a restore may begin. */
    public static Optional<String> whyNotEmpty(ClusterImage image) {
        List<String> topics = image.topics().stream()
                .filter(topic -> !topic.internal())
                .map(TopicImage::name)
                .sorted()
                .toList();
        if (!topics.isEmpty()) {
            return Optional.of(
                    "only an empty cluster can be restored, and this one has topics: " + Amount.some(topics));
        }
        // A producer with the id of one in the restored records could have its batches taken for that one's retries.
        return image.nextProducerId() == 0
                ? Optional.empty()
                : Optional.of("this cluster has handed out producer ids that the restored records may have too;"
                        + " stop all clients, and start the brokers with empty directories");
    }

    private static MetadataCommandResult begin(ClusterImage image, RestoreStep.Begin step) {
        Optional<String> blockedReason = blockedReason(image, step.source());
        if (blockedReason.isPresent()) {
            return MetadataCommandResult.refused(ErrorCode.RESTORE_FAILED, blockedReason.get());
        }
        return image.remote().origin().isPresent()
                ? UNCHANGED
                : new MetadataCommandResult(
                        List.of(
                                new MetadataRecord.ProducerIdsRecord(step.nextProducerId()),
                                new OriginRecord(step.source(), false, List.of(), 0)),
                        MetadataCommandReply.OK);
    }

    /** A topic that an earlier run has created may have uploaded since, so its pointers stay. */
    private static MetadataCommandResult adopt(ClusterImage image, RestoreStep.Adopt step) {
        List<MetadataRecord> records = new ArrayList<>();
        step.logs().stream().filter(log -> isNew(image, log.id().topic())).forEach(records::add);
        step.deletedTopics().stream()
                .filter(deleted -> isNew(image, deleted.topic().id()))
                .forEach(records::add);
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    /** Returns true if the id belongs to neither an existing nor a deleted topic of this cluster. */
    public static boolean isNew(ClusterImage image, TopicId topic) {
        return image.topic(topic).isEmpty() && !image.remote().deletedTopics().containsKey(topic);
    }

    private static MetadataCommandResult finish(ClusterImage image, OriginRecord wanted) {
        Optional<OriginRecord> present =
                image.remote().origin().filter(origin -> origin.source().equals(wanted.source()));
        if (present.isEmpty() || !wanted.isComplete()) {
            return noRestoreInProgress();
        }
        return present.get().takenOver().isEmpty() && !present.get().equals(wanted)
                ? new MetadataCommandResult(List.of(wanted), MetadataCommandReply.OK)
                : UNCHANGED;
    }

    private static MetadataCommandResult noRestoreInProgress() {
        return MetadataCommandResult.refused(ErrorCode.RESTORE_FAILED, "no such restore is under way");
    }
}
