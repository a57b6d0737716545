package io.lograft.broker.remote.inspect;

import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.point.RestorePointBlockedReason;
import io.lograft.broker.remote.runtime.RemoteLogScheduler;
import io.lograft.broker.remote.runtime.RemoteUploadStatus;
import io.lograft.broker.remote.store.FailureTrackingObjectStore;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.broker.service.RemoteStorageUse;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.BrokerStore;
import io.lograft.proto.v1.StoreFailure;
import io.lograft.proto.v1.StoredDeletedTopic;
import io.lograft.proto.v1.StoredPartition;
import io.lograft.proto.v1.StoredPartitionLeader;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports the status of remote storage (uploads, backups, deleted topics) from this broker's state, without calling the
 * store. Thread-safe.
 *
 * @param url empty if this broker has no store
 * @param deleteDelayMs how long the objects of a deleted topic are kept
 */
public record RemoteStorageStatusReporter(
        BrokerId self,
        String url,
        FailureTrackingObjectStore store,
        RemoteLogScheduler uploads,
        ClusterBackupRuntime backups,
        LocalReplicaDescriber replicas,
        long deleteDelayMs) {
    public BrokerStore broker() {
        BrokerStore.Builder broker =
                BrokerStore.newBuilder().setBrokerId(self.value()).setUrl(url).setBehindMs(uploads.overdueMs());
        ClusterBackupRuntime.Recency recency = backups.recency();
        broker.setMetadataSavedMs(recency.metadataSavedMs())
                .setOffsetsSavedMs(recency.offsetsSavedMs())
                .setBackupBehindMs(recency.overdueMs());
        backups.points()
                .status()
                .blockedReason()
                .map(RestorePointBlockedReason::text)
                .ifPresent(broker::setBackupObstacle);
        store.lastFailure().map(RemoteStorageStatusReporter::failure).ifPresent(broker::setLastFailure);
        store.failingSinceMs().ifPresent(broker::setFailingSinceMs);
        return broker.build();
    }

    /**
     * The partitions that use the store. Only those that this broker leads have the leader's part.
     *
     * @param name of a topic, or empty for all
     */
    public List<StoredPartition> partitions(ClusterImage image, String name, Map<PartitionId, RemoteUploadStatus> led) {
        List<StoredPartition> partitions = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            if ((name.isEmpty() || name.equals(topic.name())) && RemoteStorageUse.usesStore(image, topic)) {
                topic.partitions().forEach(partition -> partitions.add(partition(image, topic, partition, led)));
            }
        }
        return partitions;
    }

    private StoredPartition partition(
            ClusterImage image, TopicImage topic, PartitionImage partition, Map<PartitionId, RemoteUploadStatus> led) {
        PartitionId id = new PartitionId(topic.id(), partition.partition());
        RemoteExtent extent = image.remote().log(id).extent();
        StoredPartition.Builder stored = StoredPartition.newBuilder()
                .setTopic(topic.name())
                .setPartition(id.partition())
                .setLeader(partition.leader())
                .setUploads(RemoteStorageUse.isUploading(topic))
                .setIsBackup(extent.isBackup())
                .setRemoteStartOffset(extent.startOffset())
                .setRemoteEndOffset(extent.endOffset())
                .setRemoteBytes(extent.sizeBytes())
                .setUploadedMs(extent.uploadedMs());
        OffsetGaps gaps = topic.growth().gapsOf(id.partition());
        atLeader(id, led.getOrDefault(id, RemoteUploadStatus.IDLE)).ifPresent(leader -> {
            long fromOffset = Math.max(leader.getStartOffset(), extent.endOffset());
            long endOffset = Math.max(fromOffset, leader.getLogEndOffset());
            stored.setAtLeader(
                    leader.setWaitingGapOffsets(endOffset - fromOffset - gaps.countBetween(fromOffset, endOffset)));
        });
        return stored.build();
    }

    private Optional<StoredPartitionLeader.Builder> atLeader(PartitionId id, RemoteUploadStatus state) {
        return replicas.leader(id).map(LocalReplicaDescriber.Leader::log).map(log -> {
            StoredPartitionLeader.Builder leader = StoredPartitionLeader.newBuilder()
                    .setStartOffset(log.logStartOffset())
                    .setLocalStartOffset(replicas.uploaded(id)
                            .map(LocalReplicaDescriber.Uploaded::localStartOffset)
                            .orElse(log.logStartOffset()))
                    .setLogEndOffset(log.logEndOffset())
                    .setLocalBytes(log.sizeBytes())
                    .setBehindMs(state.overdueMs());
            state.lastFailure().map(RemoteStorageStatusReporter::failure).ifPresent(leader::setLastFailure);
            return leader;
        });
    }

    /** The deleted topics of a name, or of all names if it is empty. The one that was deleted first comes first. */
    public List<StoredDeletedTopic> deletedTopics(ClusterImage image, String name, long wallMs) {
        return image.remote().deletedTopics().values().stream()
                .filter(deleted -> name.isEmpty() || name.equals(deleted.topic().name()))
                .map(deleted -> deletedTopic(image, deleted, wallMs))
                .sorted(Comparator.comparingLong(StoredDeletedTopic::getDeletedMs))
                .toList();
    }

    private StoredDeletedTopic deletedTopic(ClusterImage image, DeletedTopicRecord deleted, long wallMs) {
        // A topic gets its date a moment after its deletion.
        long deletedMs = deleted.deletedMs() == 0 ? wallMs : deleted.deletedMs();
        StoredDeletedTopic.Builder topic = StoredDeletedTopic.newBuilder()
                .setTopic(deleted.topic().name())
                .setTopicId(WireBytes.topicId(deleted.topic().id()))
                .setPartitionCount(deleted.partitionCount())
                .setRemoteBytes(image.remote().logs(deleted.topic().id()).stream()
                        .mapToLong(pointer -> pointer.extent().sizeBytes())
                        .sum())
                .setDeletedMs(deletedMs);
        image.hostedTopic(deleted.topic().id()).stream()
                .flatMap(kept -> kept.partitions().stream())
                .flatMap(partition -> partition.replicaIds().stream())
                .distinct()
                .sorted()
                .forEach(broker -> topic.addBrokersWithLogs(broker.value()));
        if (!deleted.isPurging()) {
            topic.setRestorableUntilMs(deletedMs + Math.min(deleteDelayMs, Long.MAX_VALUE - deletedMs));
        }
        return topic.build();
    }

    private static StoreFailure failure(FailureTrackingObjectStore.Incident incident) {
        return StoreFailure.newBuilder()
                .setTimeMs(incident.wallMs())
                .setMessage(incident.message())
                .build();
    }
}
