package io.lograft.client.reassign;

import io.lograft.client.LograftException;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.PartitionTarget;
import io.lograft.proto.v1.ReassignPartitionsRequest;
import io.lograft.proto.v1.ReassignPartitionsResponse;
import io.lograft.proto.v1.ReassignmentResult;
import io.lograft.wire.ErrorCodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the reassignment requests of {@code Admin}, one at a time and with at most {@link #TARGETS_MAX} partitions
 * each. Thread-safe and stateless.
 */
public final class ReassignmentCalls {
    /** The most partitions that one request may name, by the wire contract. */
    static final int TARGETS_MAX = 1_000;

    private final Session session;
    private final long timeoutMs;

    /** Creates the sender of reassignment requests. For internal use by {@code Admin}. */
    public ReassignmentCalls(Session session, long timeoutMs) {
        this.session = session;
        this.timeoutMs = timeoutMs;
    }

    /** Starts reassigning partitions to these replicas, in assignment order. Each needs at least one. */
    public CompletableFuture<List<ReassignmentOutcome>> begin(
            Map<TopicPartition, List<Integer>> targets, ReassignmentOptions options) {
        targets.forEach((partition, replicas) -> {
            if (replicas.isEmpty()) {
                throw new IllegalArgumentException("no replicas for " + partition);
            }
        });
        return send(targets, options);
    }

    /** Cancels the running reassignments of these partitions. */
    public CompletableFuture<List<ReassignmentOutcome>> cancel(Collection<TopicPartition> partitions) {
        Map<TopicPartition, List<Integer>> targets = new LinkedHashMap<>();
        partitions.forEach(partition -> targets.put(partition, List.of()));
        return send(targets, ReassignmentOptions.unlimited());
    }

    /**
     * Sends all targets. The future fails if the first request fails as a whole. If a later one does, the remaining
     * partitions get that failure as their outcome, because the others have started.
     *
     * @param targets an empty replica list cancels the running reassignment
     */
    private CompletableFuture<List<ReassignmentOutcome>> send(
            Map<TopicPartition, List<Integer>> targets, ReassignmentOptions options) {
        List<PartitionTarget> all = new ArrayList<>(targets.size());
        targets.forEach((partition, replicas) -> all.add(PartitionTarget.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .addAllReplicas(replicas)
                .build()));
        CompletableFuture<List<ReassignmentOutcome>> done = new CompletableFuture<>();
        sendRemaining(all, options, new ArrayList<>(targets.size()), done);
        return done;
    }

    private void sendRemaining(
            List<PartitionTarget> targets,
            ReassignmentOptions options,
            List<ReassignmentOutcome> outcomes,
            CompletableFuture<List<ReassignmentOutcome>> done) {
        int from = outcomes.size();
        if (from == targets.size()) {
            done.complete(List.copyOf(outcomes));
            return;
        }
        List<PartitionTarget> part = targets.subList(from, Math.min(targets.size(), from + TARGETS_MAX));
        ReassignPartitionsRequest request = ReassignPartitionsRequest.newBuilder()
                .addAllTargets(part)
                .setThrottleBytesPerSecond(options.throttleBytesPerSecond())
                .setValidateOnly(options.isValidateOnly())
                .build();
        ClientRpcSender.Request<ReassignPartitionsRequest, ReassignPartitionsResponse> rpc =
                new ClientRpcSender.Request<>(AdminServiceGrpc.getReassignPartitionsMethod(), request, reply -> null);
        ClientRpcSender.onReply(session.calls().anyBroker(rpc, timeoutMs), done, reply -> {
            LograftException failure = failure(reply, part.size());
            if (failure == null) {
                outcomes.addAll(outcomes(part, reply));
                sendRemaining(targets, options, outcomes, done);
            } else if (from == 0) {
                done.completeExceptionally(failure);
            } else {
                targets.subList(from, targets.size())
                        .forEach(target ->
                                outcomes.add(new ReassignmentOutcome(partition(target), Optional.of(failure))));
                done.complete(List.copyOf(outcomes));
            }
        });
    }

    private static LograftException failure(ClientRpcSender.Reply<ReassignPartitionsResponse> reply, int requested) {
        if (reply.failure() != null) {
            return new LograftException(reply.failure());
        }
        int answered = reply.response().getResultsCount();
        return answered == requested
                ? null
                : new LograftException(
                        ErrorCode.INTERNAL, "the broker answered " + answered + " of " + requested + " partitions");
    }

    private static List<ReassignmentOutcome> outcomes(
            List<PartitionTarget> requested, ClientRpcSender.Reply<ReassignPartitionsResponse> reply) {
        List<ReassignmentOutcome> outcomes = new ArrayList<>(requested.size());
        for (int i = 0; i < requested.size(); i++) {
            ReassignmentResult result = reply.response().getResults(i);
            boolean isCancelledBefore = reply.mayBeDone()
                    && ErrorCodes.fromProto(result.getFailure().getCode()) == ErrorCode.NO_REASSIGNMENT;
            outcomes.add(new ReassignmentOutcome(
                    partition(requested.get(i)),
                    result.hasFailure() && !isCancelledBefore
                            ? Optional.of(new LograftException(ErrorCodes.read(result.getFailure())))
                            : Optional.empty()));
        }
        return outcomes;
    }

    private static TopicPartition partition(PartitionTarget target) {
        return new TopicPartition(target.getTopic(), target.getPartition());
    }
}
