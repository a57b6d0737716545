package io.lograft.client;

import io.lograft.model.TopicId;
import io.lograft.proto.v1.BrokerStore;
import io.lograft.proto.v1.CheckStorageResponse;
import io.lograft.proto.v1.CheckedStore;
import io.lograft.proto.v1.DescribeStorageResponse;
import io.lograft.proto.v1.StorageProblem;
import io.lograft.proto.v1.StoreFailure;
import io.lograft.proto.v1.StoredDeletedTopic;
import io.lograft.proto.v1.StoredPartition;
import io.lograft.proto.v1.StoredPartitionLeader;
import io.lograft.proto.v1.UnnamedKeys;
import io.lograft.proto.v1.VerifyStorageResponse;
import io.lograft.wire.WireBytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the brokers' replies about remote storage into the SDK's values. Pure. */
final class RemoteStorageProtoConverter {
    private static final int PROBLEMS_MAX = 1_000;

    private RemoteStorageProtoConverter() {}

    static StorageStatus status(DescribeStorageResponse reply) {
        Map<String, List<StoredPartition>> byTopic = reply.getPartitionsList().stream()
                .collect(Collectors.groupingBy(StoredPartition::getTopic, TreeMap::new, Collectors.toList()));
        return new StorageStatus(
                reply.getIsUsed(),
                reply.getBrokersList().stream()
                        .map(RemoteStorageProtoConverter::broker)
                        .toList(),
                List.copyOf(reply.getSilentBrokersList()),
                byTopic.values().stream()
                        .map(RemoteStorageProtoConverter::topic)
                        .toList(),
                reply.getDeletedTopicsList().stream()
                        .map(RemoteStorageProtoConverter::deletedTopic)
                        .toList());
    }

    private static StorageStatus.Broker broker(BrokerStore broker) {
        return new StorageStatus.Broker(
                broker.getBrokerId(),
                broker.getUrl(),
                when(broker.hasLastFailure(), incident(broker.getLastFailure())),
                when(broker.hasFailingSinceMs(), Instant.ofEpochMilli(broker.getFailingSinceMs())),
                Duration.ofMillis(broker.getBehindMs()),
                new StorageStatus.BackupTimes(
                        when(broker.getMetadataSavedMs() > 0, Instant.ofEpochMilli(broker.getMetadataSavedMs())),
                        when(broker.getOffsetsSavedMs() > 0, Instant.ofEpochMilli(broker.getOffsetsSavedMs())),
                        Duration.ofMillis(broker.getBackupBehindMs()),
                        when(!broker.getBackupObstacle().isEmpty(), broker.getBackupObstacle())));
    }

    private static StorageStatus.Topic topic(List<StoredPartition> partitions) {
        return new StorageStatus.Topic(
                partitions.getFirst().getTopic(),
                partitions.getFirst().getUploads(),
                partitions.stream().map(RemoteStorageProtoConverter::partition).toList());
    }

    private static StorageStatus.Partition partition(StoredPartition stored) {
        return new StorageStatus.Partition(
                stored.getPartition(),
                stored.getLeader(),
                new StorageStatus.Uploaded(
                        stored.getRemoteStartOffset(),
                        stored.getRemoteEndOffset(),
                        stored.getRemoteBytes(),
                        stored.getIsBackup(),
                        when(stored.getUploadedMs() != 0, Instant.ofEpochMilli(stored.getUploadedMs()))),
                when(stored.hasAtLeader(), leader(stored.getAtLeader())));
    }

    private static StorageStatus.Leader leader(StoredPartitionLeader leader) {
        return new StorageStatus.Leader(
                leader.getStartOffset(),
                leader.getLocalStartOffset(),
                leader.getLogEndOffset(),
                leader.getLocalBytes(),
                Duration.ofMillis(leader.getBehindMs()),
                when(leader.hasLastFailure(), incident(leader.getLastFailure())),
                leader.getWaitingGapOffsets());
    }

    private static StorageStatus.DeletedTopic deletedTopic(StoredDeletedTopic topic) {
        return new StorageStatus.DeletedTopic(
                topic.getTopic(),
                WireBytes.topicId(topic.getTopicId()),
                topic.getPartitionCount(),
                topic.getRemoteBytes(),
                Instant.ofEpochMilli(topic.getDeletedMs()),
                when(topic.hasRestorableUntilMs(), Instant.ofEpochMilli(topic.getRestorableUntilMs())),
                List.copyOf(topic.getBrokersWithLogsList()));
    }

    private static StorageStatus.Incident incident(StoreFailure failure) {
        return new StorageStatus.Incident(Instant.ofEpochMilli(failure.getTimeMs()), failure.getMessage());
    }

    static StorageCheck check(CheckStorageResponse reply) {
        return new StorageCheck(
                reply.getBrokersList().stream()
                        .map(RemoteStorageProtoConverter::checked)
                        .toList(),
                List.copyOf(reply.getDownBrokersList()));
    }

    private static StorageCheck.Broker checked(CheckedStore store) {
        return new StorageCheck.Broker(
                store.getBrokerId(),
                store.getUrl(),
                when(store.hasWriteMs(), Duration.ofMillis(store.getWriteMs())),
                when(store.hasReadMs(), Duration.ofMillis(store.getReadMs())),
                when(store.hasListMs(), Duration.ofMillis(store.getListMs())),
                when(store.hasDeleteMs(), Duration.ofMillis(store.getDeleteMs())),
                when(!store.getFailure().isEmpty(), store.getFailure()));
    }

    /** Adds the findings of one more call to the earlier ones. */
    static StorageVerification sum(StorageVerification earlier, VerifyStorageResponse reply) {
        Map<TopicId, StorageVerification.Leftovers> leftovers = new TreeMap<>();
        Stream.concat(
                        earlier.leftovers().stream(),
                        reply.getUnnamedKeysList().stream().map(RemoteStorageProtoConverter::leftovers))
                .forEach(keys -> leftovers.merge(keys.topicId(), keys, StorageVerification.Leftovers::plus));
        return new StorageVerification(
                earlier.partitionCount() + reply.getPartitionCount(),
                earlier.objectCount() + reply.getObjectCount(),
                earlier.sizeBytes() + reply.getSizeBytes(),
                earlier.problemCount() + reply.getProblemsCount(),
                Stream.concat(
                                earlier.problems().stream(),
                                reply.getProblemsList().stream().map(RemoteStorageProtoConverter::damage))
                        .limit(PROBLEMS_MAX)
                        .toList(),
                List.copyOf(leftovers.values()),
                earlier.backupCount() + reply.getBackupCount());
    }

    private static StorageVerification.Damage damage(StorageProblem problem) {
        return new StorageVerification.Damage(
                problem.getTopic(),
                problem.getPartition(),
                problem.getBaseOffset(),
                problem.getNextOffset(),
                problem.getKey(),
                problem.getMessage());
    }

    private static StorageVerification.Leftovers leftovers(UnnamedKeys keys) {
        return new StorageVerification.Leftovers(
                WireBytes.topicId(keys.getTopicId()),
                when(!keys.getTopic().isEmpty(), keys.getTopic()),
                keys.getKeyCount(),
                keys.getSizeBytes(),
                keys.getFirstKey());
    }

    private static <T> Optional<T> when(boolean isPresent, T value) {
        return isPresent ? Optional.of(value) : Optional.empty();
    }
}
