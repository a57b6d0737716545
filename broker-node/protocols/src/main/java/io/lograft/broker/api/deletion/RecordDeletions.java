package io.lograft.broker.api.deletion;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.Failures;
import io.lograft.broker.api.admin.AdminServiceApi;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.LeaderDeletions;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.broker.transport.Responder;
import io.lograft.metadata.control.TopicRules;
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
public final class RecordDeletions implements AdminServiceApi.Deletion {
    private static final int DELETIONS_MAX = 10_000;
    private static final long TIMEOUT_MS = 30_000;
    private static final long TIMEOUT_MS_MAX = 300_000;
    /** Extra time for the leader's response to arrive before the forwarding broker times out. */
    private static final long ANSWER_MS = 2_000;

    private final ClusterState state;
    private final LeaderDeletions here;
    private final PeerCalls peers;

    public RecordDeletions(ClusterState state, LeaderDeletions here, PeerCalls peers) {
        this.state = state;
        this.here = here;
        this.peers = peers;
    }

    @Override
    public void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> client) {
        String wrong = problem(request);
        if (wrong != null) {
            Responder.refuse(client, ErrorCode.INVALID_REQUEST, wrong);
            return;
        }
        long timeoutMs = request.getTimeoutMs() == 0 ? TIMEOUT_MS : request.getTimeoutMs();
        List<CompletableFuture<RecordDeletionResult>> results = new ArrayList<>();
        SortedMap<BrokerId, List<Asked>> others = new TreeMap<>();
        for (RecordDeletion deletion : request.getDeletionsList()) {
            CompletableFuture<RecordDeletionResult> result = new CompletableFuture<>();
            results.add(result);
            start(new Asked(deletion, result), request.getOwnPartitionsOnly(), timeoutMs, others);
        }
        others.forEach((leader, asked) -> ask(leader, asked, timeoutMs));
        Responder.answerLater(
                client,
                Futures.all(results)
                        .thenApply(all -> DeleteRecordsResponse.newBuilder()
                                .addAllResults(all)
                                .build()));
    }

    /** One part of a request, and where its result goes. */
    private record Asked(RecordDeletion deletion, CompletableFuture<RecordDeletionResult> result) {
        void refuse(ErrorCode code, String message) {
            result.complete(RecordDeletionResult.newBuilder()
                    .setTopic(deletion.getTopic())
                    .setPartition(deletion.getPartition())
                    .setFailure(Failures.of(code, message))
                    .setLogStartOffset(-1)
                    .build());
        }

        String name() {
            return TopicRules.abbreviate(deletion.getTopic()) + "-" + deletion.getPartition();
        }
    }

    private static String problem(DeleteRecordsRequest request) {
        if (request.getDeletionsCount() == 0 || request.getDeletionsCount() > DELETIONS_MAX) {
            return request.getDeletionsCount() + " partitions in one request, allowed are 1 to " + DELETIONS_MAX;
        }
        if (request.getTimeoutMs() < 0 || request.getTimeoutMs() > TIMEOUT_MS_MAX) {
            return "timeout_ms is " + request.getTimeoutMs() + ", allowed are 0 to " + TIMEOUT_MS_MAX;
        }
        Set<String> seen = new HashSet<>();
        for (RecordDeletion deletion : request.getDeletionsList()) {
            if (!seen.add(deletion.getTopic() + "-" + deletion.getPartition())) {
                return "partition " + deletion.getPartition() + " of '" + TopicRules.abbreviate(deletion.getTopic())
                        + "' is named twice";
            }
        }
        return null;
    }

    private void start(Asked asked, boolean isOwnOnly, long timeoutMs, SortedMap<BrokerId, List<Asked>> others) {
        RecordDeletion deletion = asked.deletion();
        Optional<TopicImage> topic = state.image().topic(deletion.getTopic());
        if (topic.isEmpty()) {
            asked.refuse(
                    ErrorCode.UNKNOWN_TOPIC,
                    "no topic has the name '" + TopicRules.abbreviate(deletion.getTopic()) + "'");
            return;
        }
        Optional<PartitionImage> partition = topic.get().partition(deletion.getPartition());
        if (partition.isEmpty()) {
            asked.refuse(
                    ErrorCode.UNKNOWN_PARTITION,
                    "topic " + deletion.getTopic() + " has "
                            + Amount.of(topic.get().partitions().size(), "partition") + ", so there is no partition "
                            + deletion.getPartition());
        } else if (partition.get().isLedBy(state.self()) || topic.get().internal()) {
            // No leader deletes records of an internal topic, so this broker can refuse for all.
            here.delete(
                            new PartitionId(topic.get().id(), deletion.getPartition()),
                            deletion.getBeforeOffset(),
                            timeoutMs)
                    .thenAccept(outcome -> completed(asked, outcome));
        } else if (!partition.get().hasLeader()) {
            asked.refuse(ErrorCode.LEADER_NOT_AVAILABLE, asked.name() + " has no leader now");
        } else if (isOwnOnly) {
            asked.refuse(
                    ErrorCode.NOT_LEADER,
                    asked.name() + " is led by broker " + partition.get().leader());
        } else {
            others.computeIfAbsent(new BrokerId(partition.get().leader()), id -> new ArrayList<>())
                    .add(asked);
        }
    }

    private static void completed(Asked asked, LeaderDeletions.Outcome done) {
        if (done.code() != ErrorCode.NONE) {
            asked.refuse(done.code(), done.message());
            return;
        }
        asked.result()
                .complete(RecordDeletionResult.newBuilder()
                        .setTopic(asked.deletion().getTopic())
                        .setPartition(asked.deletion().getPartition())
                        .setLogStartOffset(done.logStartOffset())
                        .build());
    }

    private void ask(BrokerId leader, List<Asked> all, long timeoutMs) {
        if (peers.channelTo(leader).isEmpty()) {
            all.forEach(asked -> asked.refuse(
                    ErrorCode.LEADER_NOT_AVAILABLE, "the address of broker " + leader + ", the leader, is unknown"));
            return;
        }
        DeleteRecordsRequest request = DeleteRecordsRequest.newBuilder()
                .addAllDeletions(all.stream().map(Asked::deletion).toList())
                .setTimeoutMs((int) timeoutMs)
                .setOwnPartitionsOnly(true)
                .build();
        var unused = peers.ask(leader, AdminServiceGrpc.getDeleteRecordsMethod(), request, timeoutMs + ANSWER_MS)
                .whenComplete((response, failure) -> {
                    for (int i = 0; i < all.size(); i++) {
                        Asked asked = all.get(i);
                        if (failure != null) {
                            asked.refuse(
                                    ErrorCode.OUTCOME_UNKNOWN,
                                    "broker " + leader + ", the leader, does not answer: "
                                            + Status.fromThrowable(failure).getCode());
                        } else if (i < response.getResultsCount()) {
                            asked.result().complete(response.getResults(i));
                        } else {
                            asked.refuse(
                                    ErrorCode.OUTCOME_UNKNOWN,
                                    "broker " + leader + " did not answer for " + asked.name());
                        }
                    }
                });
    }
}
