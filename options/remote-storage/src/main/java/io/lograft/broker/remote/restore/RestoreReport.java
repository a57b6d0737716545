package io.lograft.broker.remote.restore;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Quota;
import io.lograft.access.StoredPassword;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.placement.TopicPlacement;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.Amount;
import io.lograft.model.InternalTopic;
import io.lograft.proto.v1.RestorableTopic;
import io.lograft.proto.v1.RestoreClusterResponse;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/** Builds the operator's report of what a cluster or topic restore recovers. Pure. */
final class RestoreReport {
    private RestoreReport() {}

    static RestoreClusterResponse.Builder ofState(String source, ClusterImage image) {
        return RestoreClusterResponse.newBuilder()
                .setSourceClusterId(source)
                .setIsTakenOver(!image.remote().takenOver().isEmpty());
    }

    static RestoreClusterResponse.Builder ofCluster(
            LoadedClusterBackup backup, ClusterRestorePlan plan, OffsetRestorePlan offsets, ClusterImage image) {
        Collection<AccessEntry> access = backup.image().access().values();
        RestoreClusterResponse.Builder report = ofState(backup.image().clusterId(), image)
                .setMetadataSavedMs(backup.metadata().timeMs())
                .setOffsetsSavedMs(backup.offsetsMs())
                .setUserCount((int) access.stream()
                        .filter(StoredPassword.class::isInstance)
                        .map(entry -> ((StoredPassword) entry).user())
                        .distinct()
                        .count())
                .setAclCount((int)
                        access.stream().filter(AccessRule.class::isInstance).count())
                .setQuotaCount(
                        (int) access.stream().filter(Quota.class::isInstance).count())
                .setGroupCount(offsets.groups().size())
                .setQueueCount(offsets.queues().size())
                .setSchemaCount(backup.schemas()
                        .map(SchemaRegistryBackupFile::schemaCount)
                        .orElse(0))
                .addAllGroupsAtRisk(offsets.atRisk())
                .addAllNotes(backup.notes())
                .addAllNotes(ofMissingSchemas(backup).stream().toList())
                .addAllNotes(plan.notes())
                .addAllNotes(offsets.notes());
        if (image.supports(Feature.UNCONFIRMED_CHANGELOGS)) {
            List<String> changelogs = plan.topics().stream()
                    .map(topic -> topic.shape().topic().name())
                    .filter(StreamsChangelogs::isChangelog)
                    .toList();
            report.addAllNotes(
                    StreamsChangelogs.notes(changelogs, offsets.groups().keySet()));
        }
        int liveCount = TopicPlacement.candidates(image).size();
        List<String> reduced = new ArrayList<>();
        for (ClusterRestorePlan.PlannedTopic topic : plan.topics()) {
            int replicaCount = Math.min(topic.shape().replicationFactor(), liveCount);
            report.addTopics(ofTopic(
                            topic.shape(),
                            topic.logs().stream()
                                    .map(RestorableRemoteLog::pointer)
                                    .toList())
                    .setReplicationFactor(replicaCount));
            if (replicaCount < topic.shape().replicationFactor()) {
                reduced.add(topic.shape().topic().name());
            }
        }
        if (!reduced.isEmpty()) {
            report.addNotes("only " + Amount.present(liveCount, "broker")
                    + " live, so these topics get fewer replicas than they had: " + Amount.some(reduced));
        }
        return report;
    }

    /** Returns the note on old objects that are left for the operator to verify. */
    static String ofUnverified(int partitionCount) {
        return "the old objects of " + Amount.of(partitionCount, "partition")
                + " are not verified; once the cluster serves, run: lograft storage verify --quick";
    }

    /** Returns the note on old objects that {@link RestoreVerificationTask} verifies. */
    static String ofVerifiedLater(int partitionCount) {
        return "the old objects of " + Amount.of(partitionCount, "partition")
                + " are verified after the restore, while clients run; repeat the command then to see the progress";
    }

    /**
     * Returns a warning that schemas are missing, or empty if they are restored or nothing shows that the source
     * cluster had any.
     */
    private static Optional<String> ofMissingSchemas(LoadedClusterBackup backup) {
        Collection<TopicImage> topics = backup.image().topics();
        boolean hadRegistry =
                topics.stream().anyMatch(topic -> topic.internalTopic().equals(Optional.of(InternalTopic.SCHEMAS)));
        List<String> validated = topics.stream()
                .filter(topic -> TopicSchemaValidationRules.of(topic.configs()).checksAnything())
                .map(TopicImage::name)
                .toList();
        if (backup.schemas().isPresent() || (!hadRegistry && validated.isEmpty())) {
            return Optional.empty();
        }
        String note = "there is no backup of the schemas, so the restored records that use them cannot be decoded;"
                + " import the schemas with their ids before producers start";
        return Optional.of(
                validated.isEmpty()
                        ? note
                        : note + "; these topics validate records by them: " + Amount.some(validated));
    }

    /**
     * Describes what can be restored of a deleted topic, given the metadata records that locate its partitions in
     * remote storage.
     */
    static RestorableTopic.Builder ofTopic(DeletedTopicRecord topic, Collection<RemoteLogRecord> pointers) {
        List<RemoteExtent> extents = pointers.stream()
                .filter(pointer -> pointer.id().partition() < topic.partitionCount())
                .map(RemoteLogRecord::extent)
                .filter(RemoteExtent::hasRecords)
                .toList();
        LongSummaryStatistics uploads =
                extents.stream().mapToLong(RemoteExtent::uploadedMs).summaryStatistics();
        return RestorableTopic.newBuilder()
                .setName(topic.topic().name())
                .setTopicId(WireBytes.topicId(topic.topic().id()))
                .setPartitionCount(topic.partitionCount())
                .setReplicationFactor(topic.replicationFactor())
                .setEmptyPartitionCount(topic.partitionCount() - extents.size())
                .setSizeBytes(
                        extents.stream().mapToLong(RemoteExtent::sizeBytes).sum())
                .setOldestEndMs(extents.isEmpty() ? 0 : uploads.getMin())
                .setNewestEndMs(extents.isEmpty() ? 0 : uploads.getMax());
    }
}
