package io.lograft.broker.transaction.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.participant.Participant;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.transaction.TransactionEffect;
import io.lograft.broker.transport.Destination;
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
final class MarkerDelivery implements TransactionCore.Markers {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerDelivery.class);
    private static final Backoff PAUSES = new Backoff(5, 500);

    /** After about ten seconds of attempts, the operator is told once. */
    private static final int ATTEMPTS_TO_WARN = 25;

    private final TransactionPeers peers;
    private final EventLoop loop;
    private final TransactionCoordinators.Cluster cluster;

    private record Parcel(TransactionEffect.WriteMarker marker, BooleanSupplier isWanted, Runnable written) {}

    MarkerDelivery(TransactionPeers peers, EventLoop loop, TransactionCoordinators.Cluster cluster) {
        this.peers = peers;
        this.loop = loop;
        this.cluster = cluster;
    }

    @Override
    public void deliver(TransactionEffect.WriteMarker marker, BooleanSupplier isWanted, Runnable written) {
        attempt(new Parcel(marker, isWanted, written), 0);
    }

    private void attempt(Parcel parcel, int failures) {
        if (!parcel.isWanted().getAsBoolean()) {
            return;
        }
        var unused = send(parcel.marker()).thenAccept(reply -> {
            if (reply instanceof TransactionReply.Refused refused) {
                retry(parcel, failures + 1, refused);
            } else {
                parcel.written().run();
            }
        });
    }

    private void retry(Parcel parcel, int failures, TransactionReply.Refused refused) {
        if (failures == ATTEMPTS_TO_WARN) {
            LOG.warn(
                    "the transaction of {} cannot end at {} yet, and is tried further: {}: {}",
                    parcel.marker().decision().producer(),
                    parcel.marker().participant(),
                    refused.code(),
                    refused.message());
        }
        loop.schedule(PAUSES.delayMs(failures), () -> attempt(parcel, failures));
    }

    private CompletableFuture<TransactionReply> send(TransactionEffect.WriteMarker marker) {
        PeerQuestion question = PeerMessages.question(marker);
        return switch (marker.participant()) {
            case Participant.Partition(PartitionId id) ->
                cluster.image().get().hostedPartition(id).isPresent()
                        ? peers.ask(question, () -> leaderOf(id))
                        : confirmDeleted(id);
            // A producer may add a group before any client has made the cluster create the groups' topic.
            case Participant.Group(String groupId) ->
                cluster.groupTopic()
                        .find(groupId)
                        .thenCompose(found ->
                                peers.ask(question, () -> cluster.groupTopic().locate(groupId)));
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

    private Destination leaderOf(PartitionId id) {
        return cluster.image()
                .get()
                .hostedPartition(id)
                .filter(PartitionImage::hasLeader)
                .<Destination>map(partition -> new Destination.Found(new BrokerId(partition.leader())))
                .orElseGet(() -> new Destination.Missing(ErrorCode.LEADER_NOT_AVAILABLE, id + " has no leader"));
    }
}
