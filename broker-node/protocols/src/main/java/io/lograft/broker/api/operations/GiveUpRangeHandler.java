package io.lograft.broker.api.operations;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.host.RepairService;
import io.lograft.broker.host.repair.GiveUpRequest;
import io.lograft.broker.monitoring.EventLog;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.GiveUpRangeRequest;
import io.lograft.proto.v1.GiveUpRangeResponse;
import io.lograft.proto.v1.OperationsServiceGrpc;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Serves an operator's request to give up a damaged range, or forwards it to the partition's leader. Thread-safe.
 *
 * <p>Giving up writes no metadata. The leader's replacement batches reach the other replicas as an ordinary repair, so
 * there is no list of such ranges that could grow.
 */
public final class GiveUpRangeHandler {
    /** How long the leader may search and rebuild before the caller gets an answer. The SDK waits longer. */
    private static final long WAIT_MS = 120_000;

    private static final long RESPONSE_MARGIN_MS = 5_000;

    /** Commits a jump of the schema registry's ids, so that no id of a lost schema is assigned again. */
    public interface SchemaIds {
        CompletableFuture<Void> skipThoseOfDamagedRecords();
    }

    private final ClusterState state;
    private final RepairService repairs;
    private final SchemaIds schemaIds;
    private final PeerCalls peers;
    private final EventLog events;

    public GiveUpRangeHandler(
            ClusterState state, RepairService repairs, SchemaIds schemaIds, PeerCalls peers, EventLog events) {
        this.state = state;
        this.repairs = repairs;
        this.schemaIds = schemaIds;
        this.peers = peers;
        this.events = events;
    }

    /** Throws a {@link RequestFailedException} for a request that the metadata rule out. */
    CompletableFuture<GiveUpRangeResponse> handle(GiveUpRangeRequest request) {
        ClusterImage image = state.image();
        if (request.getOffset() < 0 || request.getEndOffset() <= request.getOffset()) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST,
                    "there are no offsets from " + request.getOffset() + " to below " + request.getEndOffset());
        }
        TopicImage topic = image.topic(request.getTopic())
                .orElseThrow(() -> new RequestFailedException(
                        ErrorCode.UNKNOWN_TOPIC,
                        "no topic has the name '" + TopicNameAndConfigValidator.abbreviate(request.getTopic()) + "'"));
        int leader = topic.partition(request.getPartition())
                .orElseThrow(() -> new RequestFailedException(
                        ErrorCode.UNKNOWN_PARTITION,
                        "no partition " + request.getPartition() + " of topic '" + topic.name() + "'"))
                .leader();
        if (leader == state.self().value()) {
            return withTimeout(withEvent(request, atLeader(topic, request)));
        }
        if (leader < 0 || request.getForwarded()) {
            throw new RequestFailedException(
                    ErrorCode.LEADER_NOT_AVAILABLE, partitionOf(request) + " has no leader, or its leader is changing");
        }
        return withEvent(
                request,
                peers.call(
                        new BrokerId(leader),
                        OperationsServiceGrpc.getGiveUpRangeMethod(),
                        request.toBuilder().setForwarded(true).build(),
                        WAIT_MS + RESPONSE_MARGIN_MS));
    }

    private CompletableFuture<GiveUpRangeResponse> atLeader(TopicImage topic, GiveUpRangeRequest request) {
        if (request.getValidateOnly()) {
            return giveUp(topic, request, GiveUpRequest.Mode.DRY_RUN);
        }
        GiveUpRequest.Mode mode = request.getForce() ? GiveUpRequest.Mode.FORCED : GiveUpRequest.Mode.SAFE;
        if (topic.internalTopic().equals(Optional.of(InternalTopic.SCHEMAS))) {
            // The dry run keeps a refused request from using up ids.
            return repairs.giveUp(idOf(topic, request), rangeOf(request, GiveUpRequest.Mode.DRY_RUN))
                    .thenAccept(consequences -> rangeOf(request, mode)
                            .refusalOf(consequences)
                            .ifPresent(refusal -> {
                                throw new RequestFailedException(refusal);
                            }))
                    .thenCompose(checked -> schemaIds.skipThoseOfDamagedRecords())
                    .thenCompose(skipped -> giveUp(topic, request, mode));
        }
        return giveUp(topic, request, mode);
    }

    private CompletableFuture<GiveUpRangeResponse> giveUp(
            TopicImage topic, GiveUpRangeRequest request, GiveUpRequest.Mode mode) {
        return repairs.giveUp(idOf(topic, request), rangeOf(request, mode)).thenApply(result -> {
            GiveUpRangeResponse.Builder response = GiveUpRangeResponse.newBuilder();
            result.doubtful().forEach(source -> response.addDoubtfulSources(source.toString()));
            response.addAllAbortedTransactionOffsets(result.abortedOffsets());
            result.usedCopies().forEach(source -> response.addUsedCopies(source.toString()));
            if (result.usedCopies().isEmpty()) {
                topic.internalTopic().map(GiveUpRangeHandler::lostState).ifPresent(response::setLostState);
            }
            return response.build();
        });
    }

    private static String lostState(InternalTopic topic) {
        return switch (topic) {
            case OFFSETS ->
                "Groups may return to older offsets, or lose them and start where their reset policy says."
                        + " Deleted groups may return, and a queue may have to be created again.";
            case TRANSACTIONS ->
                "Transactional ids may return to an older state, so restart their producers."
                        + " A transaction that was being committed may be aborted in some of its partitions.";
            case QUEUES ->
                "Queues may deliver finished records again, and may treat unfinished ones as finished."
                        + " To miss none, move the queues back with `lograft queue reset`.";
            case SCHEMAS ->
                "Schemas, versions, settings and deletions may be lost. New schemas skip the lost ids."
                        + " Running brokers still serve what they have read, so save those schemas, and then restart the brokers.";
        };
    }

    private CompletableFuture<GiveUpRangeResponse> withEvent(
            GiveUpRangeRequest request, CompletableFuture<GiveUpRangeResponse> work) {
        return work.thenApply(response -> {
            if (!request.getValidateOnly()) {
                events.add(new EventLog.Entry(
                        state.image().index(),
                        System.currentTimeMillis(),
                        "partition",
                        "an operator " + (response.getUsedCopiesCount() == 0 ? "gave up" : "forced the repair of")
                                + " the damaged offsets " + request.getOffset() + " to " + (request.getEndOffset() - 1)
                                + " of " + partitionOf(request),
                        Optional.empty()));
            }
            return response;
        });
    }

    /** Bounds the wait for a copy of the future, so that work which ends later still records its event. */
    private static CompletableFuture<GiveUpRangeResponse> withTimeout(CompletableFuture<GiveUpRangeResponse> work) {
        return work.copy()
                .orTimeout(WAIT_MS, TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new RequestFailedException(
                                        ErrorCode.REQUEST_TIMED_OUT,
                                        "the leader is still working on the range; `lograft cluster health` shows whether it stays")
                                : failure));
    }

    private static TopicPartition partitionOf(GiveUpRangeRequest request) {
        return new TopicPartition(request.getTopic(), request.getPartition());
    }

    private static PartitionId idOf(TopicImage topic, GiveUpRangeRequest request) {
        return new PartitionId(topic.id(), request.getPartition());
    }

    private static GiveUpRequest rangeOf(GiveUpRangeRequest request, GiveUpRequest.Mode mode) {
        return new GiveUpRequest(request.getOffset(), request.getEndOffset(), mode);
    }
}
