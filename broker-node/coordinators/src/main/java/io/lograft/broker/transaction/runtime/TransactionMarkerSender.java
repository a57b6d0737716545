package io.lograft.broker.transaction.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.transaction.TransactionEffect;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.PeerQuestion;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends transaction markers to partitions and groups, and retries each until it is committed or its target no longer
 * exists. Thread-safe.
 */
final class TransactionMarkerSender implements TransactionShardAdapter.Markers {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionMarkerSender.class);
    private static final Backoff BACKOFF = new Backoff(5, 500);

    /** After about ten seconds of attempts, the operator is told once. */
    private static final int ATTEMPTS_TO_WARN = 25;

    private final TransactionPeerClient peers;
    private final EventLoop loop;
    private final TransactionCoordinatorRuntime.Cluster cluster;

    private record PendingMarker(TransactionEffect.WriteMarker marker, BooleanSupplier isWanted, Runnable written) {}

    TransactionMarkerSender(
            TransactionPeerClient peers, EventLoop loop, TransactionCoordinatorRuntime.Cluster cluster) {
        this.peers = peers;
        this.loop = loop;
        this.cluster = cluster;
    }

    @Override
    public void deliver(TransactionEffect.WriteMarker marker, BooleanSupplier isWanted, Runnable written) {
        attempt(new PendingMarker(marker, isWanted, written), 0);
    }

    private void attempt(PendingMarker pending, int failures) {
        if (!pending.isWanted().getAsBoolean()) {
            return;
        }
        send(pending.marker()).thenAccept(reply -> {
            if (reply instanceof TransactionReply.Refused refused) {
                retry(pending, failures + 1, refused);
            } else {
                pending.written().run();
            }
        });
    }

    private void retry(PendingMarker pending, int failures, TransactionReply.Refused refused) {
        if (failures == ATTEMPTS_TO_WARN) {
            LOG.warn(
                    "the transaction of {} cannot end at {} yet, and is tried further: {}: {}",
                    pending.marker().decision().producer(),
                    pending.marker().participant(),
                    refused.code(),
                    refused.message());
        }
        loop.schedule(BACKOFF.delayMs(failures), () -> attempt(pending, failures));
    }

    private CompletableFuture<TransactionReply> send(TransactionEffect.WriteMarker marker) {
        PeerQuestion question = TransactionPeerMessageCodec.encodeRequest(marker);
        return switch (marker.participant()) {
            case TransactionParticipant.Partition(PartitionId id) ->
                cluster.image().get().hostedPartition(id).isPresent()
                        ? peers.submit(question, () -> leaderOf(id))
                        : confirmDeleted(id);
            // A producer may add a group before any client has made the cluster create the groups' topic.
            case TransactionParticipant.Group(String groupId) ->
                cluster.groupTopic()
                        .find(groupId)
                        .thenCompose(found -> peers.submit(
                                question, () -> cluster.groupTopic().locate(groupId)));
        };
    }

    /** A new coordinator's metadata may be older than the topic. A topic that is created again has another id. */
    private CompletableFuture<TransactionReply> confirmDeleted(PartitionId id) {
        return cluster.barrier()
                .get()
                .handle((passed, failure) -> failure == null
                                && cluster.image().get().hostedPartition(id).isEmpty()
                        ? new TransactionReply.Written()
                        : new TransactionReply.Refused(
                                ErrorCode.UNKNOWN_TOPIC, "it is not certain yet that " + id + " was deleted"));
    }

    private LeaderLookupResult leaderOf(PartitionId id) {
        return cluster.image()
                .get()
                .hostedPartition(id)
                .filter(PartitionImage::hasLeader)
                .<LeaderLookupResult>map(partition -> new LeaderLookupResult.Found(new BrokerId(partition.leader())))
                .orElseGet(() -> new LeaderLookupResult.Missing(ErrorCode.LEADER_NOT_AVAILABLE, id + " has no leader"));
    }
}
