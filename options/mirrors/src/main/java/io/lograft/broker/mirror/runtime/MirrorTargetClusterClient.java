package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.broker.mirror.MirrorOffsetCommitPolicy.LocalOffset;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.Edge;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ReportCopiesResponse;
import io.lograft.proto.v1.VerifyMirrorRequest;
import io.lograft.proto.v1.VerifyMirrorResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The calls that a mirror makes to the brokers of its target (local) cluster, including this broker: to report and
 * verify copied partitions, and to read and set the offsets of groups and queues. Thread-safe. Every future completes
 * in limited time, or fails with a {@link RequestFailedException}.
 */
public interface MirrorTargetClusterClient {

    CompletableFuture<ReportCopiesResponse> report(BrokerId broker, String mirror);

    /** Has a partition's leader compare its records with those of the source. */
    CompletableFuture<VerifyMirrorResponse> verify(BrokerId leader, VerifyMirrorRequest request);

    /** The groups and queues of a broker, and the leader epochs of the partitions of the offsets topic that it has listed. */
    record ListedGroups(List<MirrorLocalOffsets.Group> groups, Map<Integer, Integer> leaderEpochs) {}

    /** Lists the groups and queues that a broker coordinates. */
    CompletableFuture<ListedGroups> groups(BrokerId broker);

    /** Returns the log starts or the high watermarks of partitions that a broker leads. */
    CompletableFuture<Map<PartitionId, Long>> offsets(BrokerId leader, List<PartitionId> partitions, Edge edge);

    CompletableFuture<Map<PartitionId, LocalOffset>> committed(String group);

    /** Fails with GROUP_NOT_EMPTY if the group has members. */
    CompletableFuture<Void> commit(
            String group, Map<PartitionId, SourceClusterClient.Position> offsets, int leaderEpoch);

    CompletableFuture<List<String>> queueTopics(String queue);

    CompletableFuture<QueueAdminResult> queueStatus(String queue, PartitionId partition);

    /** Creates the queue if it is missing, and returns its topics. Fails with GROUP_NOT_EMPTY if it has workers. */
    CompletableFuture<List<String>> prepareQueue(String queue);

    /** Returns the status with the unfinished records, which start at -1 if the queue has not started on the partition. */
    CompletableFuture<QueueAdminResult> queueStart(String queue, PartitionId partition);

    /** Leaves out the partitions with progress of their own. Fails with GROUP_NOT_EMPTY if the queue has workers. */
    CompletableFuture<Void> resetQueue(String queue, Map<PartitionId, UnfinishedQueueRecords> starts);

    /** Resets a partition of a queue that has no workers, whatever its progress. It also takes dead letters again that it has taken before. */
    CompletableFuture<Void> dropRedrives(String queue, PartitionId partition, UnfinishedQueueRecords start);

    /** Removes a queue's stored positions of redrives. */
    CompletableFuture<Void> removeRedrivePositions(String queue);
}
