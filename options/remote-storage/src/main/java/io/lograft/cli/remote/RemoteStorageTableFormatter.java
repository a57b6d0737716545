package io.lograft.cli.remote;

import io.lograft.broker.report.remote.RemoteStorageFindings;
import io.lograft.cli.TextTable;
import io.lograft.client.StorageStatus;
import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Formats the text tables of {@code storage status}: brokers, tiered topics, partitions and deleted topics. Pure. */
record RemoteStorageTableFormatter(StorageStatus status, Instant now) {
    private static final String NONE = "-";

    /** The last upload of a deleted topic begins at once, so after this time it is probably stuck. */
    private static final Duration LAST_UPLOAD_OVERDUE = Duration.ofMinutes(15);

    TextTable brokers() {
        TextTable table = new TextTable("BROKER", "URL", "STATE", "LAST-FAILURE");
        for (StorageStatus.Broker broker : status.brokers()) {
            String state = broker.failingSince().isPresent() ? "failing" : "ok";
            boolean hasStore = !broker.url().isEmpty();
            table.row(
                    broker.id(),
                    hasStore ? broker.url() : NONE,
                    hasStore ? state : "no store",
                    failure(broker.lastFailure()));
        }
        return table;
    }

    /** Returns a line with the ages of the newest backups, or empty if there are none. */
    Optional<String> backups() {
        StorageStatus.BackupTimes times = status.backups();
        return times.metadataSaved()
                .map(saved -> "newest backups: metadata " + ago(saved) + ", offsets "
                        + times.offsetsSaved().map(this::ago).orElse("none"));
    }

    TextTable topics() {
        TextTable table = new TextTable(
                "TOPIC",
                "USE",
                "PARTITIONS",
                "REMOTE-BYTES",
                "LOCAL-BYTES",
                "WAITING",
                "BEHIND",
                "LAST-UPLOAD",
                "LAST-FAILURE");
        for (StorageStatus.Topic topic : status.topics()) {
            table.row(
                    topic.name(),
                    (topic.isBackup() ? "backup" : "tiered") + (topic.isUploading() ? "" : ", paused"),
                    topic.partitions().size(),
                    topic.remoteBytes(),
                    topic.localBytes(),
                    topic.waitingRecords(),
                    behind(topic.behind()),
                    topic.lastUpload().map(this::ago).orElse(NONE),
                    failure(topic.lastFailure()));
        }
        return table;
    }

    TextTable partitions() {
        TextTable table = new TextTable(
                "TOPIC",
                "PARTITION",
                "LEADER",
                "START",
                "LOCAL-START",
                "REMOTE-END",
                "LOG-END",
                "REMOTE-BYTES",
                "LOCAL-BYTES",
                "BEHIND",
                "LAST-UPLOAD",
                "LAST-FAILURE");
        for (StorageStatus.Topic topic : status.topics()) {
            for (StorageStatus.Partition partition : topic.partitions()) {
                table.row(
                        topic.name(),
                        partition.number(),
                        partition.leader() < 0 ? NONE : partition.leader(),
                        ofLeader(partition, StorageStatus.Leader::start),
                        ofLeader(partition, StorageStatus.Leader::localStart),
                        partition.remote().end(),
                        ofLeader(partition, StorageStatus.Leader::logEnd),
                        partition.remote().sizeBytes(),
                        ofLeader(partition, StorageStatus.Leader::localBytes),
                        ofLeader(partition, leader -> behind(leader.behind())),
                        partition.remote().lastUpload().map(this::ago).orElse(NONE),
                        ofLeader(partition, leader -> failure(leader.lastFailure())));
            }
        }
        return table;
    }

    TextTable deletedTopics() {
        TextTable table =
                new TextTable("DELETED-TOPIC", "ID", "PARTITIONS", "REMOTE-BYTES", "DELETED", "RESTORABLE-UNTIL");
        for (StorageStatus.DeletedTopic topic : status.deletedTopics()) {
            table.row(
                    topic.name(),
                    topic.id(),
                    topic.partitionCount(),
                    topic.remoteBytes(),
                    ago(topic.deleted()),
                    topic.restorableUntil()
                            .map(time -> time.truncatedTo(ChronoUnit.SECONDS).toString())
                            .orElse("too late: its objects are being deleted"));
        }
        return table;
    }

    /** Returns the notes about the deleted topics that still take room on the brokers. */
    List<String> waitingLogs() {
        return status.deletedTopics().stream()
                .filter(topic -> !topic.brokersWithLogs().isEmpty())
                .flatMap(this::notesOfWaitingLogs)
                .toList();
    }

    private Stream<String> notesOfWaitingLogs(StorageStatus.DeletedTopic topic) {
        String logs = "the logs of the deleted topic " + topic.name() + " stay on broker "
                + TextTable.numbers(topic.brokersWithLogs());
        if (topic.restorableUntil().isEmpty()) {
            return Stream.of(logs + " until its deletion is complete");
        }

        String restore = logs + " until its last records are uploaded; you can restore it at once with: "
                + ShellCommand.lograft("topic restore").argument(topic.name()).option("--id", topic.id());
        if (Duration.between(topic.deleted(), now).compareTo(LAST_UPLOAD_OVERDUE) < 0) {
            return Stream.of(restore);
        }
        return Stream.of(
                restore,
                "topic " + topic.name() + " was deleted " + ago(topic.deleted())
                        + ", so check the store and these brokers; if you need their disks sooner, this deletes all its"
                        + " records for good: "
                        + ShellCommand.lograft("topic purge")
                                .argument(topic.name())
                                .option("--id", topic.id()));
    }

    private static Object ofLeader(StorageStatus.Partition partition, Function<StorageStatus.Leader, Object> cell) {
        return partition.atLeader().map(cell).orElse(NONE);
    }

    private static String behind(Duration behind) {
        return Amount.ofSeconds(behind.toSeconds());
    }

    private String ago(Instant time) {
        return RemoteStorageFindings.age(time, now) + " ago";
    }

    private String failure(Optional<StorageStatus.Incident> failure) {
        return failure.map(last -> ago(last.time()) + ": " + last.message()).orElse(NONE);
    }
}
