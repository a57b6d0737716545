package io.lograft.broker.report;

import io.lograft.client.StorageCheck;
import io.lograft.client.StorageStatus;
import io.lograft.client.StorageVerification;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Remote storage as the commands and the console show it. Pure. */
public final class StorageJson {
    private StorageJson() {}

    /** {@code topic} is {@link #topic} or {@link #topicWithPartitions}. */
    public static Map<String, Object> status(
            StorageStatus status, Function<StorageStatus.Topic, Map<String, Object>> topic, Instant now) {
        return Json.object(
                "troubles", StorageFindings.troubles(status, now),
                "brokers", status.brokers().stream().map(StorageJson::broker).toList(),
                "silentBrokers", status.silentBrokers(),
                "backups",
                        Json.object(
                                "metadataSavedMs", timeMs(status.backups().metadataSaved()),
                                "offsetsSavedMs", timeMs(status.backups().offsetsSaved()),
                                "behindMs", status.backups().behind().toMillis()),
                "topics", status.topics().stream().map(topic).toList(),
                "deletedTopics",
                        status.deletedTopics().stream()
                                .map(StorageJson::deletedTopic)
                                .toList());
    }

    private static Map<String, Object> broker(StorageStatus.Broker broker) {
        return Json.object(
                "brokerId", broker.id(),
                "url", broker.url().isEmpty() ? null : broker.url(),
                "behindMs", broker.behind().toMillis(),
                "failingSinceMs", timeMs(broker.failingSince()),
                "lastFailure", failure(broker.lastFailure()));
    }

    public static Map<String, Object> topic(StorageStatus.Topic topic) {
        return Json.object(
                "topic", topic.name(),
                "uploading", topic.isUploading(),
                "backup", topic.isBackup(),
                "partitionCount", topic.partitions().size(),
                "remoteBytes", topic.remoteBytes(),
                "localBytes", topic.localBytes(),
                "waitingRecords", topic.waitingRecords(),
                "behindMs", topic.behind().toMillis(),
                "lastUploadMs", timeMs(topic.lastUpload()),
                "lastFailure", failure(topic.lastFailure()));
    }

    public static Map<String, Object> topicWithPartitions(StorageStatus.Topic topic) {
        Map<String, Object> json = topic(topic);
        json.put(
                "partitions",
                topic.partitions().stream().map(StorageJson::partition).toList());
        return json;
    }

    private static Map<String, Object> partition(StorageStatus.Partition partition) {
        Optional<StorageStatus.Leader> leader = partition.atLeader();
        return Json.object(
                "partition", partition.number(),
                "leader", partition.leader(),
                "start", leader.map(StorageStatus.Leader::start).orElse(null),
                "localStart", leader.map(StorageStatus.Leader::localStart).orElse(null),
                "remoteStart", partition.remote().start(),
                "remoteEnd", partition.remote().end(),
                "logEnd", leader.map(StorageStatus.Leader::logEnd).orElse(null),
                "remoteBytes", partition.remote().sizeBytes(),
                "localBytes", leader.map(StorageStatus.Leader::localBytes).orElse(null),
                "behindMs", millis(leader.map(StorageStatus.Leader::behind)),
                "lastUploadMs", timeMs(partition.remote().lastUpload()),
                "lastFailure", failure(leader.flatMap(StorageStatus.Leader::lastFailure)));
    }

    private static Map<String, Object> deletedTopic(StorageStatus.DeletedTopic topic) {
        return Json.object(
                "topic", topic.name(),
                "id", topic.id().toString(),
                "partitionCount", topic.partitionCount(),
                "remoteBytes", topic.remoteBytes(),
                "deletedMs", topic.deleted().toEpochMilli(),
                "restorableUntilMs", timeMs(topic.restorableUntil()));
    }

    public static Map<String, Object> check(StorageCheck check) {
        return Json.object(
                "passed", check.hasPassed(),
                "brokers", check.brokers().stream().map(StorageJson::checked).toList(),
                "downBrokers", check.downBrokers());
    }

    private static Map<String, Object> checked(StorageCheck.Broker broker) {
        return Json.object(
                "brokerId", broker.id(),
                "url", broker.url().isEmpty() ? null : broker.url(),
                "writeMs", millis(broker.write()),
                "readMs", millis(broker.read()),
                "listMs", millis(broker.list()),
                "deleteMs", millis(broker.delete()),
                "failure", broker.failure().orElse(null));
    }

    public static Map<String, Object> verification(StorageVerification found) {
        return Json.object(
                "intact", found.problemCount() == 0,
                "partitionCount", found.partitionCount(),
                "objectCount", found.objectCount(),
                "sizeBytes", found.sizeBytes(),
                "problemCount", found.problemCount(),
                "problems", found.problems().stream().map(StorageJson::problem).toList(),
                "leftovers",
                        found.leftovers().stream().map(StorageJson::leftovers).toList());
    }

    private static Map<String, Object> problem(StorageVerification.Damage problem) {
        return Json.object(
                "topic", problem.topic(),
                "partition", problem.partition(),
                "baseOffset", problem.baseOffset(),
                "nextOffset", problem.nextOffset(),
                "key", problem.key(),
                "message", problem.message());
    }

    private static Map<String, Object> leftovers(StorageVerification.Leftovers keys) {
        return Json.object(
                "topic", keys.topic().orElse(null),
                "topicId", keys.topicId().toString(),
                "keyCount", keys.keyCount(),
                "sizeBytes", keys.sizeBytes(),
                "firstKey", keys.firstKey());
    }

    private static Object failure(Optional<StorageStatus.Incident> failure) {
        return failure.map(last -> Json.object("timeMs", last.time().toEpochMilli(), "message", last.message()))
                .orElse(null);
    }

    private static Long timeMs(Optional<Instant> time) {
        return time.map(Instant::toEpochMilli).orElse(null);
    }

    private static Long millis(Optional<Duration> duration) {
        return duration.map(Duration::toMillis).orElse(null);
    }
}
