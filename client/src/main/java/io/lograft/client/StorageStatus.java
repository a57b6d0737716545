package io.lograft.client;

import io.lograft.model.TopicId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The status of a cluster's remote storage: upload progress, backups, deleted topics and failures.
 *
 * <pre>{@code
 * for (StorageStatus.Topic topic : admin.storage().status().topics()) {
 *     System.out.println(topic.name() + ": " + topic.waitingRecords() + " records are not uploaded yet");
 * }
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param isUsed true if any topic of the cluster uploads records, or has uploaded some
 * @param brokers the live ones that can have replicas
 * @param silentBrokers live, but they did not answer in time
 * @param topics those that use remote storage, by name
 * @param deletedTopics those whose objects are still in the store
 */
public record StorageStatus(
        boolean isUsed,
        List<Broker> brokers,
        List<Integer> silentBrokers,
        List<Topic> topics,
        List<DeletedTopic> deletedTopics) {
    /** A request or an upload that has failed. */
    public record Incident(Instant time, String message) {}

    /**
     * A broker's access to the store.
     *
     * @param url empty if the broker has no {@code remote.storage.url}
     * @param failingSince empty unless its writes or reads keep failing now
     * @param behind how far the uploads of its slowest partition are behind
     * @param backups those that this broker is in charge of
     */
    public record Broker(
            int id,
            String url,
            Optional<Incident> lastFailure,
            Optional<Instant> failingSince,
            Duration behind,
            BackupTimes backups) {}

    /**
     * When the newest backups were written. A backup follows each change, so an old one is current unless it is behind.
     *
     * @param offsetsSaved the time of the newest restore point
     * @param behind the longest time for which the backup of a change has been pending
     * @param obstacle what the next restore point waits for; empty unless one is in progress
     */
    public record BackupTimes(
            Optional<Instant> metadataSaved,
            Optional<Instant> offsetsSaved,
            Duration behind,
            Optional<String> obstacle) {}

    /** Returns the backup times, aggregated over all brokers. */
    public BackupTimes backups() {
        List<BackupTimes> all = brokers.stream().map(Broker::backups).toList();
        return new BackupTimes(
                all.stream().flatMap(one -> one.metadataSaved().stream()).max(Comparator.naturalOrder()),
                all.stream().flatMap(one -> one.offsetsSaved().stream()).max(Comparator.naturalOrder()),
                all.stream()
                        .map(BackupTimes::behind)
                        .max(Comparator.naturalOrder())
                        .orElse(Duration.ZERO),
                all.stream().flatMap(one -> one.obstacle().stream()).findFirst());
    }

    /**
     * A topic that uses remote storage.
     *
     * @param isUploading false if uploads are turned off
     */
    public record Topic(String name, boolean isUploading, List<Partition> partitions) {
        /**
         * Returns true if the topic is compacted and its remote objects are only a backup, which consumers do not read.
         */
        public boolean isBackup() {
            return partitions.stream().anyMatch(partition -> partition.remote().isBackup());
        }

        public long remoteBytes() {
            return partitions.stream()
                    .mapToLong(partition -> partition.remote().sizeBytes())
                    .sum();
        }

        /**
         * Returns the total size of the leaders' logs. Like the other totals, it omits leaders that did not respond.
         */
        public long localBytes() {
            return leaders().stream().mapToLong(Leader::localBytes).sum();
        }

        /** Returns the number of records that are not uploaded yet. */
        public long waitingRecords() {
            return partitions.stream().mapToLong(Partition::waitingRecords).sum();
        }

        /** How far the uploads of its slowest partition are behind. */
        public Duration behind() {
            return leaders().stream()
                    .map(Leader::behind)
                    .max(Comparator.naturalOrder())
                    .orElse(Duration.ZERO);
        }

        public Optional<Instant> lastUpload() {
            return partitions.stream()
                    .flatMap(partition -> partition.remote().lastUpload().stream())
                    .max(Comparator.naturalOrder());
        }

        public Optional<Incident> lastFailure() {
            return leaders().stream()
                    .flatMap(leader -> leader.lastFailure().stream())
                    .max(Comparator.comparing(Incident::time));
        }

        private List<Leader> leaders() {
            return partitions.stream()
                    .flatMap(partition -> partition.atLeader().stream())
                    .toList();
        }
    }

    /**
     * The remote storage status of one partition.
     *
     * @param leader id of the leader's broker, -1 while there is none
     * @param atLeader empty if the leader did not answer
     */
    public record Partition(int number, int leader, Uploaded remote, Optional<Leader> atLeader) {
        /** Returns the number of records that are not uploaded yet, or 0 if the leader did not respond. */
        public long waitingRecords() {
            return atLeader.map(log ->
                            Math.max(0, log.logEnd() - Math.max(log.start(), remote.end()) - log.waitingGapOffsets()))
                    .orElse(0L);
        }
    }

    /** The records from {@code start} to below {@code end} are in the store, and the quorum has committed that. */
    public record Uploaded(long start, long end, long sizeBytes, boolean isBackup, Optional<Instant> lastUpload) {}

    /**
     * The local log and upload state that a partition's leader reports.
     *
     * @param start offset of the oldest record that consumers can read
     * @param localStart offset of the oldest record on the leader's disk
     * @param behind for how long an upload has been due. Waiting for {@code remote.upload.interval.ms} does not count
     * @param lastFailure since this broker became the leader
     * @param waitingGapOffsets how many of the offsets that are not uploaded yet were skipped after a restore or a failover
     */
    public record Leader(
            long start,
            long localStart,
            long logEnd,
            long localBytes,
            Duration behind,
            Optional<Incident> lastFailure,
            long waitingGapOffsets) {}

    /**
     * A deleted topic whose objects are still in the store.
     *
     * @param restorableUntil empty once the deletion of its objects has begun
     * @param brokersWithLogs they keep its logs until the last records are uploaded
     */
    public record DeletedTopic(
            String name,
            TopicId id,
            int partitionCount,
            long remoteBytes,
            Instant deleted,
            Optional<Instant> restorableUntil,
            List<Integer> brokersWithLogs) {}
}
