package io.lograft.broker.service;

import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves delete-records requests for the partitions that this broker leads. Thread-safe. */
public final class RecordDeletionService {
    private static final Logger LOG = LoggerFactory.getLogger(RecordDeletionService.class);

    private final ClusterState state;
    private final LocalReplicaRegistry partitions;
    private final PartitionLeaderLookup leaderLookup;
    private final FreshMetadataBarrier barrier;

    /**
     * How a deletion ended.
     *
     * @param code NONE after a success
     */
    public record Outcome(ErrorCode code, String message, long logStartOffset) {}

    public RecordDeletionService(
            ClusterState state,
            LocalReplicaRegistry partitions,
            PartitionLeaderLookup leaderLookup,
            FreshMetadataBarrier barrier) {
        this.state = state;
        this.partitions = partitions;
        this.leaderLookup = leaderLookup;
        this.barrier = barrier;
    }

    /**
     * Deletes the records below an offset, or all committed ones for a negative offset. That happens after a barrier, as
     * a deposed leader that does not know yet may have an outdated high watermark. Never completes exceptionally.
     */
    public CompletableFuture<Outcome> delete(PartitionId id, long beforeOffset, long timeoutMs) {
        ClusterImage image = state.image();
        Optional<TopicImage> internal = image.topic(id.topic()).filter(TopicImage::internal);
        if (internal.isPresent()) {
            return refused(
                    ErrorCode.POLICY_VIOLATION,
                    "'" + internal.get().name() + "' is an internal topic and is compacted");
        }
        Optional<TopicLink> link = image.mirrors().readOnlyLink(id.topic());
        if (link.isPresent()) {
            String topic = image.topic(id.topic()).orElseThrow().name();
            return refused(ErrorCode.TOPIC_READ_ONLY, link.get().refusalToWrite(topic));
        }
        return barrier.pass()
                .handle((passed, failure) -> failure == null
                        ? deleteHere(id, beforeOffset, timeoutMs)
                        : refused(
                                ErrorCode.OFFSET_NOT_AVAILABLE,
                                "leadership could not be confirmed: " + failure.getMessage()))
                .thenCompose(outcome -> outcome);
    }

    private CompletableFuture<Outcome> deleteHere(PartitionId id, long beforeOffset, long timeoutMs) {
        Optional<ReplicaRuntime> partition = partitions.find(id);
        if (partition.isEmpty()) {
            PartitionLeaderLookup.NotLeaderError notLeader = leaderLookup.notLeaderError(id);
            boolean isStarting = notLeader.leader().equals(Optional.of(state.self()));
            return refused(notLeader.code(), notLeader.message() + (isStarting ? ", but is not here yet" : ""));
        }
        String name = partition.get().name();
        LOG.info("deleting the records of {} below {} on request", name, beforeOffset < 0 ? "its end" : beforeOffset);
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        boolean isAccepted = partition
                .get()
                .deleteRecords(
                        beforeOffset,
                        timeoutMs,
                        done -> outcome.complete(
                                new Outcome(done.code(), name + ": " + done.message(), done.logStartOffset())));
        return isAccepted ? outcome : refused(ErrorCode.BUSY, "the loop of " + name + " is overloaded");
    }

    private static CompletableFuture<Outcome> refused(ErrorCode code, String message) {
        return CompletableFuture.completedFuture(new Outcome(code, message, -1));
    }
}
