package io.lograft.broker.api.deletion;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.api.admin.AdminServiceApi;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.RecordDeletionService;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.DeleteRecordsRequest;
import io.lograft.proto.v1.DeleteRecordsResponse;
import io.lograft.proto.v1.RecordDeletion;
import io.lograft.proto.v1.RecordDeletionResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Handles the gRPC {@code DeleteRecords} call. Deletes the oldest records of the partitions that this broker leads, and
 * forwards the rest in one request to each other leader. Thread-safe.
 */
public final class GrpcDeleteRecordsHandler implements AdminServiceApi.Deletion {
    private static final int DELETIONS_MAX = 10_000;
    private static final long TIMEOUT_MS = 30_000;
    private static final long TIMEOUT_MS_MAX = 300_000;
    /** Extra time for the leader's response to arrive before the forwarding broker times out. */
    private static final long RESPONSE_MARGIN_MS = 2_000;

    private final ClusterState state;
    private final RecordDeletionService localDeletions;
    private final PeerCalls peers;

    public GrpcDeleteRecordsHandler(ClusterState state, RecordDeletionService localDeletions, PeerCalls peers) {
        this.state = state;
        this.localDeletions = localDeletions;
        this.peers = peers;
    }

    @Override
    public void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> client) {
        String wrong = validationError(request);
        if (wrong != null) {
            GrpcUnaryResponder.refuse(client, ErrorCode.INVALID_REQUEST, wrong);
            return;
        }
        long timeoutMs = request.getTimeoutMs() == 0 ? TIMEOUT_MS : request.getTimeoutMs();
        List<CompletableFuture<RecordDeletionResult>> results = new ArrayList<>();
        SortedMap<BrokerId, List<PendingDeletion>> others = new TreeMap<>();
        for (RecordDeletion deletion : request.getDeletionsList()) {
            CompletableFuture<RecordDeletionResult> result = new CompletableFuture<>();
            results.add(result);
            start(new PendingDeletion(deletion, result), request.getOwnPartitionsOnly(), timeoutMs, others);
        }
        others.forEach((leader, requested) -> forwardToLeader(leader, requested, timeoutMs));
        GrpcUnaryResponder.respondLater(
                client,
                Futures.all(results)
                        .thenApply(all -> DeleteRecordsResponse.newBuilder()
                                .addAllResults(all)
                                .build()));
    }

    /** One part of a request, and where its result goes. */
    private record PendingDeletion(RecordDeletion deletion, CompletableFuture<RecordDeletionResult> result) {
        void refuse(ErrorCode code, String message) {
            result.complete(RecordDeletionResult.newBuilder()
                    .setTopic(deletion.getTopic())
                    .setPartition(deletion.getPartition())
                    .setFailure(GrpcItemFailureBuilder.of(code, message))
                    .setLogStartOffset(-1)
                    .build());
        }

        String name() {
            return TopicNameAndConfigValidator.abbreviate(deletion.getTopic()) + "-" + deletion.getPartition();
        }
    }

    private static String validationError(DeleteRecordsRequest request) {
        if (request.getDeletionsCount() == 0 || request.getDeletionsCount() > DELETIONS_MAX) {
            return request.getDeletionsCount() + " partitions in one request, allowed are 1 to " + DELETIONS_MAX;
        }
        if (request.getTimeoutMs() < 0 || request.getTimeoutMs() > TIMEOUT_MS_MAX) {
            return "timeout_ms is " + request.getTimeoutMs() + ", allowed are 0 to " + TIMEOUT_MS_MAX;
        }
        Set<String> seen = new HashSet<>();
        for (RecordDeletion deletion : request.getDeletionsList()) {
            if (!seen.add(deletion.getTopic() + "-" + deletion.getPartition())) {
                return "partition " + deletion.getPartition() + " of '"
                        + TopicNameAndConfigValidator.abbreviate(deletion.getTopic()) + "' is named twice";
            }
        }
        return null;
    }

    private void start(
            PendingDeletion pending,
            boolean isOwnOnly,
            long timeoutMs,
            SortedMap<BrokerId, List<PendingDeletion>> others) {
        RecordDeletion deletion = pending.deletion();
        Optional<TopicImage> topic = state.image().topic(deletion.getTopic());
        if (topic.isEmpty()) {
            pending.refuse(
                    ErrorCode.UNKNOWN_TOPIC,
                    "no topic has the name '" + TopicNameAndConfigValidator.abbreviate(deletion.getTopic()) + "'");
            return;
        }
        Optional<PartitionImage> partition = topic.get().partition(deletion.getPartition());
        if (partition.isEmpty()) {
            pending.refuse(
                    ErrorCode.UNKNOWN_PARTITION,
                    "topic " + deletion.getTopic() + " has "
                            + Amount.of(topic.get().partitions().size(), "partition") + ", so there is no partition "
                            + deletion.getPartition());
        } else if (partition.get().isLedBy(state.self()) || topic.get().internal()) {
            // No leader deletes records of an internal topic, so this broker can refuse for all.
            localDeletions
                    .delete(
                            new PartitionId(topic.get().id(), deletion.getPartition()),
                            deletion.getBeforeOffset(),
                            timeoutMs)
                    .thenAccept(outcome -> completed(pending, outcome));
        } else if (!partition.get().hasLeader()) {
            pending.refuse(ErrorCode.LEADER_NOT_AVAILABLE, pending.name() + " has no leader now");
        } else if (isOwnOnly) {
            pending.refuse(
                    ErrorCode.NOT_LEADER,
                    pending.name() + " is led by broker " + partition.get().leader());
        } else {
            others.computeIfAbsent(new BrokerId(partition.get().leader()), id -> new ArrayList<>())
                    .add(pending);
        }
    }

    private static void completed(PendingDeletion pending, RecordDeletionService.Outcome done) {
        if (done.code() != ErrorCode.NONE) {
            pending.refuse(done.code(), done.message());
            return;
        }
        pending.result()
                .complete(RecordDeletionResult.newBuilder()
                        .setTopic(pending.deletion().getTopic())
                        .setPartition(pending.deletion().getPartition())
                        .setLogStartOffset(done.logStartOffset())
                        .build());
    }

    private void forwardToLeader(BrokerId leader, List<PendingDeletion> all, long timeoutMs) {
        if (peers.channelTo(leader).isEmpty()) {
            all.forEach(pending -> pending.refuse(
                    ErrorCode.LEADER_NOT_AVAILABLE, "the address of broker " + leader + ", the leader, is unknown"));
            return;
        }
        DeleteRecordsRequest request = DeleteRecordsRequest.newBuilder()
                .addAllDeletions(all.stream().map(PendingDeletion::deletion).toList())
                .setTimeoutMs((int) timeoutMs)
                .setOwnPartitionsOnly(true)
                .build();
        peers.call(leader, AdminServiceGrpc.getDeleteRecordsMethod(), request, timeoutMs + RESPONSE_MARGIN_MS)
                .whenComplete((response, failure) -> {
                    for (int i = 0; i < all.size(); i++) {
                        PendingDeletion pending = all.get(i);
                        if (failure != null) {
                            pending.refuse(
                                    ErrorCode.OUTCOME_UNKNOWN,
                                    "broker " + leader + ", the leader, does not answer: "
                                            + Status.fromThrowable(failure).getCode());
                        } else if (i < response.getResultsCount()) {
                            pending.result().complete(response.getResults(i));
                        } else {
                            pending.refuse(
                                    ErrorCode.OUTCOME_UNKNOWN,
                                    "broker " + leader + " did not answer for " + pending.name());
                        }
                    }
                });
    }
}
