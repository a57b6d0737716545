package io.lograft.broker.report.remote;

import io.lograft.broker.report.ClusterHealthDescriber;
import io.lograft.broker.report.Finding;
import io.lograft.client.StorageStatus;
import io.lograft.client.TopicDescription;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Diagnoses remote storage for operators: a missing or failing object store, and lagging uploads or backups. Pure. */
public final class RemoteStorageFindings {
    /** An upload takes seconds, so a shorter wait passes by itself. */
    private static final Duration BEHIND_MIN = Duration.ofMinutes(5);

    private static final String CHECK = "lograft storage check";

    private RemoteStorageFindings() {}

    /** Returns the problems of the cluster's remote storage. */
    public static List<Finding> ofCluster(StorageStatus status, Instant now) {
        List<Finding> findings = new ArrayList<>();
        List<StorageStatus.Broker> without = only(status, broker -> status.isUsed() && lacksStore(broker));
        if (!without.isEmpty()) {
            findings.add(Finding.ofBrokers(
                    Problem.REMOTE_STORAGE_FAILING,
                    ids(without),
                    "topics use remote storage, but remote.storage.url is not set on " + names(without)));
        }
        List<StorageStatus.Broker> failing = only(status, RemoteStorageFindings::isFailing);
        failing.stream()
                .min(Comparator.comparing(broker -> broker.failingSince().orElseThrow()))
                .ifPresent(first -> findings.add(Finding.ofBrokers(
                                Problem.REMOTE_STORAGE_FAILING,
                                ids(failing),
                                "remote storage has been failing at " + names(failing) + " for "
                                        + age(first.failingSince().orElseThrow(), now))
                        .withSince(first.failingSince())
                        .withDetail(cause(first.lastFailure()))));
        List<StorageStatus.Broker> behind = only(status, broker -> isBehind(broker.behind()));
        behind.stream()
                .map(StorageStatus.Broker::behind)
                .max(Comparator.naturalOrder())
                .ifPresent(longest -> findings.add(Finding.ofBrokers(
                                Problem.UPLOADS_BEHIND,
                                ids(behind),
                                "the uploads of " + names(behind) + " are " + Amount.ofSeconds(longest.toSeconds())
                                        + " behind")
                        .withSince(Optional.of(now.minus(longest)))));
        StorageStatus.BackupTimes backups = status.backups();
        if (isBehind(backups.behind())) {
            findings.add(Finding.ofCluster(
                            Problem.BACKUPS_BEHIND,
                            "the backups of metadata or offsets are "
                                    + Amount.ofSeconds(backups.behind().toSeconds()) + " behind")
                    .withSince(Optional.of(now.minus(backups.behind())))
                    .withDetail(
                            backups.obstacle().map(why -> ", because " + why).orElse("")));
        }
        return findings;
    }

    /** Returns whether the topic has remote storage enabled, or has already uploaded records. */
    static boolean usesStore(TopicDescription topic) {
        return RemoteStorageSettingTable.REMOTE_STORAGE.ofTopic(topic.configs()).orElse(false)
                || topic.partitions().stream()
                        .anyMatch(partition -> partition
                                .log()
                                .flatMap(TopicDescription.Log::remote)
                                .isPresent());
    }

    /** Returns what blocks the uploads or remote reads of each partition in the status. */
    static List<Finding> ofPartitions(StorageStatus status) {
        return status.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .flatMap(partition -> ofPartition(status, topic.name(), partition).stream()))
                .toList();
    }

    private static List<Finding> ofPartition(StorageStatus status, String topic, StorageStatus.Partition partition) {
        List<Finding> findings = new ArrayList<>();
        BiConsumer<Problem, Finding> add = (kind, explained) ->
                findings.add(Finding.ofPartition(kind, new TopicPartition(topic, partition.number()), explained));
        for (StorageStatus.Broker leader : only(status, broker -> broker.id() == partition.leader())) {
            String led = "is led by broker " + leader.id();
            if (lacksStore(leader)) {
                add.accept(
                        Problem.REMOTE_STORAGE_FAILING,
                        new Finding(
                                led
                                        + ", which has no remote storage: it can neither upload records nor read uploaded ones",
                                "set remote.storage.url there, and restart the broker"));
            } else if (isFailing(leader)) {
                add.accept(
                        Problem.REMOTE_STORAGE_FAILING,
                        new Finding(led + ", whose remote storage is failing" + cause(leader.lastFailure()), CHECK));
            }
        }
        partition
                .atLeader()
                .filter(leader -> isBehind(leader.behind()))
                .ifPresent(leader -> add.accept(
                        Problem.UPLOADS_BEHIND,
                        new Finding(
                                "is " + Amount.ofSeconds(leader.behind().toSeconds())
                                        + " behind with its uploads, and keeps "
                                        + Amount.of(partition.waitingRecords(), "record") + " on the disks until then"
                                        + cause(leader.lastFailure()),
                                CHECK + "; if it passes, see remote.storage.upload.max.bytes.per.second")));
        return findings;
    }

    /** Such as {@code 90 s}. Clocks differ, so a time in the future is 0 seconds ago. */
    public static String age(Instant time, Instant now) {
        return Amount.ofSeconds(Math.max(0, Duration.between(time, now).toSeconds()));
    }

    private static boolean lacksStore(StorageStatus.Broker broker) {
        return broker.url().isEmpty();
    }

    private static boolean isFailing(StorageStatus.Broker broker) {
        return !lacksStore(broker) && broker.failingSince().isPresent();
    }

    private static boolean isBehind(Duration behind) {
        return behind.compareTo(BEHIND_MIN) >= 0;
    }

    private static List<StorageStatus.Broker> only(StorageStatus status, Predicate<StorageStatus.Broker> isMeant) {
        return status.brokers().stream().filter(isMeant).toList();
    }

    private static String names(List<StorageStatus.Broker> brokers) {
        return ClusterHealthDescriber.brokers(ids(brokers));
    }

    private static List<Integer> ids(List<StorageStatus.Broker> brokers) {
        return brokers.stream().map(StorageStatus.Broker::id).sorted().toList();
    }

    private static String cause(Optional<StorageStatus.Incident> failure) {
        return failure.map(last -> " (" + last.message() + ")").orElse("");
    }
}
