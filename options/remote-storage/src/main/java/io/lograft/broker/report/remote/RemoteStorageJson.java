package io.lograft.broker.report.remote;

import io.lograft.broker.report.Finding;
import io.lograft.broker.report.SentinelOptionals;
import io.lograft.client.StorageCheck;
import io.lograft.client.StorageStatus;
import io.lograft.client.StorageVerification;
import io.lograft.model.TopicId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The JSON form of remote storage's status, checks and verification, for the CLI and the web console. Pure. */
public final class RemoteStorageJson {
    /** The cluster-wide part of the status. */
    public record Stores(
            List<String> troubles, List<BrokerStore> brokers, List<Integer> silentBrokers, Backups backups) {}

    public record Backups(
            Optional<Instant> metadataSavedMs,
            Optional<Instant> offsetsSavedMs,
            Duration behindMs,
            Optional<String> obstacle) {}

    public record StoreFailure(Instant timeMs, String message) {}

    public record BrokerStore(
            int brokerId,
            Optional<String> url,
            Duration behindMs,
            Optional<Instant> failingSinceMs,
            Optional<StoreFailure> lastFailure) {}

    public record StoredTopic(
            String topic,
            boolean uploading,
            boolean backup,
            int partitionCount,
            long remoteBytes,
            long localBytes,
            long waitingRecords,
            Duration behindMs,
            Optional<Instant> lastUploadMs,
            Optional<StoreFailure> lastFailure) {}

    public record StoredPartition(
            int partition,
            int leader,
            Optional<Long> start,
            Optional<Long> localStart,
            long remoteStart,
            long remoteEnd,
            Optional<Long> logEnd,
            long remoteBytes,
            Optional<Long> localBytes,
            Optional<Duration> behindMs,
            Optional<Instant> lastUploadMs,
            Optional<StoreFailure> lastFailure) {}

    public record DeletedTopic(
            String topic,
            TopicId id,
            int partitionCount,
            long remoteBytes,
            Instant deletedMs,
            Optional<Instant> restorableUntilMs,
            List<Integer> brokersWithLogs) {}

    public record CheckedStores(boolean passed, List<CheckedStore> brokers, List<Integer> downBrokers) {}

    public record CheckedStore(
            int brokerId,
            Optional<String> url,
            Optional<Duration> writeMs,
            Optional<Duration> readMs,
            Optional<Duration> listMs,
            Optional<Duration> deleteMs,
            Optional<String> failure) {}

    public record Verified(
            boolean intact,
            int partitionCount,
            long objectCount,
            int backupCount,
            long sizeBytes,
            long problemCount,
            List<StorageVerification.Damage> problems,
            List<LeftKeys> leftovers) {}

    public record LeftKeys(Optional<String> topic, TopicId topicId, long keyCount, long sizeBytes, String firstKey) {}

    private RemoteStorageJson() {}

    public static Stores stores(StorageStatus status, Instant now) {
        StorageStatus.BackupTimes backups = status.backups();
        return new Stores(
                RemoteStorageFindings.ofCluster(status, now).stream()
                        .map(Finding::sentence)
                        .toList(),
                status.brokers().stream().map(RemoteStorageJson::broker).toList(),
                status.silentBrokers(),
                new Backups(backups.metadataSaved(), backups.offsetsSaved(), backups.behind(), backups.obstacle()));
    }

    private static BrokerStore broker(StorageStatus.Broker broker) {
        return new BrokerStore(
                broker.id(),
                SentinelOptionals.ifEmpty(broker.url()),
                broker.behind(),
                broker.failingSince(),
                failure(broker.lastFailure()));
    }

    public static StoredTopic topic(StorageStatus.Topic topic) {
        return new StoredTopic(
                topic.name(),
                topic.isUploading(),
                topic.isBackup(),
                topic.partitions().size(),
                topic.remoteBytes(),
                topic.localBytes(),
                topic.waitingRecords(),
                topic.behind(),
                topic.lastUpload(),
                failure(topic.lastFailure()));
    }

    public static StoredPartition partition(StorageStatus.Partition partition) {
        Optional<StorageStatus.Leader> leader = partition.atLeader();
        return new StoredPartition(
                partition.number(),
                partition.leader(),
                leader.map(StorageStatus.Leader::start),
                leader.map(StorageStatus.Leader::localStart),
                partition.remote().start(),
                partition.remote().end(),
                leader.map(StorageStatus.Leader::logEnd),
                partition.remote().sizeBytes(),
                leader.map(StorageStatus.Leader::localBytes),
                leader.map(StorageStatus.Leader::behind),
                partition.remote().lastUpload(),
                failure(leader.flatMap(StorageStatus.Leader::lastFailure)));
    }

    public static List<DeletedTopic> deletedTopics(StorageStatus status) {
        return status.deletedTopics().stream()
                .map(topic -> new DeletedTopic(
                        topic.name(),
                        topic.id(),
                        topic.partitionCount(),
                        topic.remoteBytes(),
                        topic.deleted(),
                        topic.restorableUntil(),
                        topic.brokersWithLogs()))
                .toList();
    }

    public static CheckedStores check(StorageCheck check) {
        List<CheckedStore> brokers =
                check.brokers().stream().map(RemoteStorageJson::checked).toList();
        return new CheckedStores(check.hasPassed(), brokers, check.downBrokers());
    }

    private static CheckedStore checked(StorageCheck.Broker broker) {
        return new CheckedStore(
                broker.id(),
                SentinelOptionals.ifEmpty(broker.url()),
                broker.write(),
                broker.read(),
                broker.list(),
                broker.delete(),
                broker.failure());
    }

    public static Verified verification(StorageVerification found) {
        return new Verified(
                found.problemCount() == 0,
                found.partitionCount(),
                found.objectCount(),
                found.backupCount(),
                found.sizeBytes(),
                found.problemCount(),
                found.problems(),
                found.leftovers().stream().map(RemoteStorageJson::leftKeys).toList());
    }

    private static LeftKeys leftKeys(StorageVerification.Leftovers keys) {
        return new LeftKeys(keys.topic(), keys.topicId(), keys.keyCount(), keys.sizeBytes(), keys.firstKey());
    }

    private static Optional<StoreFailure> failure(Optional<StorageStatus.Incident> failure) {
        return failure.map(last -> new StoreFailure(last.time(), last.message()));
    }
}
