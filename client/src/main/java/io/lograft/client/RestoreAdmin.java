package io.lograft.client;

import com.google.protobuf.ByteString;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.BackupServiceGrpc;
import io.lograft.proto.v1.DescribeRestoreRequest;
import io.lograft.proto.v1.DescribeRestoreResponse;
import io.lograft.proto.v1.FindDeletedTopicRequest;
import io.lograft.proto.v1.PurgeTopicRequest;
import io.lograft.proto.v1.RestorableTopic;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import io.lograft.proto.v1.RestoreServiceGrpc;
import io.lograft.proto.v1.RestoreTopicRequest;
import io.lograft.proto.v1.RestoreTopicResponse;
import io.lograft.proto.v1.TakeRestorePointRequest;
import io.lograft.proto.v1.TakeRestorePointResponse;
import io.lograft.wire.WireBytes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Admin API that restores deleted topics and lost clusters from remote storage.
 *
 * <pre>{@code
 * RestoreAdmin restores = cluster.admin().restores();
 * restores.restoreTopic("orders");
 * restores.restoreCluster("s3://backups/shop", RestoreAdmin.SourceObjects.KEEP);
 * }</pre>
 *
 * <p>Thread-safe. All methods block, and throw {@link LograftException}.
 */
public final class RestoreAdmin {
    /** The broker lists all keys of the source, which may be millions. */
    private static final Duration CLUSTER_TIME = Duration.ofHours(1);

    private final AdminCalls calls;

    /** How a restored cluster treats the source cluster's objects in remote storage. */
    public enum SourceObjects {
        /** It reads them, and never deletes one. */
        KEEP,
        /** It deletes them as they expire. Only for a source that is gone for good. */
        TAKE_OVER
    }

    /**
     * A summary of the data that a restore recovers for one topic.
     *
     * @param emptyPartitionCount partitions without records in remote storage
     * @param oldestEnd the earliest of the other partitions' last uploads; empty if no partition has records
     * @param newestEnd the latest of them
     */
    public record RestoredTopic(
            String name,
            TopicId id,
            int partitionCount,
            int replicationFactor,
            int emptyPartitionCount,
            long sizeBytes,
            Optional<Instant> oldestEnd,
            Optional<Instant> newestEnd) {}

    /**
     * A summary of what a cluster's backup contains.
     *
     * @param offsetsSaved empty if the backup has no offsets
     * @param userCount of users with a password
     */
    public record BackupContents(
            Instant metadataSaved,
            Optional<Instant> offsetsSaved,
            List<RestoredTopic> topics,
            int userCount,
            int aclCount,
            int quotaCount,
            int groupCount,
            int queueCount,
            int schemaCount) {}

    /**
     * The outcome or the plan of a cluster's restore.
     *
     * @param contents empty if an earlier call has completed the restore
     * @param notes notes about anything that is not restored exactly
     */
    public record RestoredCluster(
            String sourceClusterId,
            boolean isTakenOver,
            Optional<BackupContents> contents,
            List<String> notes,
            List<GroupAtRisk> groupsAtRisk) {}

    /**
     * A consumer group or queue that may have processed records whose output was not restored. Unless you rewind it, it
     * never writes that output again.
     *
     * @param rewindTo offsets that agree with the restored output. If it is empty, none are known, and the group has to
     *     go back to its earliest records
     */
    public record GroupAtRisk(String name, boolean isQueue, String reason, Map<TopicPartition, Long> rewindTo) {}

    /**
     * The outcome of a topic's restore.
     *
     * @param notes sentences for the operator
     * @param isComplete every acknowledged record is back, also those that {@code topic} does not count as uploaded
     */
    public record RestoredTopicReport(
            RestoredTopic topic, List<GroupAtRisk> groupsAtRisk, List<String> notes, boolean isComplete) {}

    /**
     * A restore point in remote storage.
     *
     * @param time a restore brings back all that was acknowledged before it
     * @param topicsWithoutUploads the point lacks their records
     */
    public record SavedPoint(Instant time, int groupCount, int queueCount, List<String> topicsWithoutUploads) {}

    RestoreAdmin(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Takes a restore point now, and waits until remote storage has it. Needs permission to alter the cluster.
     *
     * @param timeout up to an hour. After it, this throws with REQUEST_TIMED_OUT, and says what the point still waits
     *     for
     */
    public SavedPoint takeRestorePoint(Duration timeout) {
        // This fails soon if no broker answers.
        AdminCalls.join(new BrokerAdminCalls(calls).describeCluster());
        TakeRestorePointResponse response = calls.callWithin(
                BackupServiceGrpc.getTakeRestorePointMethod(),
                leftMs -> TakeRestorePointRequest.newBuilder()
                        .setTimeoutMs(Math.min(leftMs, timeout.toMillis()))
                        .build(),
                timeout,
                Duration.ZERO);
        if (!response.getObstacle().isEmpty()) {
            throw new LograftException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "the restore point is not saved yet, because " + response.getObstacle());
        }
        return new SavedPoint(
                Instant.ofEpochMilli(response.getTimeMs()),
                response.getGroupCount(),
                response.getQueueCount(),
                List.copyOf(response.getTopicsWithoutUploadsList()));
    }

    /**
     * Recreates a deleted topic with its settings, its records and the offsets of its groups. Throws with
     * UNKNOWN_TOPIC, with TOPIC_ALREADY_EXISTS if another topic has its name, or with RESTORE_FAILED if it is too late or
     * the name is ambiguous.
     */
    public RestoredTopic restoreTopic(String name) {
        return restoreTopicAs(name, Optional.empty(), name).topic();
    }

    /**
     * Restores one of several deleted topics with this name, by the id that {@link StorageStatus} lists. A repeated
     * call changes nothing.
     */
    public RestoredTopic restoreTopic(String name, TopicId id) {
        return restoreTopicAs(name, Optional.of(id), name).topic();
    }

    /**
     * Restores a deleted topic under a name of your choice, which may be its old one. Its groups and queues keep their
     * offsets under the new name. A new name needs permission to read the old topic and to write the new one.
     *
     * @param id needed if several deleted topics have the name
     */
    public RestoredTopicReport restoreTopicAs(String name, Optional<TopicId> id, String newName) {
        RestoreTopicRequest.Builder request = RestoreTopicRequest.newBuilder().setName(name);
        if (!newName.equals(name)) {
            // A broker would take an empty name for the old one.
            if (newName.isEmpty()) {
                throw new LograftException(ErrorCode.INVALID_TOPIC_NAME, "the new name of the topic is empty");
            }
            calls.requireSupportedCluster();
            request.setNewName(newName);
        }
        request.setTopicId(idOf(name, id));
        RestoreTopicResponse response = calls.callAndWait(RestoreServiceGrpc.getRestoreTopicMethod(), request.build());
        return reportOf(response);
    }

    /** Throws if a broker of 0.8.0 has renamed another topic to free the name, because its records are left out. */
    @SuppressWarnings("deprecation")
    static RestoredTopicReport reportOf(RestoreTopicResponse response) {
        if (!response.getReplacedTopic().isEmpty()) {
            throw new LograftException(
                    ErrorCode.TOPIC_ALREADY_EXISTS,
                    "topic " + response.getTopic().getName()
                            + " is restored, but another topic had its name, and a broker of an"
                            + " earlier version has renamed that to " + response.getReplacedTopic()
                            + ". Its records were not copied; read them under that name, and then delete it");
        }
        return new RestoredTopicReport(
                topic(response.getTopic()),
                groups(response.getGroupsAtRiskList()),
                List.copyOf(response.getNotesList()),
                response.getIsComplete());
    }

    /**
     * Permanently removes a deleted topic, so that it cannot be restored. The brokers delete its logs at once, and its
     * objects when the store is reachable. Throws like {@link #restoreTopic(String)}.
     *
     * @param id needed if several deleted topics have the name
     */
    public void purgeTopic(String name, Optional<TopicId> id) {
        calls.remove(
                RestoreServiceGrpc.getPurgeTopicMethod(),
                PurgeTopicRequest.newBuilder()
                        .setName(name)
                        .setTopicId(idOf(name, id))
                        .build(),
                ErrorCode.UNKNOWN_TOPIC);
    }

    /** Returns whether the cluster still keeps a deleted topic of this name in remote storage. */
    public boolean hasDeletedTopic(String name) {
        try {
            findId(name);
            return true;
        } catch (LograftException refused) {
            return switch (refused.code()) {
                case UNKNOWN_TOPIC, TOPIC_ALREADY_EXISTS -> false;
                // The broker refuses to choose among several.
                case RESTORE_FAILED -> true;
                default -> throw refused;
            };
        }
    }

    private ByteString findId(String name) {
        return calls.callAndWait(
                        RestoreServiceGrpc.getFindDeletedTopicMethod(),
                        FindDeletedTopicRequest.newBuilder().setName(name).build())
                .getTopicId();
    }

    /** Resolves the deleted topic's id, which a broker needs to recognize a retry after a lost response. */
    private ByteString idOf(String name, Optional<TopicId> id) {
        return id.map(WireBytes::topicId).orElseGet(() -> findId(name));
    }

    private static List<GroupAtRisk> groups(List<io.lograft.proto.v1.GroupAtRisk> atRisk) {
        List<GroupAtRisk> groups = new ArrayList<>();
        for (var group : atRisk) {
            Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
            group.getRewindToList()
                    .forEach(to -> offsets.put(new TopicPartition(to.getTopic(), to.getPartition()), to.getOffset()));
            groups.add(new GroupAtRisk(
                    group.getName(), group.getIsQueue(), group.getReason(), Collections.unmodifiableMap(offsets)));
        }
        return List.copyOf(groups);
    }

    /** Returns what {@link #restoreCluster} would restore, and changes nothing. */
    public RestoredCluster planClusterRestore(String url) {
        return restore(RestoreClusterRequest.newBuilder().setUrl(url));
    }

    /**
     * Fills this empty cluster from the backup of another. A repeated call continues after an interruption, and may take
     * over the source's objects later. Throws with RESTORE_FAILED.
     *
     * @param url the brokers' {@code remote.storage.url}; if that has several backups, with a slash and a cluster's id
     */
    public RestoredCluster restoreCluster(String url, SourceObjects objects) {
        return restore(RestoreClusterRequest.newBuilder()
                .setUrl(url)
                .setExecute(true)
                .setTakeOver(objects == SourceObjects.TAKE_OVER));
    }

    /** Returns what the brokers' restore of this cluster does now, as a phrase for people; empty if none runs. */
    public Optional<String> clusterRestoreStep() {
        return calls
                .askEveryBroker(
                        RestoreServiceGrpc.getDescribeRestoreMethod(), DescribeRestoreRequest.getDefaultInstance())
                .stream()
                .map(DescribeRestoreResponse::getStep)
                .filter(step -> !step.isEmpty())
                .findFirst();
    }

    private RestoredCluster restore(RestoreClusterRequest.Builder request) {
        // This fails soon if no broker answers, which the long call would try for an hour.
        AdminCalls.join(new BrokerAdminCalls(calls).describeCluster());
        return AdminCalls.join(calls.callLongRunning(
                AdminCalls.idempotent(RestoreServiceGrpc.getRestoreClusterMethod(), request.build()),
                CLUSTER_TIME,
                response -> new RestoredCluster(
                        response.getSourceClusterId(),
                        response.getIsTakenOver(),
                        response.getWasComplete() ? Optional.empty() : Optional.of(contents(response)),
                        List.copyOf(response.getNotesList()),
                        groups(response.getGroupsAtRiskList()))));
    }

    private static BackupContents contents(RestoreClusterResponse response) {
        return new BackupContents(
                Instant.ofEpochMilli(response.getMetadataSavedMs()),
                time(response.getOffsetsSavedMs()),
                response.getTopicsList().stream().map(RestoreAdmin::topic).toList(),
                response.getUserCount(),
                response.getAclCount(),
                response.getQuotaCount(),
                response.getGroupCount(),
                response.getQueueCount(),
                response.getSchemaCount());
    }

    private static RestoredTopic topic(RestorableTopic topic) {
        return new RestoredTopic(
                topic.getName(),
                WireBytes.topicId(topic.getTopicId()),
                topic.getPartitionCount(),
                topic.getReplicationFactor(),
                topic.getEmptyPartitionCount(),
                topic.getSizeBytes(),
                time(topic.getOldestEndMs()),
                time(topic.getNewestEndMs()));
    }

    private static Optional<Instant> time(long timeMs) {
        return timeMs == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(timeMs));
    }
}
