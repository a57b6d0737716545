package io.lograft.client;

import com.google.protobuf.ByteString;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestorableTopic;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import io.lograft.proto.v1.RestoreServiceGrpc;
import io.lograft.proto.v1.RestoreTopicRequest;
import io.lograft.wire.WireBytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An operator's calls that bring deleted topics and lost clusters back from remote storage.
 *
 * <pre>{@code
 * RestoreAdmin restores = cluster.admin().restores();
 * restores.restoreTopic("orders");
 * restores.restoreCluster("s3://backups/shop", RestoreAdmin.SourceObjects.KEEP);
 * }</pre>
 *
 * <p>May be used by many threads at once. All methods wait for the answer, and throw {@link LograftException}.
 */
public final class RestoreAdmin {
    /** The broker lists all keys of the source, which may be millions. */
    private static final Duration CLUSTER_TIME = Duration.ofHours(1);

    private final AdminCalls calls;

    /** What a restored cluster does with the objects of the cluster that it comes from. */
    public enum SourceObjects {
        /** It reads them, and never deletes one. */
        KEEP,
        /** It deletes them as they expire. Only for a source that is gone for good. */
        TAKE_OVER
    }

    /**
     * What comes back of a topic.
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
     * What comes back of a cluster.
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
            int queueCount) {}

    /**
     * The outcome or the plan of a cluster's restore.
     *
     * @param contents empty if an earlier call has completed the restore
     * @param notes sentences about what does not come back as it was
     */
    public record RestoredCluster(
            String sourceClusterId, boolean isTakenOver, Optional<BackupContents> contents, List<String> notes) {}

    RestoreAdmin(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Recreates a deleted topic with its settings, its uploaded records and the offsets of its groups. Throws with
     * UNKNOWN_TOPIC, with TOPIC_ALREADY_EXISTS, or with RESTORE_FAILED if it is too late or the name is ambiguous.
     */
    public RestoredTopic restoreTopic(String name) {
        return restoreTopic(name, ByteString.EMPTY);
    }

    /** The same for one of several deleted topics of that name, which {@link StorageStatus} lists. A repeated call changes nothing. */
    public RestoredTopic restoreTopic(String name, TopicId id) {
        return restoreTopic(name, WireBytes.topicId(id));
    }

    private RestoredTopic restoreTopic(String name, ByteString id) {
        RestoreTopicRequest request =
                RestoreTopicRequest.newBuilder().setName(name).setTopicId(id).build();
        return topic(
                calls.ask(RestoreServiceGrpc.getRestoreTopicMethod(), request).getTopic());
    }

    /** Says what {@link #restoreCluster} would bring back, and changes nothing. */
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

    private RestoredCluster restore(RestoreClusterRequest.Builder request) {
        // This fails soon if no broker answers, which the long call would try for an hour.
        AdminCalls.join(new BrokerCalls(calls).describeCluster());
        return AdminCalls.join(calls.callLongRunning(
                AdminCalls.always(RestoreServiceGrpc.getRestoreClusterMethod(), request.build()),
                CLUSTER_TIME,
                answer -> new RestoredCluster(
                        answer.getSourceClusterId(),
                        answer.getIsTakenOver(),
                        answer.getWasComplete() ? Optional.empty() : Optional.of(contents(answer)),
                        List.copyOf(answer.getNotesList()))));
    }

    private static BackupContents contents(RestoreClusterResponse answer) {
        return new BackupContents(
                Instant.ofEpochMilli(answer.getMetadataSavedMs()),
                time(answer.getOffsetsSavedMs()),
                answer.getTopicsList().stream().map(RestoreAdmin::topic).toList(),
                answer.getUserCount(),
                answer.getAclCount(),
                answer.getQuotaCount(),
                answer.getGroupCount(),
                answer.getQueueCount());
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
